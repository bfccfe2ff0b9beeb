package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.queue.cron.CronExpression;
import io.miniredis.server.queue.value.QueueEvents;
import io.miniredis.server.queue.value.QueueOperations;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.RepeatingJob;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts repeating jobs at their times. Intervals follow the monotonic clock, and cron expressions
 * the wall clock, which may be adjusted at any moment.
 */
final class RepeatScheduler {
  private static final Logger LOG = LoggerFactory.getLogger(RepeatScheduler.class);
  private static final long LOOKED_AFTER = 60_000; // the longest sleep
  private static final long LATE = 600_000; // for instance after a restart; later is missed
  private static final int MAX_COUNTED =
      1000; // times of a cron expression that were missed in a row

  private RepeatScheduler() {}

  /**
   * Puts a repeating job, whether the queue is full or not, unless its previous job is neither done
   * nor dead, its time was missed, or the heap is beyond its limit of growth. A previous job that
   * waits for its retry runs now instead, so that a backoff does not silence the schedule, and
   * failed jobs neither pile up nor overlap.
   */
  static void fire(Call call, QueueValue queue, RepeatingJob repeat) {
    long now = now(call, repeat);
    long at = repeat.at();
    if (now < at) {
      long corrected = corrected(call, repeat, now);
      if (corrected == at) {
        queue.reschedule(repeat, timer(call, repeat.schedule(), at), call.monotonicMillis().now());
      } else {
        schedule(call, queue, repeat, corrected, repeat.pending());
      }
      call.resized(1);
      return;
    }
    boolean missed = !repeat.schedule().runsMissed() && isLatestTimeMissed(repeat, now);
    QueueJob pending = repeat.pending();
    boolean put = pending == null && !missed && hasRoom(call, repeat);
    boolean retries = pending != null && pending.awaitsRetry() && !missed;
    long skipped = timesDue(repeat, now) - (put || retries ? 1 : 0);
    if (skipped > 0) {
      QueueOperations.SKIP.apply(call, queue, repeat, skipped);
    }
    if (missed) {
      LOG.warn(
          "The repeating job '{}' of queue '{}' is more than {} minutes late, and MISSED SKIP skips"
              + " its run. Q.TRIGGER runs it now",
          QueueErrors.loggable(call, repeat.name(new Slice())),
          QueueErrors.loggable(call, call.arg(1)),
          LATE / 60_000);
    }
    if (pending != null && retries) {
      QueueTimedWork.endDelay(call, queue, pending);
    }
    QueueJob current = put ? put(call, queue, repeat) : repeat.pending();
    schedule(call, queue, repeat, next(call, repeat.schedule(), at), current);
    if (put) {
      call.changed(1, QueueEvents.PUT);
    } else {
      call.resized(1);
    }
  }

  /** Whether even the latest of the times that are due is more than {@link #LATE} ago. */
  private static boolean isLatestTimeMissed(RepeatingJob repeat, long now) {
    long late = now - repeat.at();
    if (late <= LATE) {
      return false;
    }
    long every = repeat.schedule().every();
    if (every > 0) {
      return late % every > LATE;
    }
    CronExpression cron = CronExpression.parse(repeat.schedule().cron());
    return cron == null || cron.next(now - LATE - 1) > now;
  }

  /** The number of scheduled runs that are due by now, including missed ones. */
  private static long timesDue(RepeatingJob repeat, long now) {
    long every = repeat.schedule().every();
    if (every > 0) {
      return (now - repeat.at()) / every + 1;
    }
    CronExpression cron = CronExpression.parse(repeat.schedule().cron());
    int times = 0;
    for (long at = repeat.at(); at <= now && times < MAX_COUNTED; times++) {
      at = cron == null ? Long.MAX_VALUE : cron.next(at);
    }
    return times;
  }

  private static boolean hasRoom(Call call, RepeatingJob repeat) {
    return DeadLetters.hasRoomForCopy(call, repeat.payload(new Slice()).length());
  }

