package io.miniredis.server.queue.value;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Queue changes that are logged as the client's original command, which is safe because they do not
 * depend on the clock. A replay runs that command, and so calls the same method. Add new kinds of
 * changes to {@link QueueOperations} instead.
 */
public final class CommandOperations {
  private CommandOperations() {}

  /**
   * Applies Q.CREATE: creates a queue that exists until it is deleted.
   *
   * @param implicit a queue that a put has already created, which gets the options instead; or null
   */
  public static void create(Call call, @Nullable QueueValue implicit, QueueOptions options) {
    requireCommand(call, "Q.CREATE");
    if (implicit == null) {
      call.put(1, new QueueValue(options));
    } else {
      admitOrder(call, implicit, options);
      implicit.options(options);
      implicit.create();
    }
    logCommand(call);
  }

  public static void alter(Call call, QueueValue queue, QueueOptions options) {
    requireCommand(call, "Q.ALTER");
    admitOrder(call, queue, options);
    queue.options(options);
    logCommand(call);
  }

  /** Another order needs a copy of the queue. */
  private static void admitOrder(Call call, QueueValue queue, QueueOptions options) {
    if (options.order() != queue.options().order()) {
      call.memory().admitWhole(queue);
    }
  }

  /**
   * Removes jobs, and returns their number.
   *
   * @param state null for all jobs that are not leased
   * @param group null for all groups
   */
  public static long purge(
      Call call, QueueValue queue, @Nullable JobState state, @Nullable Slice group) {
    requireCommand(call, "Q.PURGE");
    Predicate<JobState> isPurged = each -> state == null ? each != JobState.LEASED : each == state;
    long n = group == null ? queue.dropJobsOnDisk(isPurged) : 0;
    if (n > 0) {
      call.block().changedAllParts(1, QueueValue.TYPE); // those who wait for one of them
    }
    for (JobState each : JobState.values()) {
      if (isPurged.test(each)) {
        n += queue.purge(each, group, job -> ResultWaiters.wake(call, job));
      }
    }
    if (n > 0) {
      logCommand(call);
    }
    return n;
  }

  public static void shutDown(Call call, QueueValue queue, boolean immediately) {
    requireCommand(call, "Q.SHUTDOWN");
    queue.shutDown(immediately, job -> {});
    call.block().changedAllParts(1, QueueValue.TYPE); // those who wait for a job, or for a group
    logCommand(call);
  }

  public static void unrepeat(Call call, QueueValue queue, RepeatingJob repeat) {
    requireCommand(call, "Q.UNREPEAT");
    queue.repeats().end(repeat);
    logCommand(call);
  }

  /**
   * Throws an {@code IllegalStateException} unless the running command is {@code name}. The changes
   * in this class are logged as the running command, so no other command would replay them
   * reliably.
   */
  private static void requireCommand(Call call, String name) {
    if (!call.spec().name().equalsIgnoreCase(name)) {
      throw new IllegalStateException(call.spec().name() + " needs an operation of its own");
    }
  }

  private static void logCommand(Call call) {
    call.propagation().requireAnnouncement();
    if (call.propagation().isPropagated()) {
      Effects command = call.propagation().effect(call.spec().name());
      for (int i = 1; i < call.argc(); i++) {
        command.add(call.buffer(), call.offset(i), call.length(i));
      }
      command.end();
    }
  }

  // ---- logged as Q.RETRY of one job, whatever the command

  /**
   * Makes a dead or delayed job ready, and logs the change. Dead letters need {@link #sendBack}
   * instead.
   *
   * @param payload a new payload, or null to keep it
   */
  public static void retry(Call call, QueueValue queue, QueueJob job, @Nullable Slice payload) {
    if (payload != null) {
      queue.payload(job, payload);
    }
    queue.retry(job, QueueOperation.loggedNow(call, 1, queue));
    logRetry(call, job, payload);
  }

  /**
   * Moves a dead letter from the queue {@code letters} back to its original queue, {@code target},
   * and returns the new job. It gets its original id, or a new one if that is taken.
   *
   * @param other the call for the key of {@code target}
   * @param payload a new payload, or null to keep it
   */
  public static QueueJob sendBack(
      Call call,
      QueueValue letters,
      QueueJob letter,
      Call other,
      QueueValue target,
      @Nullable Slice payload) {
    JobOrigin origin = Objects.requireNonNull(letter.origin());
    Slice id = origin.idOf(letter);
    boolean isFree = target.find(id) == null;
    if (!isFree) {
      QueueOperations.LASTID.apply(other, target, target.lastId());
    }
    Slice text = payload == null ? letter.payload(new Slice()) : payload;
    QueueOperation.loggedNow(call, 1, letters);
    long now = letters.jobs.clock;
    target.clock(now); // a queue without jobs cannot log its own
    QueueJob job = target.put(isFree ? id : null, text, origin.priority(), 0, now, letter.putAt());
    target.error(job, letter.error());
    letter.showPortable((name, value) -> target.attribute(job, name, value));
    if (job.hasFlow()) {
      target.flows().retry(job);
      target.flows().report(job);
    }
    letters.sendBack(letter);
    logRetry(call, letter, payload);
    return job;
  }

  private static void logRetry(Call call, QueueJob job, @Nullable Slice payload) {
    if (call.propagation().isPropagated()) {
      Effects effect = call.propagation().effect("Q.RETRY");
      effect.add(call.arg(1, new Slice())).add(job.id(new Slice()));
      (payload == null ? effect : effect.add("PAYLOAD").add(payload)).end();
    }
  }
}
