package io.miniredis.server.value.bytes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Sorts objects by a number. A comparator would follow two references for each comparison, which
 * miss the cache in a long list. So this sorts an array of longs, each the high bits of a number
 * and an index, and compares objects only where those bits are equal.
 */
public final class NumericSort {
  private NumericSort() {}

  /**
   * Returns the objects in order. The sort is stable.
   *
   * @param number not NaN; 0 equals -0
   * @param order must put an object with a lower number first
   */
  public static <T> List<T> sorted(
      List<T> objects, ToDoubleFunction<T> number, Comparator<T> order) {
    long indexMask = -1L >>> Long.numberOfLeadingZeros(objects.size() | 1);
    long[] keys = new long[objects.size()];
    for (int i = 0; i < keys.length; i++) {
      long bits = Double.doubleToRawLongBits(number.applyAsDouble(objects.get(i)) + 0.0);
      keys[i] = (bits < 0 ? bits ^ Long.MAX_VALUE : bits) & ~indexMask | i;
    }
    Arrays.sort(keys);
    List<T> sorted = new ArrayList<>(keys.length);
    for (int from = 0, i = 0; i < keys.length; i++) {
      sorted.add(objects.get((int) (keys[i] & indexMask)));
      if (i + 1 == keys.length || ((keys[i] ^ keys[i + 1]) & ~indexMask) != 0) {
        if (from < i) {
          sorted.subList(from, i + 1).sort(order);
        }
        from = i + 1;
      }
    }
    return sorted;
  }
}
