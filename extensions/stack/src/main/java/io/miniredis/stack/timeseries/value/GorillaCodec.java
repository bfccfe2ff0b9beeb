package io.miniredis.stack.timeseries.value;

/**
 * Writes or reads samples as in "Gorilla: A Fast, Scalable, In-Memory Time Series Database"
 * (Pelkonen et al., 2015). A timestamp is the change of the interval, a value is the bits that
 * differ from the previous one. A sample that repeats both takes two bits.
 */
final class GorillaCodec {
  /**
   * The widths of a change of the interval. The index is the number of one bits that precede it.
   */
  private static final int[] WIDTHS = {0, 7, 12, 20, 32, 64};

  private static final int WINDOW_FIELD = 6; // bits for a shift, or for a width
  private static final int MAX_BITS = WIDTHS.length + 2 + 2 * WINDOW_FIELD + 2 * Long.SIZE;

  final BitBuffer bits;
  final boolean compresses;
  private int position; // of a reader
  private long timestamp;
  private long interval;
  private long value;
  private int shift; // the window in which the last values differed
  private int width;

  GorillaCodec(BitBuffer bits, boolean compresses) {
    this.bits = bits;
    this.compresses = compresses;
  }

  /** A writer that continues independently. */
  GorillaCodec copy() {
    GorillaCodec copy = new GorillaCodec(bits.copy(), compresses);
    copy.timestamp = timestamp;
    copy.interval = interval;
    copy.value = value;
    copy.shift = shift;
    copy.width = width;
    return copy;
  }

  void write(long nextTimestamp, double nextValue) {
    bits.ensureRoom(MAX_BITS);
    long raw = Double.doubleToLongBits(nextValue);
    if (compresses) {
      writeChange(nextTimestamp - timestamp - interval);
      writeDifference(raw ^ value);
    } else {
      bits.write(nextTimestamp, Long.SIZE);
      bits.write(raw, Long.SIZE);
    }
    interval = nextTimestamp - timestamp;
    timestamp = nextTimestamp;
    value = raw;
  }

  private void writeChange(long change) {
    long zigzag = (change << 1) ^ (change >> 63);
    int ones = 0;
    while (WIDTHS[ones] < Long.SIZE - Long.numberOfLeadingZeros(zigzag)) {
      ones++;
    }
    bits.write(~1L, ones + 1);
    if (ones > 0) {
      bits.write(zigzag, WIDTHS[ones]);
    }
  }

  private void writeDifference(long xor) {
    if (xor == 0) {
      bits.write(0, 1);
      return;
    }
    int low = Long.numberOfTrailingZeros(xor);
    int high = Long.SIZE - Long.numberOfLeadingZeros(xor);
    if (low >= shift && high <= shift + width && width <= high - low + 2 * WINDOW_FIELD) {
      bits.write(0b10, 2);
    } else {
      shift = low;
      width = high - low;
      bits.write(0b11, 2);
      bits.write(shift, WINDOW_FIELD);
      bits.write(width - 1L, WINDOW_FIELD);
    }
    bits.write(xor >>> shift, width);
  }

  long readTimestamp() {
    if (!compresses) {
      return read(Long.SIZE);
    }
    int ones = 0;
    while (read(1) == 1) {
      ones++;
    }
    long zigzag = ones == 0 ? 0 : read(WIDTHS[ones]);
    interval += (zigzag >>> 1) ^ -(zigzag & 1);
    timestamp += interval;
    return timestamp;
  }

  double readValue() {
    if (!compresses) {
      value = read(Long.SIZE);
    } else if (read(1) == 1) {
      if (read(1) == 1) {
        shift = (int) read(WINDOW_FIELD);
        width = (int) read(WINDOW_FIELD) + 1;
      }
      value ^= read(width) << shift;
    }
    return Double.longBitsToDouble(value);
  }

  private long read(int count) {
    position += count;
    return bits.read(position - count, count);
  }
}
