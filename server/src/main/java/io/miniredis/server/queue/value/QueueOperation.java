package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.queue.value.OperationReader.Jobs;
import java.util.List;

/**
 * A change of a queue, and its entry in the change log. Operations are the only public way to
 * change a queue; {@link QueueOperations} has them all.
 *
 * <p>A subclass has an {@code apply} method with typed parameters, which makes the change and logs
 * it as {@code Q.APPLY}. {@link #replay} reads the same arguments in the same order, and calls
 * {@code apply}. So {@code apply} must decide nothing by the clock, by chance or by the free
 * memory: the command does that, and passes the result.
 */
public abstract class QueueOperation {
  public final String name;
  public final String usage;
  public final KeyspaceEvent event;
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

  /** Reads all arguments, and only then applies them: an error must leave it as it was. */
  abstract void replay(OperationReader in);

  /** Begins to log this operation for the queue at an argument. */
  final OperationWriter begin(Call call, int key) {
    return call.reusable(OperationWriter.class, OperationWriter::new).begin(call, key, this);
  }

  /** Refuses a job that a replay would refuse, before the leader changes it. */
  final void check(QueueJob job, Jobs wanted) {
    if (!wanted.include(job)) {
      throw new IllegalStateException(name + " does not apply to this " + job.state() + " job");
    }
  }

  /**
   * As {@link #check}. An operation on a held job first leases it again if its consumer is late.
   */
  final void prepare(Call call, QueueValue queue, QueueJob job, Jobs wanted) {
    check(job, wanted);
    if (wanted == Jobs.HELD && job.state() != JobState.LEASED) {
      queue.resume(job, now(call));
    }
  }

  /** This server's tick. It differs in a replay, so it may only place timers. */
  static long now(Call call) {
    return call.monotonicMillis().now();
  }

  /**
   * As {@link #now}, before a change that makes a job ready or dead. The job takes that time from
   * the queue's clock, which the leader sets here by an operation of its own.
   */
  static long loggedNow(Call call, int key, QueueValue queue) {
    long now = now(call);
    if (queue.jobs.clock != now && !call.isReplayed()) {
      QueueOperations.CLOCK.apply(call, key, queue, now);
    }
    return now;
  }

  final boolean accepts(int argumentCount) {
    return argumentCount >= required && argumentCount <= allowed;
  }

  /** The name of an argument, counted from 0. */
  final String argument(int index) {
    return arguments.get(Math.min(index, arguments.size() - 1));
  }
}
