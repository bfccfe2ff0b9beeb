package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.TimedWork;
import io.miniredis.server.engine.clock.Downtime;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.engine.spec.StableErrors;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.RepeatingJob;
import io.miniredis.server.queue.value.ResultWaiters;
import io.miniredis.server.queue.value.jobs.GroupHold;
import io.miniredis.server.queue.value.jobs.JobExpiry;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueNode;
import io.miniredis.server.queue.value.jobs.WaitReason;
import io.miniredis.server.value.bytes.Slice;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Does everything in a queue that is triggered by time: it makes delayed jobs ready, fails
 * deliveries whose lease has expired, ends pauses and sleeps, and puts repeating jobs. It also
 * deletes surplus dead jobs and idle queues, and trims the history.
 */
final class QueueTimedWork implements TimedWork {
  private static final long AFTER_FAILURE = 1000; // milliseconds until the next attempt

  /** How long a step may take if each job can cost it a wait for the disk. */
  private static final long STEP_NANOS_ON_DISK = 2_000_000;

  private static final Slice TIME_LIMIT = Slice.of(StableErrors.TIME_LIMIT_EXCEEDED);
  private static final Slice LEASE_EXPIRED = Slice.of(StableErrors.LEASE_EXPIRED);

  /**
   * The stalls of the log that can lie between two renewals of a live worker: its reply waits for
   * the running fsync and for its own, and its next command is held during a third. Without a
   * limit, a dead worker would keep its job on a disk that stays slow.
   */
  private static final int MAX_STALLS = 3;

  /** The end that a lease got after a number of stalls without a renewal. */
  private record Grace(long end, int stalls) {}

  private final Downtime downtime;
  private final Map<QueueJob, Grace> graces = new WeakHashMap<>();

  QueueTimedWork(Downtime downtime) {
    this.downtime = downtime;
  }

  @Override
  public io.miniredis.server.value.ValueType<?> type() {
    return QueueValue.TYPE;
  }

  @Override
  public int run(Call call, int max) {
    QueueValue queue = call.find(1, QueueValue.TYPE);
    if (queue == null) {
      return 0;
    }
    call.memory().backlog().cache().requireIntact();
    int n = run(call, queue, max);
    n += Flows.step(call, queue, max); // at least all that this run has caused
    MovingJobs.settle(call, queue);
    return n;
  }

  @Override
  public void recordClockOffset(Call call) {
    QueueOperations.OFFSET.applyIfUnrecorded(call, 1);
  }

