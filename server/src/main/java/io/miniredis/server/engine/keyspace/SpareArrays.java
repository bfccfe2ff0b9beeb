package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.HeapSize;
import java.lang.ref.SoftReference;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;

/**
 * Keeps the largest pooled arrays from the garbage collector for a few seconds. The pools hold them
 * weakly, so each marking cycle of G1 would take them. Their replacements are humongous objects,
 * whose allocation starts the next cycle.
 *
 * <p>The arrays are not in the memory account. They are limited to a part of the free memory, and
 * held softly, so they never cause an {@link OutOfMemoryError}. Nothing is kept unless {@link
 * #tick} is called. Thread-safe; no other lock is taken under its monitor.
 */
public final class SpareArrays {
  static final int MIN_LENGTH = 256 << 10;
  static final int TICKS_KEPT = 30;

  // With the tick of each array's arrival.
  private SoftReference<IdentityHashMap<byte[], Long>> arrays = new SoftReference<>(null);
  private long bytes;
  private long maxBytes;
  private long ticks;

  /** Notes that a pool has got the array. */
  public void add(byte[] array) {
    if (array.length >= MIN_LENGTH) {
      synchronized (this) {
        IdentityHashMap<byte[], Long> kept = kept();
        if (bytes + array.length <= maxBytes && kept.put(array, ticks) == null) {
          bytes += array.length;
        }
      }
    }
  }

  /** Notes that the array has left its pool. */
  public void remove(byte[] array) {
    if (array.length >= MIN_LENGTH) {
      synchronized (this) {
        if (kept().remove(array) != null) {
          bytes -= array.length;
        }
      }
    }
  }

  /**
   * Lets go of the arrays that nobody has taken. To be called ten times a second.
   *
   * @param limit the most bytes to keep from now on
   * @return the heap that the remaining arrays take
   */
  public synchronized long tick(long limit) {
    ticks++;
    maxBytes = limit;
    long heap = 0;
    for (Iterator<Map.Entry<byte[], Long>> all = kept().entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<byte[], Long> entry = all.next();
      if (bytes > maxBytes || ticks - entry.getValue() >= TICKS_KEPT) {
        bytes -= entry.getKey().length;
        all.remove();
      } else {
        heap += HeapSize.ofBytes(entry.getKey().length);
      }
    }
    return heap;
  }

  private IdentityHashMap<byte[], Long> kept() {
    IdentityHashMap<byte[], Long> kept = arrays.get();
    if (kept == null) {
      kept = new IdentityHashMap<>();
      arrays = new SoftReference<>(kept);
      bytes = 0;
    }
    return kept;
  }
}
