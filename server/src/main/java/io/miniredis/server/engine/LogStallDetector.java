package io.miniredis.server.engine;

import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.clock.Downtime;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.ServerConditions;

/**
 * Detects that the change log keeps workers from renewing their leases: writes are held because it
 * is far behind or lacks disk space, or their replies wait for an fsync that hangs. A stall ends
 * with any progress of the log, so a disk that is only slow causes many short ones. Used under the
 * lock of the periodic work.
 */
public final class LogStallDetector {
  private static final long STALL_NANOS = 200_000_000;

  private final ChangeLog changeLog;
  private final ServerConditions conditions;
  private final Ticker ticker;
  private final MonotonicMillis monotonicMillis;
  private final Downtime downtime;
  private boolean wasWaiting;
  private boolean isStalled;
  private long position; // at which replies have waited; -1 if none did
  private long firstNanos;
  private long firstTick;
  private long lastTick;

  public LogStallDetector(
      ChangeLog changeLog,
      ServerConditions conditions,
      Ticker ticker,
      MonotonicMillis monotonicMillis,
      Downtime downtime) {
    this.changeLog = changeLog;
    this.conditions = conditions;
    this.ticker = ticker;
    this.monotonicMillis = monotonicMillis;
    this.downtime = downtime;
  }

  /**
   * Samples the log, and records a stall that has ended. Call it periodically, and before running
   * timers.
   */
  public void check() {
    long at = changeLog.repliesWaitAt();
    boolean isWaiting =
        at >= 0 || changeLog.isOverloaded() || conditions.has(ServerConditions.LOG_FULL);
    boolean continues = wasWaiting && isWaiting && (position < 0 || at == position);
    if (isStalled && !continues) {
      downtime.logStalled(firstTick, lastTick);
    }
    if (isWaiting) {
      lastTick = monotonicMillis.now();
      if (!continues) {
        firstNanos = ticker.nanos();
        firstTick = lastTick;
      }
    }
    position = at;
    wasWaiting = isWaiting;
    isStalled = continues && ticker.nanos() - firstNanos >= STALL_NANOS;
  }

  /** Whether the log was stalled at the last {@link #check}. */
  public boolean isStalled() {
    return isStalled;
  }
}
