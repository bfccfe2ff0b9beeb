package io.miniredis.cluster.raft;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs pauses of this process, such as long garbage collections. To Raft, a pause looks as if all
 * other members had been silent.
 *
 * <p>Its thread does nothing but sleep, so a late wake-up is never caused by a lock or a disk.
 */
final class PauseDetector {
  private static final Logger LOG = LoggerFactory.getLogger(PauseDetector.class);
  private static final int PERIOD_MILLIS = 100;

  private final long electionTimeout;
  private final LongSupplier clock;
  private final LongSupplier collectorTime;
  private final Consumer<String> log;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("mini-redis-pause-detector").unstarted(this::run);
  private long checked;
  private long collected;
  private long recentUntil;

  PauseDetector(long electionTimeout) {
    this(
        electionTimeout,
        () -> NANOSECONDS.toMillis(System.nanoTime()),
        PauseDetector::collectorTime,
        LOG::warn);
  }

  /**
   * Creates a detector of process pauses. {@code clock} gives monotonic time, and {@code
   * collectorTime} the total time spent in garbage collection. All times are in milliseconds.
   */
  PauseDetector(
      long electionTimeout, LongSupplier clock, LongSupplier collectorTime, Consumer<String> log) {
    this.log = log;
    this.electionTimeout = electionTimeout;
    this.clock = clock;
    this.collectorTime = collectorTime;
    collected = collectorTime.getAsLong();
    checked = clock.getAsLong();
    recentUntil = checked;
  }

  void start() {
    thread.start();
  }

  void stop() {
    thread.interrupt();
  }

  private void run() {
    try {
      while (true) {
        Thread.sleep(PERIOD_MILLIS);
        check();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Logs a warning if this process has just resumed from a pause, such as a long garbage
   * collection. Other threads call it too, because they may wake up before the detector's thread.
   *
   * @return whether there was a pause within the last election timeout
   */
  synchronized boolean check() {
    long now = clock.getAsLong();
    long total = collectorTime.getAsLong();
    long pause = now - checked;
    if (pause >= PERIOD_MILLIS + electionTimeout / 2) {
      String advice =
          total - collected > pause / 2
              ? "The garbage collector was running: give the member more memory or CPU time"
              : "Check its CPU limit, and whether its machine swaps or was suspended";
      log.accept(
          "This member was paused for about "
              + pause
              + " ms, and cluster-election-timeout is "
              + electionTimeout
              + " ms. "
              + advice);
      now = clock.getAsLong(); // slow logging must not count as a pause
      recentUntil = now + electionTimeout;
    }
    checked = now;
    collected = total;
    return now < recentUntil;
  }

  private static long collectorTime() {
    long millis = 0;
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      millis += collector.getCollectionTime();
    }
    return millis;
  }
}
