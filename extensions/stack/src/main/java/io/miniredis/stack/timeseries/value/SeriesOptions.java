package io.miniredis.stack.timeseries.value;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of TS.CREATE.
 *
 * @param retention the greatest age of a sample in milliseconds, relative to the last; 0 is any
 * @param chunkSize the bytes at which a chunk is full
 * @param duplicatePolicy null in a series of Redis Stack that follows {@code ts-duplicate-policy}
 * @param ignoredMillis a sample that is at most this much later than the last one is ignored ...
 * @param ignoredDifference ... if its value differs by at most this much
 */
public record SeriesOptions(
    long retention,
    boolean isCompressed,
    int chunkSize,
    @Nullable DuplicatePolicy duplicatePolicy,
    long ignoredMillis,
    double ignoredDifference,
    List<Label> labels) {
  public static final SeriesOptions DEFAULT =
      new SeriesOptions(0, true, 4096, DuplicatePolicy.BLOCK, 0, 0, List.of());

  public static final int MIN_CHUNK_SIZE = 48;
  static final int MAX_CHUNK_SIZE = 1 << 20;

  /** The rule of {@link #isChunkSize} in words. */
  public static final String CHUNK_SIZES = "a multiple of 8 in the range [48 .. 1048576]";

  public static boolean isChunkSize(long bytes) {
    return bytes % 8 == 0 && bytes >= MIN_CHUNK_SIZE && bytes <= MAX_CHUNK_SIZE;
  }

  /** The value of a label, or null. */
  public @Nullable String label(String name) {
    for (Label label : labels) {
      if (label.name().equals(name)) {
        return label.value();
      }
    }
    return null;
  }
}
