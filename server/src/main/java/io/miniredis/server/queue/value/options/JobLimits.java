package io.miniredis.server.queue.value.options;

import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.value.bytes.Slice;

/**
 * Per-job limits, given with the put, that override the queue's MAXDELIVERIES and TIMELIMIT, and
 * the job's cost. A limit of 0 means that the queue's value applies.
 *
 * @param timeLimit in milliseconds
 * @param cost what each delivery counts for COSTRATE; at least 1
 */
public record JobLimits(int maxDeliveries, long timeLimit, int cost) {
  public static final JobLimits NONE = new JobLimits(0, 0, 1);
  public static final int BYTES = 32;

  /**
   * Parses the format of {@link #text}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static JobLimits parse(Slice text) {
    String[] numbers = text.toString().split(" ", -1);
    int cost = numbers.length == 3 ? Integer.parseInt(numbers[2]) : 1;
    if (numbers.length < 2 || numbers.length > 3 || cost < 1) {
      throw new IllegalArgumentException("a job has invalid limits");
    }
    return new JobLimits(
        (int) QueueOption.MAXDELIVERIES.check(Long.parseLong(numbers[0])),
        QueueOption.TIMELIMIT.check(Long.parseLong(numbers[1])),
        cost);
  }

  /** Formats these limits as text, to be stored as {@link JobAttribute#LIMITS}. */
  public Slice text() {
    return Slice.of(maxDeliveries + " " + timeLimit + (cost == 1 ? "" : " " + cost));
  }

  public boolean isEmpty() {
    return maxDeliveries == 0 && timeLimit == 0 && cost == 1;
  }

  public int featureVersion() {
    return cost == 1 ? FeatureVersion.FIRST : FeatureVersion.GROUP_SHARES;
  }
}
