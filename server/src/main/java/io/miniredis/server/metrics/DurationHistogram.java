package io.miniredis.server.metrics;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A histogram as Prometheus has it: a sum, and a few buckets whose bounds double from 125
 * microseconds to 16 seconds. Unlike {@link LatencyHistogram}, it is for any number of threads.
 */
public final class DurationHistogram {
  private static final long FIRST_BOUND_MICROS = 125;
  private static final int BOUNDS = 18;

  private final AtomicLongArray counts = new AtomicLongArray(BOUNDS + 1);
  private final AtomicLong sumNanos = new AtomicLong();

  /** Records a duration in nanoseconds. It allocates nothing. */
  public void record(long nanos) {
    int bucket = 0;
    while (bucket < BOUNDS && nanos > 1000 * boundMicros(bucket)) {
      bucket++;
    }
    counts.incrementAndGet(bucket);
    sumNanos.addAndGet(nanos);
  }

  private static long boundMicros(int bucket) {
    return FIRST_BOUND_MICROS << bucket;
  }

  /**
   * The value of an INFO field, such as {@code le125=1,le250=3,...,count=4,usec=900}: the numbers
   * of durations up to each bound in microseconds, the number of all, and their sum.
   */
  public String toInfo() {
    StringBuilder text = new StringBuilder();
    long count = 0;
    for (int bucket = 0; bucket < BOUNDS; bucket++) {
      count += counts.get(bucket);
      text.append("le").append(boundMicros(bucket)).append('=').append(count).append(',');
    }
    return text + "count=" + (count + counts.get(BOUNDS)) + ",usec=" + sumNanos.get() / 1000;
  }
}
