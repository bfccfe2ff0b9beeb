package io.miniredis.server.value.bytes;

import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;

import java.util.Arrays;

/**
 * Operations on the bits of byte arrays. Bit 0 is the most significant bit of the first byte. Long
 * ranges are processed in 64-bit words.
 */
public final class Bits {
  private static final int WORDS_PER_STEP = 8192;

  private Bits() {}

  /** Whether a bit is set. Bits beyond the end are 0. */
  public static boolean get(Slice bytes, long bit) {
    long index = bit >>> 3;
    return index < bytes.length() && (bytes.byteAt((int) index) >> (7 - (bit & 7)) & 1) != 0;
  }

  /** The number of bits set from {@code first} (inclusive) to {@code end} (exclusive). */
  public static long count(Slice bytes, long first, long end) {
    byte[] a = bytes.array();
    int offset = bytes.offset();
    long n = 0;
    long i = first;
    for (; i < end && (i & 7) != 0; i++) {
      n += get(bytes, i) ? 1 : 0;
    }
    while (end - i >= Long.SIZE) {
      int words = (int) Math.min((end - i) / Long.SIZE, WORDS_PER_STEP);
      n += countWords(a, offset + (int) (i >>> 3), words);
      i += (long) words * Long.SIZE;
    }
    for (; i + 8 <= end; i += 8) {
      n += Integer.bitCount(a[offset + (int) (i >>> 3)] & 0xff);
    }
    for (; i < end; i++) {
      n += get(bytes, i) ? 1 : 0;
    }
    return n;
  }

  /** The JIT vectorizes this loop, and best with a sum of 32 bits. */
  private static int countWords(byte[] a, int from, int words) {
    int n = 0;
    for (int word = 0; word < words; word++) {
      n += Long.bitCount((long) LONG_LE.get(a, from + word * Long.BYTES));
    }
    return n;
  }

  /**
   * The first bit with this value from {@code first} (inclusive) to {@code end} (exclusive), or -1.
   */
  public static long find(Slice bytes, boolean set, long first, long end) {
    byte[] a = bytes.array();
    int offset = bytes.offset();
    long i = first;
    for (; i < end && (i & 7) != 0; i++) {
      if (get(bytes, i) == set) {
        return i;
      }
    }
    int from = offset + (int) (i >>> 3);
    int to = from + (int) ((end - i) / Byte.SIZE);
    if (from < to && a[from] == (set ? 0 : -1)) {
      // a run of equal bytes ends where the array differs from itself, shifted by one byte
      int change = Arrays.mismatch(a, from, to - 1, a, from + 1, to);
      i += (long) Byte.SIZE * (change < 0 ? to - from : change + 1);
    }

    for (; i < end; i++) {
      if (get(bytes, i) == set) {
        return i;
      }
    }
    return -1;
  }

  /**
   * Reads an unsigned number from the bits from {@code first} on. Bits beyond the end are 0.
   *
   * @param bits the number of bits, up to 64
   */
  public static long field(Slice bytes, long first, int bits) {
    long value = 0;
    long at = first;
    int left = bits;
    while (left > 0) {
      int inByte = (int) (at & 7);
      int n = Math.min(8 - inByte, left);
      long index = at >>> 3;
      int b = index < bytes.length() ? bytes.byteAt((int) index) & 0xff : 0;
      value = value << n | b >> (8 - inByte - n) & ((1 << n) - 1);
      at += n;
      left -= n;
    }
    return value;
  }

  /** Writes the low {@code bits} of a number from the bit {@code first} on. */
  public static void setField(byte[] a, long first, int bits, long value) {
    long at = first;
    int left = bits;
    while (left > 0) {
      int inByte = (int) (at & 7);
      int n = Math.min(8 - inByte, left);
      int shift = 8 - inByte - n;
      int mask = ((1 << n) - 1) << shift;
      int part = (int) (value >>> (left - n)) << shift & mask;
      int index = (int) (at >>> 3);
      a[index] = (byte) (a[index] & ~mask | part);
      at += n;
      left -= n;
    }
  }
}
