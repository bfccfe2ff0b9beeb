package io.miniredis.client;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The progress that a consumer has reported with {@link Queue#progress}. A further delivery of the
 * job begins at 0 again.
 */
public final class Progress {
  private final int percent;
  private final String message;
  private final long reports;

  Progress(int percent, String message, long reports) {
    this.percent = percent;
    this.message = message;
    this.reports = reports;
  }

  static Optional<Progress> read(QueueInfo.Facts facts) {
    return facts
        .optional("progress-message")
        .map(
            message ->
                new Progress(
                    (int) facts.number("progress"), message, facts.number("progress-reports")));
  }

  /** From 0 to 100. */
  public int percent() {
    return percent;
  }

  /** Empty if there was none. */
  public String message() {
    return message;
  }

  /** The number of changes so far. */
  public long reports() {
    return reports;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Progress that && components().equals(that.components());
  }

  @Override
  public int hashCode() {
    return components().hashCode();
  }

  @Override
  public String toString() {
    return components().toString();
  }

  private Components components() {
    return new Components("Progress", "percent", percent, "message", message, "reports", reports);
  }
}
