package io.miniredis.server.engine.keyspace;

import io.miniredis.protocol.ArrayPool;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.Recycler;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Recycles the arrays of strings that are too long for an arena, and of hash records, list nodes
 * and stream blocks of 4 to 64 KiB. Otherwise the garbage collector would copy each of them once,
 * and mark the heap to free it, which costs more than the rest of the command. All shards and types
 * share one pool, so a mistake would show one key's bytes in another.
 *
 * <p><b>The rule of ownership:</b> an array belongs to one stored value, and may be read only under
 * that value's shard lock. The value <i>retires</i> it, and the pool gets it when the shard is
 * unlocked, that is, after the command, transaction or script. Whoever needs bytes for longer must
 * copy them, as undo records, search indexes, scripts and the change log do. There are three other
 * kinds of readers, and their arrays are left to the collector:
 *
 * <ul>
 *   <li>A snapshot, which also serves digests, rewrites and replicas. Nothing is retired while one
 *       runs.
 *   <li>A reply, which borrows from {@link Slice#LARGE} bytes on. No recycled element is that long,
 *       and a borrowed string is in {@link BorrowedArrays}.
 *   <li>A copy of a list or stream. Neither retires an array with a copy-on-write mark.
 * </ul>
 *
 * <p>A replayed write gets the shortest array that the original write could have got. So the data
 * of a full server fits again after a restart, whatever the pool holds at that time.
 *
 * <p>With assertions on, a released array is overwritten, so that tests notice a later read.
 *
 * <p>Retired and pooled arrays are limited in number and held weakly, so they are ordinary garbage
 * to the memory account.
 */
final class ValuePool {
  private static final int MAX_RETIRED = 512; // in a shard
  private static final byte POISON = (byte) 0xdb;

  private final ArrayPool arrays = new ArrayPool(Recycler.MIN_LENGTH); // guarded by this
  private final BorrowedArrays borrowed;

  ValuePool(BorrowedArrays borrowed) {
    this.borrowed = borrowed;
  }

  private byte[] take(int length, KeyspaceListener listener) {
    if (!arrays.isPooled(length)) {
      return new byte[length];
    }
    int shortest = sizeClass(length);
    int longest = listener.isReplaying() ? shortest : longestFor(length);
    byte[] recycled;
    synchronized (this) {
      recycled = arrays.poll(shortest, longest - shortest);
    }
    return recycled == null ? new byte[shortest] : recycled;
  }

  private static int longestFor(int length) {
    return length <= Slice.LARGE
        ? Math.min(length + length / 8, Slice.LARGE)
        : length + HeapSize.toleratedSurplus(length);
  }

  /** Rounds up to one of 32 classes per power of two, so that the array fits more later values. */
  private static int sizeClass(int length) {
    int step = Integer.highestOneBit(length) / 32;
    return length > Slice.LARGE ? length : (length + step - 1) & -step;
  }

  private void release(byte[] array) {
    assert overwrite(array);
    synchronized (this) {
      arrays.release(array);
    }
  }

  private static boolean overwrite(byte[] array) {
    Arrays.fill(array, POISON);
    return true;
  }

  /** The recycler of one shard's values. The shard must be locked. */
  final class OfShard implements Recycler {
    private final Shard shard;
    private final List<WeakReference<byte[]>> retired = new ArrayList<>();

    OfShard(Shard shard) {
      this.shard = shard;
    }

    @Override
    public byte[] take(int length) {
      return ValuePool.this.take(length, shard.listener);
    }

    @Override
    public void retire(byte[] array) {
      if (shard.snapshot != null || retired.size() == MAX_RETIRED) {
        return;
      }
      try {
        retired.add(new WeakReference<>(array));
      } catch (OutOfMemoryError e) {
        // The key has changed, so its command must complete. The array is ordinary garbage.
      }
    }

    boolean hasRetired() {
      return !retired.isEmpty();
    }

    /** Passes the retired arrays to the pool. No command may be running in the shard. */
    void releaseRetired() {
      try {
        for (int i = 0; i < retired.size(); i++) {
          byte[] array = retired.get(i).get();
          if (array != null && !borrowed.contains(array)) {
            release(array);
          }
        }
      } catch (OutOfMemoryError e) {
        // The remaining arrays are ordinary garbage.
      } finally {
        retired.clear();
      }
    }
  }
}
