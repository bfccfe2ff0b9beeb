package io.miniredis.server.testserver;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.value.PinnedValue;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Moves a server's clock forward from one event to the next, so that each happens at its own time
 * and in order: keys and elements expire, blocked clients time out, values run their tasks, pauses
 * end, idle clients are closed. The clock is stopped meanwhile, and between two events the event
 * loops finish all work that the first one has caused. So the result depends neither on the number
 * of event loops nor on their speed.
 *
 * <p>Two events of one millisecond happen in this order: expiry, deadlines, ends of pauses, ends of
 * idle clients. While a script runs long, time passes and nothing else happens, as always.
 */
public final class ClockAdvancer {
  private static final Duration FARTHEST = Duration.ofDays(36_500);
  private static final long NEVER = Long.MAX_VALUE;
  private static final long MILLIS_PER_SECOND = 1000;
  private static final int MILLIS_FOR_WORKERS = 250;

  private final Supplier<List<Engine>> engines;
  private final AdjustableClock clock;
  private final Runnable awaitQuiescence;
  private final ReentrantLock one = new ReentrantLock(); // one thread at a time moves the clock
  private long awaitedInVain; // the tick of a delivery
  private long settledTimers; // the timers that had been taken when the loops were last idle

  /**
   * @param engines the servers that share the clock
   * @param awaitQuiescence returns when the event loops have finished all work, and its
   *     consequences
   */
  public ClockAdvancer(
      Supplier<List<Engine>> engines, AdjustableClock clock, Runnable awaitQuiescence) {
    this.engines = engines;
    this.clock = clock;
    this.awaitQuiescence = awaitQuiescence;
  }

  /** The time that the clock shows, to the microsecond. */
  public Instant instant() {
    long micros = clock.micros();
    return Instant.ofEpochSecond(
        Math.floorDiv(micros, 1_000_000L), Math.floorMod(micros, 1_000_000L) * 1000);
  }

  /** Advances the clock to a later moment, or sets it back to an earlier one. */
  public void set(Instant moment) {
    if (moment.isBefore(Instant.EPOCH)) {
      throw new IllegalArgumentException("time cannot be set before 1970, was " + moment);
    }
    Duration ahead = Duration.between(instant(), moment);
    if (ahead.isNegative()) {
      setBackTo(ChronoUnit.MICROS.between(Instant.EPOCH, moment));
    } else {
      advance(ahead);
    }
  }

  /** Moves the clock forward by up to 100 years. For no event loop. */
  public void advance(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("time cannot go back, was " + duration);
    }
    if (duration.compareTo(FARTHEST) > 0) {
      throw new IllegalArgumentException(
          "time can be advanced by 100 years at a time, was " + duration);
    }
    advance(duration.toNanos());
  }

  private void advance(long nanos) {
    one.lock();
    boolean stopped = clock.isStopped();
    try {
      settle();
      awaitWorkers();
      long total = clock.runsInRealTime() ? nanos + MonotonicMillis.untilTick(nanos) : nanos;
      clock.stop();
      endOnTick(total);
      engines.get().forEach(engine -> engine.monotonicMillis().beginAdvance(total));
      runUntil(clock.nanos() + total);
    } finally {
      if (!stopped) {
        clock.run();
      }
      rearmTimers();
      one.unlock();
    }
  }

  /**
   * Deadlines are rounded up to a tick, so an advance to exactly a deadline must end on one. Such
   * an advance has whole milliseconds, or ends at one. Others are not rounded, which would add up.
   */
  private void endOnTick(long nanos) {
    if (nanos % 1_000_000 == 0 || (clock.micros() + nanos / 1000) % 1000 == 0) {
      clock.moveMonotonic(MonotonicMillis.untilTick(clock.nanos() + nanos));
    }
  }

  /** Runs what is due already, without moving the clock. For no event loop. */
  void runDue() {
    one.lock();
    try {
      for (Engine engine : engines.get()) {
        if (!engine.busy().isOn() && engine.serverCron().runAllDue()) {
          settle();
        }
      }
    } finally {
      one.unlock();
    }
  }

  /**
   * Gives the workers of queues a moment to acknowledge their jobs. A test that has seen its
   * handler run advances the clock before the acknowledgement arrives, which would end the lease
   * and run the job again. No job is waited for twice.
   */
  private void awaitWorkers() {
    for (int waited = 0; ; waited++) {
      long last =
          engines.get().stream()
              .filter(engine -> !engine.busy().isOn())
              .flatMap(engine -> engine.pinnedMetrics().stream())
              .mapToLong(PinnedValue.Metrics::busySince)
              .max()
              .orElse(0);
      if (last == 0 || last == awaitedInVain) {
        return;
      }
      if (waited == MILLIS_FOR_WORKERS) {
        awaitedInVain = last;
        return;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  /** Stops the clock, or starts it again. */
  public void stop(boolean stopped) {
    one.lock();
    try {
      if (stopped) {
        clock.stop();
      } else {
        clock.run();
        rearmTimers();
      }
    } finally {
      one.unlock();
    }
  }

  /** Sets the time of day back to the given microseconds since the epoch. Timers are unaffected. */
  private void setBackTo(long micros) {
    one.lock();
    try {
      settle();
      clock.setBack(clock.micros() - micros);
    } finally {
      one.unlock();
    }
  }

  /** Returns to the real time, as if the clock had never been stopped or moved. */
  public void restore() {
    one.lock();
    try {
      clock.restore();
      engines.get().forEach(engine -> engine.monotonicMillis().forgetAdvances());
      rearmTimers();
    } finally {
      one.unlock();
    }
  }

  private void rearmTimers() {
    engines.get().forEach(engine -> engine.timerQueue().rearm());
  }

  private void runUntil(long end) {
    for (long next = next(end); next <= end - clock.nanos(); next = next(end)) {
      clock.move(next);
      for (Engine engine : engines.get()) {
        if (engine.serverCron().runAllDue()) {
          settle();
        }
      }
    }
    clock.move(end - clock.nanos());
    engines.get().forEach(engine -> engine.serverCron().tick());
    settle();
  }

  private void settle() {
    settledTimers = takenTimers();
    awaitQuiescence.run();
  }

  private long takenTimers() {
    return engines.get().stream().mapToLong(engine -> engine.timerQueue().taken()).sum();
  }

  /**
   * Nanoseconds until the next event, 0 if one is due. An event loop runs due timers too, and one
   * that it has taken schedules its successor only at its end.
   */
  private long next(long end) {
    while (true) {
      long next = NEVER;
      for (Engine engine : engines.get()) {
        next = Math.min(next, next(engine, end));
      }
      if (takenTimers() == settledTimers) {
        return next;
      }
      settle();
    }
  }

  private long next(Engine engine, long end) {
    if (engine.busy().isOn()) {
      return NEVER;
    }
    long left = end - clock.nanos();
    long next = engine.timerQueue().untilNext(clock.nanos());
    long latest = Math.floorDiv(clock.micros() + left / 1000, MILLIS_PER_SECOND) + 1;
    long millis =
        Math.min(
            engine.serverCron().activeExpiry().nextExpiry(), engine.pausedCommands().nextEnd());
    long timeout = engine.config().integer(Settings.TIMEOUT);
    if (timeout > 0) {
      millis = Math.min(millis, engine.sessionRegistry().nextIdle(timeout * MILLIS_PER_SECOND));
    }
    return millis > latest ? next : Math.min(next, untilMillis(millis));
  }

  private long untilMillis(long millis) {
    return millis <= clock.millis() ? 0 : clock.nanosAt(millis) - clock.nanos();
  }
}
