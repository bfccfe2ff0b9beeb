package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Slice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One past delivery of a job, with its duration and error. A job keeps its latest failed attempts,
 * packed into a byte array.
 *
 * @param startedAfter milliseconds from the put to the delivery
 * @param millis the duration of the delivery
 * @param error one character per byte; empty if there was none
 */
public record JobAttempt(long startedAfter, long millis, String error) {
  private static final int MAX_KEPT = 10;
  private static final int MAX_ERROR_LENGTH = 512;
  private static final int HEAD = 2 * Long.BYTES + Short.BYTES;

  /**
   * Describes the current delivery of a leased job as a failed attempt. A long error is truncated.
   */
  public static JobAttempt failed(QueueJob job, long now, Slice error) {
    int length = Math.min(error.length(), MAX_ERROR_LENGTH);
    return new JobAttempt(
        job.deliveredAt() - job.putAt(),
        Math.max(0, now - job.deliveredAt()),
        new String(error.array(), error.offset(), length, StandardCharsets.ISO_8859_1));
  }

  /**
   * Adjusts the relative start time after the job's put time has moved by {@code later}
   * milliseconds.
   */
  JobAttempt ifPutLater(long later) {
    return new JobAttempt(startedAfter - later, millis, error);
  }

  /** Packs the last attempts of a list; null if there are none. */
  static byte @Nullable [] pack(List<JobAttempt> attempts) {
    List<JobAttempt> kept =
        attempts.subList(Math.max(0, attempts.size() - MAX_KEPT), attempts.size());
    ByteBuffer out =
        ByteBuffer.allocate(kept.stream().mapToInt(each -> HEAD + each.error.length()).sum());
    for (JobAttempt each : kept) {
      out.putLong(each.startedAfter).putLong(each.millis).putShort((short) each.error.length());
      out.put(each.error.getBytes(StandardCharsets.ISO_8859_1));
    }
    return kept.isEmpty() ? null : out.array();
  }

  /**
   * Unpacks attempts into a new list.
   *
   * @throws IllegalArgumentException if the bytes are invalid
   */
  public static List<JobAttempt> unpack(byte @Nullable [] packed) {
    List<JobAttempt> attempts = new ArrayList<>();
    ByteBuffer in = packed == null ? ByteBuffer.allocate(0) : ByteBuffer.wrap(packed);
    while (in.hasRemaining()) {
      int length = in.remaining() < HEAD ? -1 : in.getShort(in.position() + 2 * Long.BYTES);
      if (length < 0 || length > Math.min(MAX_ERROR_LENGTH, in.remaining() - HEAD)) {
        throw new IllegalArgumentException("a job has an invalid attempt");
      }
      long startedAfter = in.getLong();
      long millis = in.getLong();
      byte[] error = new byte[in.getShort()];
      in.get(error);
      attempts.add(new JobAttempt(startedAfter, millis, Slice.of(error).toString()));
    }
    return attempts;
  }
}
