package io.miniredis.server.engine.clock;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A clock that can be stopped and moved. Until then it shows the time of its source. Any thread may
 * read it; one at a time may adjust it.
 */
public final class AdjustableClock implements Clock {
  private static final long MICROS_PER_MILLI = 1000;
  private static final long NANOS_PER_MICRO = 1000;

  /**
   * The clock's adjustment: its offset from the source while it runs, or its absolute time while it
   * is stopped.
   *
   * @param rest the nanoseconds left over from {@code micros}, less than 1000
   */
  private record Shift(boolean stopped, long nanos, long micros, long rest) {
    Shift plus(long more) {
      long sum = rest + more;
      return new Shift(
          stopped,
          nanos + more,
          micros + Math.floorDiv(sum, NANOS_PER_MICRO),
          Math.floorMod(sum, NANOS_PER_MICRO));
    }
  }

  private final Clock source;
  private volatile @Nullable Shift shift;

  public AdjustableClock(Clock source) {
    this.source = source;
  }

  @Override
  public long millis() {
    return shift == null ? source.millis() : Math.floorDiv(micros(), MICROS_PER_MILLI);
  }

  @Override
  public long micros() {
    Shift s = shift;
    if (s == null) {
      return source.micros();
    }
    return s.stopped ? s.micros : source.micros() + s.micros;
  }

  @Override
  public long nanos() {
    Shift s = shift;
    if (s == null) {
      return source.nanos();
    }
    return s.stopped ? s.nanos : source.nanos() + s.nanos;
  }

  /** Whether it is stopped. */
  public boolean isStopped() {
    Shift s = shift;
    return s != null && s.stopped;
  }

  /** Whether it runs with the clock of the operating system. */
  public boolean runsInRealTime() {
    return !isStopped() && source instanceof SystemClock;
  }

  /**
   * Stops the clock. Real time stops at the next tick of {@link MonotonicMillis}, whose deadlines
   * count from there.
   */
  public void stop() {
    if (!isStopped()) {
      Shift now = new Shift(true, nanos(), micros(), 0);
      shift = runsInRealTime() ? now.plus(MonotonicMillis.untilTick(now.nanos)) : now;
    }
  }

  /** Moves only the monotonic {@link #nanos} forward. */
  public void moveMonotonic(long nanos) {
    move(0);
    Shift s = Objects.requireNonNull(shift);
    shift = new Shift(s.stopped, s.nanos + nanos, s.micros, s.rest);
  }

  /** Starts the clock again from the time it shows, if it is stopped. */
  public void run() {
    Shift s = shift;
    if (s != null && s.stopped) {
      shift = new Shift(false, s.nanos - source.nanos(), s.micros - source.micros(), s.rest);
    }
  }

  /** Moves the clock forward by the given nanoseconds. */
  public void move(long nanos) {
    Shift s = shift;
    shift = (s == null ? new Shift(false, 0, 0, 0) : s).plus(nanos);
  }

  /**
   * Sets the wall-clock time back by some microseconds. The monotonic {@link #nanos} is not
   * affected.
   */
  public void setBack(long micros) {
    move(0);
    Shift s = Objects.requireNonNull(shift);
    shift = new Shift(s.stopped, s.nanos, s.micros - micros, s.rest);
  }

  /**
   * How it differs from real time: {@code frozen}, {@code shifted}, or {@code external} if it
   * follows the clock of an application. Null if it does not.
   */
  public @Nullable String deviation() {
    Shift s = shift;
    if (s != null) {
      return s.stopped ? "frozen" : "shifted";
    }
    return source instanceof InstantSourceClock ? "external" : null;
  }

  /** The milliseconds by which it is ahead of its source. */
  public long offsetMillis() {
    Shift s = shift;
    return s == null ? 0 : (s.stopped ? s.micros - source.micros() : s.micros) / MICROS_PER_MILLI;
  }

  /**
   * Discards all adjustments, so that the clock follows its source again. The time may jump
   * backward.
   */
  public void restore() {
    shift = null;
  }

  /** Converts milliseconds since the epoch to the scale of {@link #nanos}. */
  public long nanosAt(long millis) {
    Shift s = shift;
    long rest = s == null ? 0 : s.rest;
    return nanos() + (millis * MICROS_PER_MILLI - micros()) * NANOS_PER_MICRO - rest;
  }
}
