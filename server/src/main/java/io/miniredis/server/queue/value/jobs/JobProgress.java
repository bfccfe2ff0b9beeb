package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;

/**
 * The progress that a consumer has reported.
 *
 * @param reports the number of changes so far, over all deliveries of the job
 * @param message one character per byte
 */
public record JobProgress(long reports, int percent, String message) {
  public static final JobProgress NONE = new JobProgress(0, 0, "");
  public static final int MAX_MESSAGE_LENGTH = 1024;

  /**
   * Parses {@link #text}.
   *
   * @throws IllegalArgumentException if the text is invalid
   */
  public static JobProgress parse(Slice text) {
    String[] parts = text.toString().split(" ", 3);
    if (parts.length < 3 || parts[2].length() > MAX_MESSAGE_LENGTH) {
      throw new IllegalArgumentException("a job has an invalid progress");
    }
    return new JobProgress(Long.parseLong(parts[0]), Integer.parseInt(parts[1]), parts[2]);
  }

  /** The progress after a further report. */
  public JobProgress next(int newPercent, String newMessage) {
    return new JobProgress(reports + 1, newPercent, newMessage);
  }

  /** Returns {@code reports percent message}. */
  public Slice text() {
    return Slice.of(
        (reports + " " + percent + " " + message).getBytes(StandardCharsets.ISO_8859_1));
  }

  long bytes() {
    return 32 + 40 + HeapSize.ofContent(message.length());
  }
}
