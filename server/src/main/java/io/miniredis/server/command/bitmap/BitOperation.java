package io.miniredis.server.command.bitmap;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.Recycler;
import java.util.Arrays;

/**
 * The operations of BITOP. Sources shorter than the longest one end in zeros.
 *
 * <p>The JIT vectorizes a loop only if it has one store, and the same index in all arrays. So a
 * source that does not begin its array, which is a short one, is copied first.
 */
enum BitOperation {
  AND,
  OR,
  XOR,
  NOT,
  DIFF,
  DIFF1,
  ANDOR,
  ONE;

  static final BitOperation[] VALUES = values();

  /**
   * Whether the operation combines the first source with the others (DIFF and its relatives), so
   * that it needs two sources.
   */
  boolean needsOthers() {
    return this == DIFF || this == DIFF1 || this == ANDOR;
  }

  /**
   * Combines the sources, and returns an array of the recycler that begins with the result.
   *
   * @param sources at least one; NOT takes the first alone
   * @param length of the longest
   */
  byte[] apply(Slice[] sources, int length, Recycler recycler) {
    byte[] result = recycler.take(length);
    if (this == NOT) {
      invert(result, aligned(sources[0]), length);
      return result;
    }
    int first = needsOthers() ? 1 : 0;
    sources[first].copyTo(result, 0);
    Arrays.fill(result, sources[first].length(), length, (byte) 0);
    if (this == ONE) {
      addSingles(result, length, sources, recycler);
      return result;
    }
    for (int i = first + 1; i < sources.length; i++) {
      switch (this) {
        case AND -> and(result, length, sources[i]);
        case XOR -> xor(result, aligned(sources[i]), sources[i].length());
        default -> or(result, aligned(sources[i]), sources[i].length());
      }
    }
    if (this == DIFF) {
      invert(result, result, length);
    }
    if (this == DIFF1) {
      clear(result, aligned(sources[0]), sources[0].length());
    } else if (needsOthers()) {
      and(result, length, sources[0]);
    }
    return result;
  }

  /**
   * Adds the further sources to the first, and keeps the bits that only one of them has. That is
   * their XOR, without the bits in which a source before the last has met an earlier one.
   */
  private static void addSingles(byte[] odd, int length, Slice[] sources, Recycler recycler) {
    int last = sources.length - 1;
    byte[] many = recycler.take(length);
    int filled = 0;
    for (int i = 1; i <= last; i++) {
      byte[] source = aligned(sources[i]);
      int n = sources[i].length();
      if (i < last) {
        Arrays.fill(many, Math.min(filled, n), n, (byte) 0);
        filled = Math.max(filled, n);
        orCommon(many, odd, source, n);
      }
      xor(odd, source, n);
    }
    clear(odd, many, filled);
    recycler.retire(many);
  }

  private static byte[] aligned(Slice source) {
    return source.offset() == 0 ? source.array() : source.toBytes();
  }

  private static void and(byte[] result, int length, Slice source) {
    byte[] bytes = aligned(source);
    int n = source.length();
    for (int i = 0; i < n; i++) {
      result[i] &= bytes[i];
    }
    Arrays.fill(result, n, length, (byte) 0);
  }

  private static void or(byte[] result, byte[] source, int n) {
    for (int i = 0; i < n; i++) {
      result[i] |= source[i];
    }
  }

  private static void xor(byte[] result, byte[] source, int n) {
    for (int i = 0; i < n; i++) {
      result[i] ^= source[i];
    }
  }

  private static void orCommon(byte[] result, byte[] a, byte[] b, int n) {
    for (int i = 0; i < n; i++) {
      result[i] = (byte) (result[i] | (a[i] & b[i]));
    }
  }

  /** Clears the bits that are set in the source. */
  private static void clear(byte[] result, byte[] source, int n) {
    for (int i = 0; i < n; i++) {
      result[i] = (byte) (result[i] & ~source[i]);
    }
  }

  private static void invert(byte[] result, byte[] source, int n) {
    for (int i = 0; i < n; i++) {
      result[i] = (byte) ~source[i];
    }
  }
}
