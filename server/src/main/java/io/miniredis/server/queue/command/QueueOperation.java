package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import java.util.List;

/**
 * One operation of {@link QApply}: a change of a queue, as the append-only file and replicas get
 * it. A subclass has a {@code write} method with typed parameters, which logs the change, and
 * {@link #replay}, which reads the same arguments in the same order. {@link QueueOperations} has
 * them all.
 */
abstract class QueueOperation {
  final String name;
  final String usage;
  final KeyspaceEvent event;
  private final List<String> arguments;
  private final int required;
  private final int allowed;

  /**
   * @param usage the name and the arguments, such as {@code DONEAT at id [id ...]}. Only the last
   *     argument may be optional. Both the writer and the reader are checked against it.
   * @param event the keyspace notification of a replay
   */
  QueueOperation(String usage, KeyspaceEvent event) {
    List<String> words = List.of(usage.replace(" ...", "").replace("]", "").split(" \\[?"));
    this.name = words.get(0);
    this.usage = usage;
    this.event = event;
    this.arguments = words.subList(1, words.size());
    this.required = arguments.size() - (usage.endsWith("]") ? 1 : 0);
    this.allowed = usage.endsWith("...]") ? Integer.MAX_VALUE : arguments.size();
  }

  /** Reads all arguments, and only then changes the queue: an error must leave it as it was. */
  abstract void replay(OperationReader in);

  /** Begins to log this operation for the queue at an argument. */
  final OperationWriter begin(Call call, int key) {
    return call.reusable(OperationWriter.class, OperationWriter::new).begin(call, key, this);
  }

  final boolean accepts(int argumentCount) {
    return argumentCount >= required && argumentCount <= allowed;
  }

  /** The name of an argument, counted from 0. */
  final String argument(int index) {
    return arguments.get(Math.min(index, arguments.size() - 1));
  }
}
