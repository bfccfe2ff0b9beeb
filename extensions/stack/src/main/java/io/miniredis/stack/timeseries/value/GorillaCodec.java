package io.miniredis.stack.timeseries.value;

import java.util.Arrays;

/**
 * Writes or reads samples in Redis's variant of "Gorilla: A Fast, Scalable, In-Memory Time Series
 * Database" (Pelkonen et al., 2015), the lowest bit of each word first.
 *
 * <p>A time is up to six ones, ended by a zero if there are fewer, and a signed change of the
 * interval. A value is a zero if it repeats. Otherwise it is a one, a one and a new window or a
 * zero, and the bits of the window that differ. Without compression, a sample is two words.
 */
final class GorillaCodec {
  /**
   * The widths of a change of the interval. The index is the number of one bits that precede it.
   */
  private static final int[] WIDTHS = {0, 5, 8, 11, 15, 32, 64};

  private static final int MAX_ONES = WIDTHS.length - 1;
  private static final int LEADING_FIELD = 5;
  private static final int WIDTH_FIELD = 6;
  private static final int WORD_SHIFT = Integer.numberOfTrailingZeros(Long.SIZE);

  /** Room for a late sample, and for those that are usually encoded again after it. */
  private static final int SPARE_WORDS = 16;

  /** The greatest length of a sample. */
  static final int MAX_BITS = MAX_ONES + 2 + LEADING_FIELD + WIDTH_FIELD + 2 * Long.SIZE;

  private final boolean compresses;
  long[] words;
  long position;

  // the last sample
  long timestamp;
  long interval;
  long value;

  // the zeros around the window, which is empty at first; damage can make the second negative
  int leading = Long.SIZE / 2;
  int trailing = Long.SIZE / 2;

  /** Begins after a first sample. A writer replaces the words when they are full. */
  GorillaCodec(long[] words, long timestamp, long value, boolean compresses) {
    this.words = words;
    this.timestamp = timestamp;
    this.value = value;
    this.compresses = compresses;
  }

  /** A reader of what this writer has written since the sample that it began with. */
  GorillaCodec reader(long firstTimestamp, long firstValue) {
    return new GorillaCodec(words, firstTimestamp, firstValue, compresses);
  }

  /** A writer that continues independently, without spare capacity. */
  GorillaCodec copy() {
    return continuedIn(Arrays.copyOf(words, wordsFor(position)));
  }

  private GorillaCodec continuedIn(long[] copied) {
    GorillaCodec copy = new GorillaCodec(copied, timestamp, value, compresses);
    copy.position = position;
    copy.takeStateOf(this);
    return copy;
  }

  private static int wordsFor(long bits) {
    return (int) ((bits + Long.SIZE - 1) / Long.SIZE);
  }

  void write(long nextTimestamp, long nextValue) {
    int needed = wordsFor(position + MAX_BITS);
    if (needed > words.length) {
      words = Arrays.copyOf(words, needed + words.length / 2);
    }
    if (compresses) {
      writeChange(nextTimestamp - timestamp - interval);
      writeDifference(nextValue ^ value);
    } else {
      put(nextTimestamp, Long.SIZE);
      put(nextValue, Long.SIZE);
    }
    interval = nextTimestamp - timestamp;
    timestamp = nextTimestamp;
    value = nextValue;
  }

  private void writeChange(long change) {
    int ones = 0;
    while (signed(change, WIDTHS[ones]) != change) {
      ones++;
    }
    put((1L << ones) - 1, Math.min(ones + 1, MAX_ONES));
    put(change, WIDTHS[ones]);
  }

  private void writeDifference(long xor) {
    put(xor == 0 ? 0 : 1, 1);
    if (xor == 0) {
      return;
    }
    int high = Math.min(Long.numberOfLeadingZeros(xor), (1 << LEADING_FIELD) - 1);
    int low = Long.numberOfTrailingZeros(xor);
    int waste = high - leading + low - trailing;
    boolean keepsWindow = high >= leading && low >= trailing && waste < LEADING_FIELD + WIDTH_FIELD;
    put(keepsWindow ? 0 : 1, 1);
    if (!keepsWindow) {
      leading = high;
      trailing = low;
      put(leading, LEADING_FIELD);
      put(width() - 1L, WIDTH_FIELD);
    }
    put(xor >>> trailing, width());
  }

  /** Moves to the next sample. */
  void read() {
    readTimestamp();
    readValue();
  }

  private void readTimestamp() {
    if (!compresses) {
      timestamp = take(Long.SIZE);
      return;
    }
    int ones = Math.min(Long.numberOfTrailingZeros(~peek()), MAX_ONES);
    position += Math.min(ones + 1, MAX_ONES);
    if (ones > 0) {
      interval += signed(take(WIDTHS[ones]), WIDTHS[ones]);
    }
    timestamp += interval;
  }

