package io.miniredis.server.engine.stats;

import io.miniredis.server.engine.clock.Clock;

/**
 * Estimates the CPU time of the slow commands of one thread: the duration without the time during
 * which the thread provably did not run. So SLOWLOG shows whether a command was slow, or lacked a
 * CPU.
 *
 * <p>Reading a thread's CPU time is a system call. It is therefore read at most once a millisecond,
 * and after a slow command. The pause between reading and the command may have been idle: it counts
 * for the command.
 */
public final class CpuTimeEstimator {
  private static final long INTERVAL_NANOS = 1_000_000;
  private static final long MIN_NANOS = 10_000_000;

  private final Clock clock;
  private boolean running;
  private long nanos; // when the CPU time was read
  private long cpuNanos;

  public CpuTimeEstimator(Clock clock) {
    this.clock = clock;
  }

  /**
   * Records the thread's CPU time as the baseline for the commands about to run, unless the last
   * reading is under a millisecond old.
   *
   * @param now the monotonic time in nanoseconds
   */
  public void update(long now) {
    if (!running || now - nanos >= INTERVAL_NANOS) {
      nanos = now;
      cpuNanos = clock.threadCpuNanos();
    }
    running = true;
  }

  /**
   * The estimated CPU time of a command that has just ended.
   *
   * @param duration of the command, in nanoseconds
   * @return nanoseconds; 0 if it is not known, or if the command took less than 10 ms
   */
  public long estimate(long duration) {
    if (!running || duration < MIN_NANOS) {
      return 0;
    }
    long passed = clock.nanos() - nanos;
    long idle = passed - (clock.threadCpuNanos() - cpuNanos);
    long before = passed - duration; // idle time before the command is not the command's
    return duration - Math.clamp(idle - before, 0, duration);
  }
}
