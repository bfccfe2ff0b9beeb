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

  private ByteArrayViews() {}

  /**
   * Whether two ranges are equal. For short keys, which differ at their ends, this is faster than
   * {@link Arrays#equals}.
   */
  public static boolean rangesEqual(byte[] a, int aFrom, byte[] b, int bFrom, int length) {
    if (length < Long.BYTES || length > 3 * Long.BYTES) {
      return Arrays.equals(a, aFrom, aFrom + length, b, bFrom, bFrom + length);
    }
    int last = length - Long.BYTES;
    int middle = last >> 1; // the three words may overlap
    return (long) LONG_LE.get(a, aFrom + last) == (long) LONG_LE.get(b, bFrom + last)
        && (long) LONG_LE.get(a, aFrom + middle) == (long) LONG_LE.get(b, bFrom + middle)
        && (long) LONG_LE.get(a, aFrom) == (long) LONG_LE.get(b, bFrom);
  }

  private static VarHandle view(Class<?> type, ByteOrder order) {
    return MethodHandles.byteArrayViewVarHandle(type, order);
  }
}