  private void readValue() {
    if (!compresses) {
      value = take(Long.SIZE);
      return;
    }
    long flags = peek();
    if ((flags & 1) == 0) {
      position++;
      return;
    }
    position += 2;
    if ((flags & 2) != 0) {
      leading = (int) take(LEADING_FIELD);
      trailing = Long.SIZE - leading - (int) take(WIDTH_FIELD) - 1;
    }
    value ^= take(width()) << trailing;
  }

  /**
   * Reads the samples before a time, and returns whether the next one has that time.
   *
   * @param limit the position at or beyond which no further sample is read
   */
  boolean skipTo(long time, long limit) {
    while (position < limit) {
      long start = position;
      long lastTimestamp = timestamp;
      long lastInterval = interval;
      readTimestamp();
      if (timestamp >= time) {
        boolean exists = timestamp == time;
        position = start;
        timestamp = lastTimestamp;
        interval = lastInterval;
        return exists;
      }
      readValue();
    }
    return false;
  }

  /** A writer that continues after what this reader has read. */
  GorillaCodec writer() {
    int used = wordsFor(position);
    long[] kept = new long[used + SPARE_WORDS];
    System.arraycopy(words, 0, kept, 0, used);
    if (position % Long.SIZE != 0) {
      kept[used - 1] = lowest(kept[used - 1], (int) (position % Long.SIZE));
    }
    return continuedIn(kept);
  }

  /**
   * Writes the samples that a reader has not read yet, until both are in the same state. The bits
   * of the others can be {@linkplain #copyRest copied}.
   *
   * @param source the writer of those samples
   */
  void catchUp(GorillaCodec reader, GorillaCodec source) {
    while (reader.position < source.position && !isInStateOf(reader)) {
      reader.read();
      write(reader.timestamp, reader.value);
    }
  }

  /** Copies the bits that a reader has not read yet, and frees the spare capacity. */
  void copyRest(GorillaCodec reader, GorillaCodec source) {
    long left = source.position - reader.position;
    words = Arrays.copyOf(words, wordsFor(position + left));
    if (left == 0) {
      return;
    }
    int unaligned = (int) Math.min(left, Long.SIZE - position % Long.SIZE);
    put(reader.take(unaligned), unaligned);
    if (left > unaligned) {
      copyWords(source.words, reader.position, wordsFor(position));
    }
    position += left - unaligned;
    takeStateOf(source);
  }

  /** Fills the words from an index on with the bits from a position on. */
  private void copyWords(long[] source, long from, int first) {
    long[] target = words;
    int last = target.length - 1;
    int distance = (int) (from >>> WORD_SHIFT) - first;
    int shift = (int) from & (Long.SIZE - 1);
    for (int word = first; word < last; word++) {
      target[word] = join(source[word + distance], source[word + distance + 1], shift);
    }
    // A writer leaves zeros after its last bit, so this needs no mask.
    target[last] = bitsAt(source, from + (long) Long.SIZE * (last - first));
  }

  private boolean isInStateOf(GorillaCodec other) {
    return timestamp == other.timestamp
        && value == other.value
        && (!compresses
            || (interval == other.interval
                && leading == other.leading
                && trailing == other.trailing));
  }

  private void takeStateOf(GorillaCodec other) {
    timestamp = other.timestamp;
    value = other.value;
    interval = other.interval;
    leading = other.leading;
    trailing = other.trailing;
  }

  private int width() {
    return Long.SIZE - leading - trailing;
  }

  private void put(long bits, int count) {
    int word = (int) (position / Long.SIZE);
    int used = (int) (position % Long.SIZE);
    words[word] |= lowest(bits, count) << used;
    if (used + count > Long.SIZE) {
      words[word + 1] = lowest(bits, count) >>> (Long.SIZE - used);
    }
    position += count;
  }

  private long peek() {
    return bitsAt(words, position);
  }

  /** The 64 bits from a position on, with zeros beyond the last word. */
  private static long bitsAt(long[] words, long position) {
    int word = (int) (position >>> WORD_SHIFT);
    int used = (int) position & (Long.SIZE - 1);
    long next = word + 1 < words.length ? words[word + 1] : 0;
    return join(words[word], next, used);
  }

  /** The 64 bits of two words that follow the lowest {@code skipped} ones. */
  private static long join(long low, long high, int skipped) {
    // Two shifts, because Java takes a distance of 64 for 0.
    return (low >>> skipped) | (high << 1 << (Long.SIZE - 1 - skipped));
  }

  private long take(int count) {
    long bits = peek();
    position += count;
    return lowest(bits, count);
  }

  private static long lowest(long bits, int count) {
    return count == 0 ? 0 : bits & (-1L >>> (Long.SIZE - count));
  }

  private static long signed(long bits, int count) {
    return count == 0 ? 0 : (bits << (Long.SIZE - count)) >> (Long.SIZE - count);
  }
}
