package io.miniredis.protocol;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recycles the arrays that large commands and replies need for a moment. Allocating and collecting
 * them would cost more than the commands themselves.
 *
 * <p>The pool has only weak references, so its arrays need no room in a memory budget: the garbage
 * collector takes them like any other garbage. Not thread-safe.
 */
public final class ArrayPool {
  static final int MIN_LENGTH = 16 * 1024;

  /** The length of the largest array that is pooled. */
  public static final int MAX_LENGTH = 8 << 20;

  static final int MAX_ARRAYS = 256;

  private static final class Entry extends WeakReference<byte[]> {
    final int length; // reading the referent would keep it alive during a marking cycle

    Entry(byte[] array) {
      super(array);
      length = array.length;
    }
  }

  private final List<Entry> free = new ArrayList<>(); // the most recent one last

  /** Creates an empty pool. */
  public ArrayPool() {}

  /** Returns an array of this length, or up to a quarter longer. Its content is undefined. */
  public byte[] acquire(int length) {
    byte[] array = poll(length, length / 4);
    return array == null ? new byte[length] : array;
  }

  /** Returns a pooled array that is at most {@code maxSurplus} bytes longer, or null. */
  public byte @Nullable [] poll(int length, int maxSurplus) {
    for (int i = isPooled(length) ? free.size() - 1 : -1; i >= 0; i--) {
      int surplus = free.get(i).length - length;
      if (surplus >= 0 && surplus <= maxSurplus) {
        byte[] array = free.remove(i).get();
        if (array != null) {
          return array;
        }
      }
    }
    return null;
  }

  /** Takes an array that nothing reads or writes any more. */
  public void release(byte[] array) {
    if (isPooled(array.length)) {
      if (free.size() == MAX_ARRAYS) {
        free.remove(0);
      }
      free.add(new Entry(array));
    }
  }

  private static boolean isPooled(int length) {
    return length > MIN_LENGTH && length <= MAX_LENGTH;
  }
}
