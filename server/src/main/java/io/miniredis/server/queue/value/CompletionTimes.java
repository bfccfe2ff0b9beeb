package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.QueueJob;
import java.util.Arrays;

/**
 * A histogram of the times from the put of a job until it was done. It serves only monitoring, and
 * has the jobs that the clients of this server have completed.
 */
public final class CompletionTimes {
  /** The upper bounds of the buckets, in milliseconds. */
  private static final long[] BOUNDS = {100, 1000, 10_000, 60_000, 600_000, 3_600_000};

  static final int BYTES = 24 + 72;

  private final long[] counts = new long[BOUNDS.length + 1];
  private long millis;

  /** Counts a job that is done at the tick {@code now}. */
  public void add(QueueJob job, long now) {
    long age = Math.max(0, now - job.putAt());
    int bucket = 0;
    while (bucket < BOUNDS.length && age > BOUNDS[bucket]) {
      bucket++;
    }
    counts[bucket]++;
    millis += age;
  }

  /** Returns a new histogram with the jobs of both. */
  CompletionTimes plus(CompletionTimes other) {
    CompletionTimes sum = new CompletionTimes();
    Arrays.setAll(sum.counts, i -> counts[i] + other.counts[i]);
    sum.millis = millis + other.millis;
    return sum;
  }

  /** The fields for INFO: the count, the sum, and the cumulative count up to each bound. */
  public String fields() {
    StringBuilder buckets = new StringBuilder();
    long count = 0;
    for (int i = 0; i < BOUNDS.length; i++) {
      count += counts[i];
      buckets.append(",completed_le_").append(BOUNDS[i]).append('=').append(count);
    }
    return "completed=" + (count + counts[BOUNDS.length]) + ",completed_ms=" + millis + buckets;
  }
}
