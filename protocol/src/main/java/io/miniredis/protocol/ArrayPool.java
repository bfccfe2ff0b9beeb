package io.miniredis.protocol;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recycles the arrays of large commands, replies and values. Allocating and collecting them would
 * cost more than the commands themselves.
 *
 * <p>The pool has only weak references, so its arrays need no room in a memory budget: the garbage
 * collector takes them like any other garbage. Not thread-safe.
 */
public final class ArrayPool {
  static final int MIN_LENGTH = 16 * 1024;
  static final int MAX_LENGTH = 8 << 20;

  /** The most arrays that a pool holds. Keys expire in bursts. */
  public static final int MAX_ARRAYS = 4096;

  private static final class Entry extends WeakReference<byte[]> {
    final int length; // reading the referent would keep it alive during a marking cycle

    Entry(byte[] array) {
      super(array);
      length = array.length;
    }
  }

  private final List<Entry> free = new ArrayList<>(); // by length, then the latest first
  private final int minLength;

  /** Creates an empty pool for arrays of more than 16 KiB. */
  public ArrayPool() {
    this(MIN_LENGTH + 1);
  }

  /** Creates an empty pool for arrays of at least this length. */
  public ArrayPool(int minLength) {
    this.minLength = minLength;
  }

  /** Returns an array of this length, or up to a quarter longer. Its content is undefined. */
  public byte[] acquire(int length) {
    return acquire(length, length / 4);
  }

  /**
   * Returns a pooled or new array of {@code length} to {@code length + maxSurplus} bytes. Its
   * content is undefined.
   */
  public byte[] acquire(int length, int maxSurplus) {
    byte[] array = poll(length, maxSurplus);
    return array == null ? new byte[length] : array;
  }

  /**
   * Removes and returns the shortest pooled array of {@code length} to {@code length + maxSurplus}
   * bytes; null if there is none.
   */
  public byte @Nullable [] poll(int length, int maxSurplus) {
    int i = isPooled(length) ? firstAtLeast(length) : free.size();
    while (i < free.size() && free.get(i).length - length <= maxSurplus) {
      byte[] array = free.remove(i).get();
      if (array != null) {
        return array;
      }
    }
    return null;
  }

  /** Returns an array to the pool. It must not be read or written afterwards. */
  public void release(byte[] array) {
    if (isPooled(array.length)) {
      if (free.size() == MAX_ARRAYS) {
        free.clear(); // or lengths that nobody asks for would fill the pool for good
      }
      free.add(firstAtLeast(array.length), new Entry(array));
    }
  }

  /**
   * Returns the index of the first pooled array of at least {@code length} bytes, by binary search.
   */
  private int firstAtLeast(int length) {
    int low = 0;
    int high = free.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (free.get(middle).length < length) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Whether the pool keeps arrays of this length. Any thread may call this. */
  public boolean isPooled(int length) {
    return length >= minLength && length <= MAX_LENGTH;
  }
}
