package io.miniredis.server.metrics;

import java.util.Arrays;

/**
 * A histogram of durations in the manner of HdrHistogram: the width of a bucket is at most 1/64 of
 * its value, so percentiles have an error below 1.6 %. Durations below 128 ns are exact; those
 * above {@value #MAX_NANOS} ns count as that.
 *
 * <p>One thread records; others may read slightly stale counts, once it is safely published.
 */
public final class LatencyHistogram {
  static final long MAX_NANOS = 1_000_000_000;

  private static final int SUB_BITS = 6;
  private static final int RUNS = (index(MAX_NANOS) >>> SUB_BITS) + 1;
  private static final int FIRST_ROOM = 512; // up to 14 microseconds

  private long[] counts = new long[FIRST_ROOM];

  /** The sums of runs of buckets, so that a percentile reads the buckets of one run only. */
  private final long[] runs = new long[RUNS];

  /** Records a duration in nanoseconds. */
  public void count(long nanos) {
    count(nanos, 1);
  }

  /** Records a duration in nanoseconds several times. */
  public void count(long nanos, int times) {
    int i = index(nanos);
    if (i >= counts.length) {
      counts = Arrays.copyOf(counts, i + (2 << SUB_BITS)); // room for four times as long
    }
    counts[i] += times;
    runs[i >>> SUB_BITS] += times;
  }

  /** Adds the counts of another histogram. */
  public void add(LatencyHistogram other) {
    long[] more = other.counts;
    if (more.length > counts.length) {
      counts = Arrays.copyOf(counts, more.length);
    }
    for (int i = 0, end = Math.min(more.length, RUNS << SUB_BITS); i < end; i++) {
      long count = more[i];
      counts[i] += count;
      runs[i >>> SUB_BITS] += count;
    }
  }

  /** The number of recorded durations. */
  public long total() {
    long total = 0;
    for (long run : runs) {
      total += run;
    }
    return total;
  }

  /**
   * Returns a percentile in nanoseconds, rounded up to the end of its bucket; 0 if the histogram is
   * empty.
   *
   * @param percent from 0 to 100
   */
  public long percentile(double percent) {
    return percentile(new LatencyHistogram[] {this}, percent);
  }

  /** As {@link #percentile(double)}, of the sum of histograms. */
  public static long percentile(LatencyHistogram[] parts, double percent) {
    long total = 0;
    for (LatencyHistogram part : parts) {
      total += part.total();
    }
    long missing = Math.max(1, (long) (percent / 100 * total + 0.5));
    for (int run = 0; run < RUNS; run++) {
      long count = 0;
      for (LatencyHistogram part : parts) {
        count += part.runs[run];
      }
      if (count >= missing) {
        return last(bucketOf(parts, run, missing));
      }
      missing -= count;
    }
    return 0;
  }

  /** The bucket that has the duration with this rank in a run, counted from 1. */
  private static int bucketOf(LatencyHistogram[] parts, int run, long rank) {
    int last = (run + 1 << SUB_BITS) - 1;
    long seen = 0;
    for (int i = run << SUB_BITS; i < last; i++) {
      for (LatencyHistogram part : parts) {
        long[] counts = part.counts;
        seen += i < counts.length ? counts[i] : 0;
      }
      if (seen >= rank) {
        return i;
      }
    }
    return last;
  }

  /** The number of durations in the bucket of {@code nanos} and all lower ones. */
  public long upTo(long nanos) {
    long sum = 0;
    long[] all = counts;
    for (int i = 0, end = Math.min(index(nanos) + 1, all.length); i < end; i++) {
      sum += all[i];
    }
    return sum;
  }

  private static int index(long nanos) {
    long n = Math.clamp(nanos, 0, MAX_NANOS);
    int shift = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(n | 1) - SUB_BITS);
    return (shift << SUB_BITS) + (int) (n >>> shift);
  }

  /** The greatest duration of a bucket. */
  private static long last(int index) {
    int shift = Math.max(0, (index >>> SUB_BITS) - 1);
    long sub = index - ((long) shift << SUB_BITS);
    return (sub + 1 << shift) - 1;
  }
}
