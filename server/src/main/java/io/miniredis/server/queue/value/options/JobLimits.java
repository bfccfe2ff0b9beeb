package io.miniredis.server.queue.value.options;

import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.value.bytes.Slice;

/**
 * Per-job limits, given with the put, that override the queue's MAXDELIVERIES and TIMELIMIT. 0
 * means that the queue's value applies.
 *
 * @param timeLimit in milliseconds
 */
public record JobLimits(int maxDeliveries, long timeLimit) {
  public static final JobLimits NONE = new JobLimits(0, 0);
  public static final int BYTES = 24;

  /**
   * Parses the format of {@link #text}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static JobLimits parse(Slice text) {
    String[] numbers = text.toString().split(" ", -1);
    if (numbers.length != 2) {
      throw new IllegalArgumentException("a job has invalid limits");
    }
    return new JobLimits(
        (int) QueueOption.MAXDELIVERIES.check(Long.parseLong(numbers[0])),
        QueueOption.TIMELIMIT.check(Long.parseLong(numbers[1])));
  }

  /** Formats these limits as text, to be stored as {@link JobAttribute#LIMITS}. */
  public Slice text() {
    return Slice.of(maxDeliveries + " " + timeLimit);
  }

  public boolean isEmpty() {
    return maxDeliveries == 0 && timeLimit == 0;
  }
}