  private int run(Call call, QueueValue queue, int max) {
    long now = call.monotonicMillis().now();
    if (queue.isIdle(now) && !hasWaiters(call)) {
      call.delete(1);
      StatePropagation.ofExpiry(call, 1);
      call.changed(1, KeyspaceEvent.DEL);
      return 1;
    }
    if (queue.pauseEnd() != 0 && queue.pauseEnd() <= now) {
      QueueOperations.RESUME.apply(call, queue, now);
      call.changed(1, QueueEvents.RESUME);
    }
    relaxLimits(call, 1, queue, now);
    if (FlowAdmission.check(call, queue, now)) {
      QueueOperations.SLIDE.apply(call, queue, now); // to wake the consumers
      call.changed(1, QueueEvents.READY);
    }
    int n = History.sweep(call, queue, now, max);
    n += queue.turn(now, max - n);
    n += DeadLetters.discard(call, queue, max - n);
    n += History.makeRoom(call, queue, now, max - n);
    boolean isOnDisk = queue.cacheArea() != null;
    long end = isOnDisk ? call.nanos() + STEP_NANOS_ON_DISK : 0;
    for (int first = n; n < max; n++) {
      if (n > 0 && !call.memory().mayDeliver(0)) {
        return max; // ends the step, whose effects are large
      }
      if (isOnDisk && n > first && call.nanos() - end > 0) {
        return max;
      }
      QueueNode node = queue.pollDue();
      if (node == null) {
        break;
      }
      try {
        if (node instanceof RepeatingJob repeat) {
          RepeatScheduler.fire(call, queue, repeat);
        } else if (node instanceof JobExpiry expiry) {
          dropStale(call, 1, queue, expiry.job());
        } else if (node instanceof GroupHold hold) {
          endHold(call, queue, hold, now);
        } else if (node instanceof QueueJob job && job.state() == JobState.SUSPENDED) {
          n += Flows.wakeOrCheck(call, queue, job, max - n);
        } else {
          handle(call, queue, (QueueJob) node, now);
        }
      } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
        queue.reschedule(node, now + AFTER_FAILURE, now);
        throw e;
      }
    }
    return n;
  }

  /**
   * Lifts time-based delivery limits that have elapsed, and wakes the consumers that they held
   * back. These are the rate limit and the gap between deliveries of suspected poison jobs.
   *
   * @param key the argument index of the queue's key
   */
  static void relaxLimits(Call call, int key, QueueValue queue, long now) {
    boolean frees = queue.endSpacing(now) && queue.canGet();
    if (frees || queue.isSlideDue(now)) {
      frees |= queue.waitsFor() == WaitReason.RATE || queue.waitsFor() == WaitReason.COST;
      QueueOperations.OfNumber move = frees ? QueueOperations.SLIDE : QueueOperations.LAPSE;
      move.apply(call, key, queue, now);
      call.changed(key, move.event);
    }
  }

  private static void endHold(Call call, QueueValue queue, GroupHold hold, long now) {
    Slice name = hold.group().name(new Slice());
    if (hold.isPauseOver(now)) {
      QueueOperations.RESUMEGROUP.apply(call, 1, queue, name, now);
      call.changed(1, QueueEvents.RESUME);
    }
    if (hold.isThrottleOver(now)) {
      QueueOperations.UNTHROTTLE.apply(call, 1, queue, name, now);
      call.changed(1, QueueEvents.READY);
    }
  }

  private static boolean hasWaiters(Call call) {
    return call.block().waiting(1, QueueValue.TYPE, QueueValue.GET) > 0
        || call.block().waiting(1, QueueValue.TYPE, QueueValue.PUT) > 0
        || call.block().waiting(1, QueueValue.TYPE, QueueValue.JOIN) > 0
        || call.block().partsAreWaitedFor(1, QueueValue.TYPE);
  }

  /** Returns the time before which a lease that is due must not expire. */
  private long earliestEnd(QueueValue queue, QueueJob job, long now) {
    long afterDowntime = downtime.earliestEnd(job.deliveredAt(), queue.options().lease());
    long afterStall = downtime.earliestEndAfterStall(job.deliveredAt());
    Grace last = graces.remove(job);
    int stalls = last != null && last.end == job.due() ? last.stalls : 0;
    if (afterStall <= Math.max(now, afterDowntime) || stalls == MAX_STALLS) {
      return afterDowntime;
    }
    graces.put(job, new Grace(afterStall, stalls + 1));
    return afterStall;
  }

  private void handle(Call call, QueueValue queue, QueueJob job, long now) {
    if (job.state() == JobState.DELAYED) {
      endDelay(call, queue, job);
      return;
    }
    long earliest = earliestEnd(queue, job, now);
    if (earliest > now) {
      QueueOperations.EXTEND.apply(call, 1, queue, job, earliest);
      call.changed(1, QueueEvents.EXTEND);
      return;
    }
    boolean exceeded = job.due() >= queue.latestEnd(job, QueueArguments.timeLimitStart(call, job));
    Slice reason = exceeded ? TIME_LIMIT : LEASE_EXPIRED;
    History.failedAttempt(call, queue, job, reason);
    if (exceeded || queue.isSpent(job)) {
      QueueOperations.ERROR.apply(call, queue, job, reason);
    }
    boolean isReplaced = job.successor() != null;
    boolean dies = queue.isSpent(job);
    if (dies) {
      DeadLetters.deadLetter(call, queue, job, true);
    } else {
      QueueOperations.EXPIRE.apply(call, 1, queue, job, 0); // no backoff: the lease was the wait
      wakeIfDropped(call, job);
    }
    if (isReplaced) {
      LateWorkers.guard(call, queue, queue.find(job.id(new Slice())));
    }
    call.changed(1, QueueEvents.EXPIRE);
    if (dies) {
      call.changed(1, QueueEvents.DEAD);
    }
  }

  /** Makes a delayed job ready. */
  static void endDelay(Call call, QueueValue queue, QueueJob job) {
    QueueOperations.READY.apply(call, 1, queue, job);
    wakeIfDropped(call, job);
    call.changed(1, QueueEvents.READY);
  }

  /**
   * Drops a job whose TTL has expired.
   *
   * @param key the index of the argument that names the queue
   */
  static void dropStale(Call call, int key, QueueValue queue, QueueJob job) {
    History.finish(call, key, queue, job, JobOutcome.STALE);
    QueueOperations.STALE.apply(call, key, queue, job);
    ResultWaiters.wake(call, key, job);
    call.changed(key, QueueEvents.STALE);
  }

  private static void wakeIfDropped(Call call, QueueJob job) {
    if (job.hasEnded()) {
      ResultWaiters.wake(call, job);
    }
  }
}