  /**
   * Puts the job for one run of a repeating job into the queue, and returns it. The caller must
   * pass that job to {@link #schedule}.
   */
  static QueueJob put(Call call, QueueValue queue, RepeatingJob repeat) {
    long now = call.monotonicMillis().now();
    RepeatSchedule schedule = repeat.schedule();
    Slice payload = repeat.payload(new Slice());
    QueueJob job =
        QueueOperations.PUT.apply(
            call,
            queue,
            null,
            payload,
            QueueArguments.putTime(call, now),
            0,
            schedule.priority(),
            now);
    if (!schedule.group().isEmpty()) {
      QueueOperations.ATTRIBUTE.apply(
          call, 1, queue, job, JobAttribute.GROUP, schedule.groupName());
    }
    return job;
  }

  /**
   * The current time for a schedule: the wall clock for cron, the monotonic clock for an interval.
   */
  private static long now(Call call, RepeatingJob repeat) {
    return repeat.schedule().every() == 0 ? call.time() : call.monotonicMillis().now();
  }

  /** The next run after {@code last} (0 for the first run), in milliseconds since the epoch. */
  private static long next(Call call, RepeatSchedule schedule, long last) {
    long every = schedule.every();
    if (every == 0) {
      CronExpression cron = CronExpression.parse(schedule.cron());
      return cron == null ? Long.MAX_VALUE : cron.next(call.time());
    }
    long now = call.monotonicMillis().now();
    return last == 0
        ? call.monotonicMillis().after(every)
        : last + (Math.max(0, now - last) / every + 1) * every;
  }

  /**
   * The next run of a repeating job that is not due yet, moved earlier if the clock was set back.
   */
  private static long corrected(Call call, RepeatingJob repeat, long now) {
    RepeatSchedule schedule = repeat.schedule();
    if (schedule.every() > 0) {
      return Math.min(repeat.at(), call.monotonicMillis().after(schedule.every()));
    }
    // Another start of the search may give another time, so only a clock that went back is a
    // reason.
    CronExpression cron = now < repeat.foundAt() ? CronExpression.parse(schedule.cron()) : null;
    return cron == null ? repeat.at() : cron.corrected(repeat.at(), now);
  }

  /** Creates or replaces a repeating job. */
  static void start(
      Call call,
      QueueValue queue,
      Slice name,
      Slice payload,
      RepeatSchedule schedule,
      @Nullable QueueJob pending) {
    long at = next(call, schedule, 0);
    QueueOperations.REPEAT
        .apply(call, queue, name, payload, schedule, at, pending, timer(call, schedule, at))
        .foundAt(call.time());
  }

  /** Replaces the schedule of a repeating job with one that has the same times. */
  static void replaceKeepingTime(
      Call call, QueueValue queue, RepeatingJob old, RepeatSchedule schedule) {
    Slice name = old.name(new Slice());
    Slice payload = old.payload(new Slice());
    long at = old.at();
    QueueOperations.REPEAT
        .apply(call, queue, name, payload, schedule, at, old.pending(), timer(call, schedule, at))
        .foundAt(old.foundAt());
  }

  /**
   * Schedules the next run of a repeating job for the time {@code at}.
   *
   * @param pending the unfinished job of its latest run, or null
   */
  static void schedule(
      Call call, QueueValue queue, RepeatingJob repeat, long at, @Nullable QueueJob pending) {
    long foundAt = at == repeat.at() ? repeat.foundAt() : call.time();
    QueueOperations.NEXT.apply(
        call, queue, repeat, at, pending, timer(call, repeat.schedule(), at));
    repeat.foundAt(foundAt);
  }

  /**
   * Returns the tick at which to set the timer for a run scheduled for {@code at}. For a cron
   * schedule it may be earlier than the run, so that adjustments of the wall clock are noticed.
   */
  private static long timer(Call call, RepeatSchedule schedule, long at) {
    if (schedule.every() > 0) {
      return at;
    }
    MonotonicMillis ticks = call.monotonicMillis();
    long due =
        at <= call.time() ? ticks.after(0) : Math.max(ticks.atEpochMillis(at), ticks.now() + 1);
    return Math.min(due, ticks.nextCheck(LOOKED_AFTER));
  }
}
