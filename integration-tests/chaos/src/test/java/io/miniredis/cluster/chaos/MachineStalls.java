package io.miniredis.cluster.chaos;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/** Measures stalls of the machine, by a thread that does nothing but wake up regularly. */
final class MachineStalls implements AutoCloseable {
  private static final int PERIOD_MILLIS = 20;

  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private long lastNanos = System.nanoTime();
  private long longestMillis;

  MachineStalls() {
    var unused = timer.scheduleWithFixedDelay(this::measure, 0, PERIOD_MILLIS, MILLISECONDS);
  }

  private synchronized void measure() {
    long now = System.nanoTime();
    longestMillis = Math.max(longestMillis, NANOSECONDS.toMillis(now - lastNanos) - PERIOD_MILLIS);
    lastNanos = now;
  }

  /** The longest stall so far, including one that has only just ended. */
  synchronized long longestMillis() {
    measure();
    return longestMillis;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
