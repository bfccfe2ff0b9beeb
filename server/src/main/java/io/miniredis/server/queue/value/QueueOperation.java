package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.queue.value.OperationReader.Jobs;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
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
   * Defines an operation by its syntax in the change log.
   *
   * @param usage the name and the arguments, such as {@code DONEAT at id [id ...]}. Only the last
   *     argument may be optional. Both the writer and the reader are checked against it.
   * @param event the keyspace notification that a replay publishes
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

  /** The {@link FeatureVersion} that has added the operation. */
  public int featureVersion() {
    return FeatureVersion.FIRST;
  }

  /**
   * Replays this operation from the log. It must read all arguments before it changes the queue, so
   * that an error changes nothing.
   */
  abstract void replay(OperationReader in);

  /**
   * Starts this operation's entry in the change log, and returns the writer for its arguments.
   *
   * @param key the index of the command argument that names the queue
   */
  final OperationWriter begin(Call call, int key) {
    return call.reusable(OperationWriter.class, OperationWriter::new).begin(call, key, this);
  }

  /**
   * Throws an {@code IllegalStateException} unless the job is in one of the {@code wanted} states.
   * This keeps the leader from making a change that a replay would reject.
   */
  final void check(QueueJob job, Jobs wanted) {
    if (!wanted.include(job)) {
      throw new IllegalStateException(name + " does not apply to this " + job.state() + " job");
    }
  }

  /**
   * Checks the job's state like {@link #check}. If its lease has expired but its consumer still
   * holds it, the lease is restored first.
   */
  final void prepare(Call call, QueueValue queue, QueueJob job, Jobs wanted) {
    check(job, wanted);
    if (wanted == Jobs.HELD && job.state() != JobState.LEASED) {
      queue.resume(job, now(call));
    }
  }

  /**
   * Returns the current time of this server's monotonic clock, in milliseconds, for scheduling
   * timers. Never store it in replicated state: a replay of the operation reads a different time.
   */
  static long now(Call call) {
    return call.monotonicMillis().now();
  }

  /**
   * Returns the current tick, and logs it as the queue's clock if that has changed. Call it before
   * a job becomes ready or dead, so that replicas record the same time.
   */
  static long loggedNow(Call call, int key, QueueValue queue) {
    long now = now(call);
    if (queue.jobs.clock != now && !call.isReplayed()) {
      QueueOperations.CLOCK.apply(call, key, queue, now);
    }
    return now;
  }

  /** Whether no further argument is allowed. Only then can another operation follow in Q.APPLY. */
  final boolean isComplete(int argumentCount) {
    return argumentCount == allowed;
  }

  /**
   * Returns the index after the arguments of this operation in Q.APPLY.
   *
   * @param first the index of its first argument
   * @throws CommandError if arguments are missing
   */
  public final int end(Call call, int first) {
    int end = first + Math.min(allowed, call.argc() - first);
    if (!accepts(end - first)) {
      throw CommandError.of("ERR wrong number of arguments for Q.APPLY key " + usage);
    }
    return end;
  }

  final boolean accepts(int argumentCount) {
    return argumentCount >= required && argumentCount <= allowed;
  }

  /**
   * Returns the name that the operation's usage string gives to the argument at {@code index},
   * counted from 0. Indexes beyond the end give the last name.
   */
  final String argument(int index) {
    return arguments.get(Math.min(index, arguments.size() - 1));
  }
}
