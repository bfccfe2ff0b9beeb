package io.miniredis.stack.timeseries.value;

import io.miniredis.backport.MoreMath;
import java.util.Arrays;

/** A growing sequence of bits, the highest of each word first. */
final class BitBuffer {
  private long[] words;
  private int length;

  BitBuffer() {
    this(new long[0], 0);
  }

  private BitBuffer(long[] words, int length) {
    this.words = words;
    this.length = length;
  }

  private int usedWords() {
    return MoreMath.ceilDiv(length, Long.SIZE);
  }

  /** A copy without spare capacity. */
  BitBuffer copy() {
    return new BitBuffer(Arrays.copyOf(words, usedWords()), length);
  }

  int length() {
    return length;
  }

  int capacityBytes() {
    return words.length * Long.BYTES;
  }

  void ensureRoom(int bits) {
    int needed = MoreMath.ceilDiv(length + bits, Long.SIZE);
    if (needed > words.length) {
      words = Arrays.copyOf(words, needed + words.length / 2);
    }
  }

  /** Appends the lowest 1 to 64 bits of a value, after {@link #ensureRoom}. */
  void write(long value, int bits) {
    long aligned = value << (Long.SIZE - bits);
    int used = length % Long.SIZE;
    words[length / Long.SIZE] |= aligned >>> used;
    if (used + bits > Long.SIZE) {
      words[length / Long.SIZE + 1] = aligned << (Long.SIZE - used);
    }
    length += bits;
  }

  /** Reads 1 to 64 bits, or throws {@link IndexOutOfBoundsException}. */
  long read(int position, int bits) {
    int used = position % Long.SIZE;
    long aligned = words[position / Long.SIZE] << used;
    if (used + bits > Long.SIZE) {
      aligned |= words[position / Long.SIZE + 1] >>> (Long.SIZE - used);
    }
    return aligned >>> (Long.SIZE - bits);
  }
}
