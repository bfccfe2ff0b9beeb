package io.miniredis.server.engine.clock;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;

/**
 * How far the wall clock is ahead of the ticks of {@link MonotonicMillis}. It is 0 until the wall
 * clock is stepped, or the machine is suspended.
 *
 * <p>Stored data has ticks, and the time in which no server runs can only be read from the wall
 * clock. So snapshots, the change log and DUMP payloads record the offset, and their reader
 * continues at the wall clock minus that offset.
 *
 * <p>Differences up to {@link #TOLERANCE_MILLIS} are ignored, so that a conversion gives the same
 * result each time. Thread-safe.
 */
public final class ClockOffset {
  /** The largest difference between the two clocks that is not a step. */
  public static final long TOLERANCE_MILLIS = 100;

  /** The largest offset, in either direction, that stored data may have. */
  public static final long MAX_MILLIS = 1L << 42;

  private static final int READINGS = 3;
  private static final int MAX_DUMPS = 4096;

  private final Clock clock;
  private final MonotonicMillis ticks;
  private final SequencedSet<Long> dumps = new LinkedHashSet<>(); // checksums; guarded by this
  private volatile long millis;
  private volatile long recorded;
  private volatile boolean hasChanged; // since it was recorded
  private volatile boolean isHeld;
  private volatile BooleanSupplier keepsToRecord = () -> false;

  ClockOffset(Clock clock, MonotonicMillis ticks) {
    this.clock = clock;
    this.ticks = ticks;
  }

  /**
   * Keeps to the recorded offset while a condition holds. The followers of a group do, so that they
   * show the same times as their leader.
   */
  public void keepToRecordWhile(BooleanSupplier condition) {
    keepsToRecord = condition;
  }

  private boolean measures() {
    return !isHeld && !keepsToRecord.getAsBoolean();
  }

  /** Compares the two clocks, and returns the offset. */
  public long measure() {
    if (measures()) {
      long before = ticks.now();
      long wall = clock.millis();
      if (wall - before < millis - TOLERANCE_MILLIS
          || wall - ticks.now() > millis + TOLERANCE_MILLIS) {
        follow();
      }
    }
    return millis;
  }

  private synchronized void follow() {
    for (int i = 0; i < READINGS && measures(); i++) {
      long before = ticks.now();
      long found = clock.millis() - before;
      if (ticks.now() - before <= 1) { // otherwise the thread was paused between the readings
        if (!isNear(found, millis)) {
          millis = isNear(found, 0) ? 0 : isNear(found, recorded) ? recorded : found;
          hasChanged = true;
        }
        return;
      }
    }
  }

  /** Whether two times or offsets are equal within the tolerance. */
  public static boolean isNear(long a, long b) {
    return Math.abs(a - b) <= TOLERANCE_MILLIS;
  }

  /**
   * Converts the time of the running command to a tick, from which {@link
   * MonotonicMillis#toEpochMillis} gives that exact time back. It reads a clock only after a step.
   *
   * @param now the current tick, which is returned if the command's time is no longer current
   */
  public long tickOf(long epochMillis, long now) {
    long tick = epochMillis - millis;
    if (!isNear(tick, now)) {
      tick = epochMillis - measure();
    }
    return isNear(tick, now) ? Math.max(0, tick) : now;
  }

  /** Whether the change log lacks the offset, as of the last {@link #measure}. */
  public boolean isUnrecorded() {
    return !isHeld && (hasChanged || !isNear(millis, recorded));
  }

  /** The offset that was last written to the change log, or read from stored data. */
  public long recorded() {
    return recorded;
  }

  /** Notes the offset that the change log or a loaded snapshot has. */
  public synchronized void recorded(long offset) {
    recorded = offset;
    if (!measures()) {
      millis = offset;
    }
    hasChanged &= offset != millis;
  }

  /**
   * Stops measuring, and keeps to the recorded offset. This is for a time in which the ticks lag
   * behind, since they still have to leap over a downtime.
   */
  public synchronized void hold() {
    isHeld = true;
  }

  public boolean isHeld() {
    return isHeld;
  }

  /** Measures again after {@link #hold}. */
  public synchronized void release() {
    isHeld = false;
    follow();
  }

  /** Accounts for ticks that were skipped while the wall clock did not move. */
  synchronized void skipped(long count) {
    millis -= count;
  }

  /** Remembers the checksum of a DUMP payload that has the ticks of this server. */
  public synchronized void dumped(long checksum) {
    dumps.addLast(checksum);
    if (dumps.size() > MAX_DUMPS) {
      dumps.removeFirst();
    }
  }

  /** Whether this is one of the last payloads that were passed to {@link #dumped}. */
  public synchronized boolean hasDumped(long checksum) {
    return dumps.contains(checksum);
  }

  synchronized void forgetDumps() {
    dumps.clear();
  }
}
