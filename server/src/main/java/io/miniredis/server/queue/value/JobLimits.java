package io.miniredis.server.queue.value;

import io.miniredis.server.value.bytes.Slice;

/**
 * The limits that the put of a job has set in place of its queue's; 0 for those that it has not.
 *
 * @param timeLimit in milliseconds
 */
public record JobLimits(int maxDeliveries, long timeLimit) {
  static final JobLimits NONE = new JobLimits(0, 0);
  static final int BYTES = 24;

  /**
   * Parses the format of {@link #text}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  static JobLimits parse(Slice text) {
    String[] numbers = text.toString().split(" ", -1);
    if (numbers.length != 2) {
      throw new IllegalArgumentException("a job has invalid limits");
    }
    return new JobLimits(
        (int) QueueOption.MAXDELIVERIES.check(Long.parseLong(numbers[0])),
        QueueOption.TIMELIMIT.check(Long.parseLong(numbers[1])));
  }

  /** The value of {@link JobAttribute#LIMITS}. */
  public Slice text() {
    return Slice.of(maxDeliveries + " " + timeLimit);
  }

  public boolean isEmpty() {
    return maxDeliveries == 0 && timeLimit == 0;
  }
}
