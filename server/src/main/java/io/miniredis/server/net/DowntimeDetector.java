package io.miniredis.server.net;

import io.miniredis.server.engine.clock.Downtime;
import io.miniredis.server.engine.clock.MonotonicMillis;

/**
 * Detects that an event loop has not run for a while, since the process was stopped or a command
 * was slow: commands have waited in the sockets meanwhile. Used by the loop's thread.
 */
final class DowntimeDetector {
  private static final long LATE_NANOS = 100_000_000;

  private final MonotonicMillis monotonicMillis;
  private final Downtime downtime;
  private long due = System.nanoTime(); // not the engine's clock, which programs may move
  private long lastTick;

  DowntimeDetector(MonotonicMillis monotonicMillis, Downtime downtime) {
    this.monotonicMillis = monotonicMillis;
    this.downtime = downtime;
    this.lastTick = monotonicMillis.now();
  }

  /** Notes that the loop will run again after so many nanoseconds at the latest. */
  void expect(long nanos) {
    due = System.nanoTime() + nanos;
    lastTick = monotonicMillis.now();
  }

  /**
   * Reports a downtime if the loop runs late, but none for time that a test has skipped. To be
   * called before timers run.
   */
  void check() {
    if (System.nanoTime() - due > LATE_NANOS && !monotonicMillis.wasAdvancedAfter(lastTick)) {
      downtime.ended(monotonicMillis.now() - lastTick);
    }
  }
}
