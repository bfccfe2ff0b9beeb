package io.miniredis.server.persistence;

import java.util.concurrent.TimeUnit;

/**
 * Notices that a backlog on disk has drained or was purged, so that a rewrite of the log frees much
 * space. The growth of the log does not show that: finishing a job logs only a few bytes.
 *
 * <p>It waits until the backlog has stopped shrinking, since a rewrite during the drain would copy
 * jobs that are about to go. Thread-safe.
 */
final class DrainDetector {
  static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private long peak; // of the backlog that the log has
  private long lowest; // since the peak
  private long lowestNanos;

  /** Records the bytes of jobs on disk. Returns whether half or more have gone for good. */
  synchronized boolean hasDrained(long bytes, long nanos) {
    if (bytes > peak || bytes < lowest) {
      peak = Math.max(peak, bytes);
      lowest = bytes;
      lowestNanos = nanos;
    }
    return peak > 0 && bytes <= peak / 2 && nanos - lowestNanos >= SETTLE_NANOS;
  }

  /** Continues from a base that has this many bytes of jobs that were on disk. */
  synchronized void restart(long bytes, long nanos) {
    peak = bytes;
    lowest = bytes;
    lowestNanos = nanos;
  }
}
