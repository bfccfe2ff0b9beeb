package io.miniredis.server.value.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Reads and writes numbers in byte arrays, at any index; little-endian (LE) or big-endian (BE). */
public final class ByteArrayViews {
  public static final VarHandle SHORT_LE = view(short[].class, ByteOrder.LITTLE_ENDIAN);
  public static final VarHandle INT_LE = view(int[].class, ByteOrder.LITTLE_ENDIAN);
  public static final VarHandle LONG_LE = view(long[].class, ByteOrder.LITTLE_ENDIAN);
  public static final VarHandle DOUBLE_LE = view(double[].class, ByteOrder.LITTLE_ENDIAN);
  public static final VarHandle INT_BE = view(int[].class, ByteOrder.BIG_ENDIAN);
  public static final VarHandle LONG_BE = view(long[].class, ByteOrder.BIG_ENDIAN);

  private static final byte[] ZEROS = new byte[4096];

  private ByteArrayViews() {}

  /**
   * Sets a range to zeros. {@link Arrays#fill} is a loop whose vectors the JIT compiler sizes for
   * the short ranges that most of its callers have.
   */
  public static void zero(byte[] a, int from, int to) {
    for (int rest = to - from; rest > 0; rest -= ZEROS.length) {
      System.arraycopy(ZEROS, 0, a, to - rest, Math.min(rest, ZEROS.length));
    }
  }

  /**
   * Whether two ranges are equal. For short keys, which differ at their ends, this is faster than
   * {@link Arrays#equals}.
   */
  public static boolean rangesEqual(byte[] a, int aFrom, byte[] b, int bFrom, int length) {
    if (length < Long.BYTES || length > 3 * Long.BYTES) {
      return length == 0
          || (a[aFrom + length - 1] == b[bFrom + length - 1]
              && Arrays.equals(a, aFrom, aFrom + length, b, bFrom, bFrom + length));
    }
    int last = length - Long.BYTES;
    int middle = last >> 1; // the three words may overlap
    return (long) LONG_LE.get(a, aFrom + last) == (long) LONG_LE.get(b, bFrom + last)
        && (long) LONG_LE.get(a, aFrom + middle) == (long) LONG_LE.get(b, bFrom + middle)
        && (long) LONG_LE.get(a, aFrom) == (long) LONG_LE.get(b, bFrom);
  }

  /**
   * Copies bytes to the end of a buffer's content, and may overwrite up to 16 bytes after them, but
   * none from the index {@code limit} on. For short ranges this is faster than {@link
   * System#arraycopy}. The ranges must not overlap.
   */
  public static void wildCopy(byte[] a, int from, byte[] buffer, int to, int length, int limit) {
    int words = 2 * Long.BYTES;
    if (length <= words && from <= a.length - words && to <= limit - words) {
      long first = (long) LONG_LE.get(a, from);
      long second = (long) LONG_LE.get(a, from + Long.BYTES);
      LONG_LE.set(buffer, to, first);
      LONG_LE.set(buffer, to + Long.BYTES, second);
    } else {
      System.arraycopy(a, from, buffer, to, length);
    }
  }

  private static VarHandle view(Class<?> type, ByteOrder order) {
    return MethodHandles.byteArrayViewVarHandle(type, order);
  }
}
