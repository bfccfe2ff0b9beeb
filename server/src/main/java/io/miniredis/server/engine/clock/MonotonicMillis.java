package io.miniredis.server.engine.clock;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The monotonic millisecond clock for timers of values, such as job delays and leases; a reading is
 * called a tick. It starts at the epoch time of the server's start, and ignores steps of the wall
 * clock, which only change its {@link ClockOffset}. Once data is loaded, it continues that data's
 * ticks.
 */
public final class MonotonicMillis {
  private static final long NANOS_PER_TICK = 1_000_000;
  private static final long FARTHEST = Long.MAX_VALUE / 4 / NANOS_PER_TICK;

  private static final long LATEST = 1L << 42;
  private static final int MAX_ADVANCES = 64;

  private final Clock clock;
  private final ClockOffset offset;
  private final AtomicLong lastStamp = new AtomicLong();
  private final AtomicLong base = new AtomicLong();
  private volatile long[] advances = {}; // the last ones, as pairs of begin and end

  public MonotonicMillis(Clock clock) {
    this.clock = clock;
    base.set(clock.millis() - Math.floorDiv(clock.nanos(), NANOS_PER_TICK));
    offset = new ClockOffset(clock, this);
  }

  /** How far the wall clock is ahead of this one. */
  public ClockOffset offset() {
    return offset;
  }

  /**
   * Moves the clock forward to a tick from a loaded file, so that it never runs behind stored data.
   * A tick beyond the year 2109 can only be forged, and is ignored.
   */
  public void continueFrom(long tick) {
    if (tick > now() && tick <= LATEST) {
      base.accumulateAndGet(tick - Math.floorDiv(clock.nanos(), NANOS_PER_TICK), Math::max);
    }
  }

  /**
   * Sets this clock to a tick, also an earlier one. No value may have a running timer. A tick that
   * {@link #continueFrom} would ignore is ignored here too.
   */
  public void restartAt(long tick) {
    if (tick <= LATEST) {
      base.set(tick - Math.floorDiv(clock.nanos(), NANOS_PER_TICK));
    }
  }

  /** The tick at which the underlying clock showed 0. It changes only when this clock leaps. */
  public long origin() {
    return base.get();
  }

  /** Leaps forward to where this clock would be with an earlier {@link #origin}. */
  public void continueFromOrigin(long origin) {
    base.accumulateAndGet(origin, Math::max);
  }

  /** Forgets what refers to earlier ticks, since this clock now continues those of other data. */
  public void forgetPast() {
    forgetAdvances();
    offset.forgetDumps();
  }

  /**
   * Records that this tick was used in a unique number, such as a delivery number, so that a test
   * reset does not reuse it.
   */
  public void stamp(long tick) {
    if (tick > lastStamp.get() && tick < LATEST) {
      lastStamp.accumulateAndGet(tick, Math::max);
    }
  }

  /**
   * Returns the current time in monotonic milliseconds, raised if needed to exceed every time
   * passed to {@link #stamp}.
   */
  public long nextUnstamped() {
    return Math.max(now(), lastStamp.get() + 1);
  }

  /**
   * Jumps forward to this time, so that it stays monotonic when a test server's reset sets the
   * clock back.
   */
  public void skipTo(long tick) {
    synchronized (offset) { // so that no measurement sees the leap alone
      long before = base.get();
      continueFrom(tick);
      offset.skipped(base.get() - before);
    }
  }

  /**
   * Records the period that a test is about to skip by advancing the clock. Not for concurrent use.
   */
  public void beginAdvance(long nanos) {
    long[] known = advances;
    int from = Math.max(0, known.length - 2 * (MAX_ADVANCES - 1));
    long[] more = Arrays.copyOfRange(known, from, known.length + 2);
    more[more.length - 2] = after(0);
    more[more.length - 1] = after(clock.nanos() + nanos, 0);
    advances = more;
  }

  /** Whether a test has advanced the clock beyond this tick, or is doing so. */
  public boolean wasAdvancedAfter(long tick) {
    long[] known = advances;
    return known.length > 0 && known[known.length - 1] > tick;
  }

  /**
   * Clears the record of the periods that tests have skipped by advancing the clock. Called after
   * the clock was set back.
   */
  public void forgetAdvances() {
    advances = new long[0];
  }

  /**
   * If a test advances the clock across this tick, returns the end of that advance; otherwise the
   * tick itself. Leases count from there, since a worker has no real time to work during the
   * advance.
   */
  public long endOfAdvance(long tick) {
    long[] known = advances;
    for (int i = known.length - 2; i >= 0 && tick <= known[i + 1]; i -= 2) {
      if (tick > known[i]) {
        return known[i + 1];
      }
    }
    return tick;
  }

  /**
   * The time for a periodic check, {@code millis} from now. If a test is advancing the clock beyond
   * that, it is the end of the advance, so that the check runs once and not for every period.
   */
  public long nextCheck(long millis) {
    return endOfAdvance(after(millis));
  }

  /** Converts a tick to milliseconds since the epoch, by the wall clock as it is set now. */
  public long toEpochMillis(long tick) {
    return tick + offset.measure();
  }

  /** Returns the current time in monotonic milliseconds (a tick), rounded down. */
  public long now() {
    return at(clock.nanos());
  }

  /**
   * Converts a nanosecond reading of the underlying clock to monotonic milliseconds, rounded down.
   */
  public long at(long nanos) {
    return base.get() + Math.floorDiv(nanos, NANOS_PER_TICK);
  }

  /** Returns the time in monotonic milliseconds, rounded up, that is {@code millis} from now. */
  public long after(long millis) {
    return after(clock.nanos(), millis);
  }

  /**
   * Returns the time in monotonic milliseconds, rounded up, that is {@code millis} after the clock
   * reading {@code nanos}.
   */
  public long after(long nanos, long millis) {
    return base.get() + Math.ceilDiv(nanos, NANOS_PER_TICK) + millis;
  }

  /** Returns the first tick at which the time of day has reached these epoch milliseconds. */
  public long atEpochMillis(long millis) {
    long micros = clock.micros(); // first, so that a pause between the readings makes it no earlier
    long left = Math.clamp(millis - Math.floorDiv(micros, 1000), 0, FARTHEST);
    return after(clock.nanos() - Math.floorMod(micros, 1000) * 1000L, left);
  }

  /** The nanoseconds from a reading of {@link Clock#nanos} to the next tick; 0 on a tick. */
  public static long untilTick(long nanos) {
    return Math.floorMod(-nanos, NANOS_PER_TICK);
  }

  /** Converts a tick to the scale of {@link Clock#nanos}, clamped to avoid overflow. */
  public long nanos(long tick) {
    return Math.clamp(tick - base.get(), -FARTHEST, FARTHEST) * NANOS_PER_TICK;
  }
}
