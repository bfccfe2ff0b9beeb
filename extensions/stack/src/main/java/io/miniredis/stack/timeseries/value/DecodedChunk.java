package io.miniredis.stack.timeseries.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The samples of a chunk in arrays. */
final class DecodedChunk {
  final long[] timestamps;
  final double[] values;

  /** Ensures capacity for the given number of samples. */
  DecodedChunk(int size) {
    timestamps = new long[size];
    values = new double[size];
  }

  /** Decodes {@code size - 1} samples, and adds the last. */
  DecodedChunk(GorillaCodec reader, int size, Sample last) {
    this(size);
    for (int i = 0; i < size - 1; i++) {
      reader.read();
      timestamps[i] = reader.timestamp;
      values[i] = Double.longBitsToDouble(reader.value);
    }
    timestamps[size - 1] = last.timestamp();
    values[size - 1] = last.value();
  }

  int size() {
    return timestamps.length;
  }

  /** The number of samples up to a time, which is included. */
  int countUpTo(long time) {
    return Math.abs(Arrays.binarySearch(timestamps, time) + 1);
  }

  /** Returns the first samples of this chunk, a sample if there is one, and the last of another. */
  DecodedChunk join(int count, @Nullable Sample between, DecodedChunk tail, int tailFrom) {
    int at = between == null ? count : count + 1;
    DecodedChunk joined = new DecodedChunk(at + tail.size() - tailFrom);
    System.arraycopy(timestamps, 0, joined.timestamps, 0, count);
    System.arraycopy(values, 0, joined.values, 0, count);
    if (between != null) {
      joined.timestamps[count] = between.timestamp();
      joined.values[count] = between.value();
    }
    System.arraycopy(tail.timestamps, tailFrom, joined.timestamps, at, joined.size() - at);
    System.arraycopy(tail.values, tailFrom, joined.values, at, joined.size() - at);
    return joined;
  }

  /** Encodes the samples from an index up to a greater one, which is excluded. */
  SampleChunk encode(int from, int to, boolean isCompressed) {
    SampleChunk chunk = new SampleChunk(timestamps[from], values[from], isCompressed);
    for (int i = from + 1; i < to; i++) {
      chunk.putLast(timestamps[i], values[i]);
    }
    return chunk.copy();
  }
}
