package io.miniredis.server.value.module;

import io.miniredis.server.value.bytes.ByteSource;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.bytes.Xxh3;
import java.util.ArrayList;
import java.util.List;

/**
 * Sums the hashes of records. The fields of a record count in their order, the records in any. The
 * result is the same in every process. Not thread-safe.
 */
public final class Hasher implements ModuleOutput {
  private static final int BLOCK_BYTES = 1024;

  /** A long string whose hash is still to be added. */
  private record Deferred(long state, Slice bytes) {}

  private final boolean defers;
  private final List<Deferred> deferred = new ArrayList<>();
  private final Slice view = new Slice();
  private byte[] block = {};
  private int filled;
  private long state;
  private long sum;
  private long work;
  private volatile long deferredBytes;

  /**
   * @param defers whether long strings are immutable, so that {@link #takeSum} can hash them later,
   *     without a lock
   */
  public Hasher(boolean defers) {
    this.defers = defers;
  }

  /** A bijection in each argument, with the finalizer of SplitMix64. */
  public static long mix(long state, long word) {
    long z = (state ^ word) + 0x9e37_79b9_7f4a_7c15L;
    z = (z ^ z >>> 30) * 0xbf58_476d_1ce4_e5b9L;
    z = (z ^ z >>> 27) * 0x94d0_49bb_1331_11ebL;
    return z ^ z >>> 31;
  }

  /** Begins a record that belongs to another one, whose {@link #end} has returned the seed. */
  public Hasher begin(long seed) {
    state = seed;
    return this;
  }

  public Hasher add(long number) {
    state = mix(state, number);
    work += Long.BYTES;
    return this;
  }

  /** A long string is a summand of its own, which is the same whenever it is hashed. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time writes; others only read
  public Hasher add(Slice bytes) {
    if (bytes.length() < Slice.LARGE) {
      work += bytes.length();
      return add(Xxh3.hash(bytes));
    }
    add(bytes.length());
    work += bytes.length();
    if (defers) {
      Slice kept = new Slice().wrap(bytes.array(), bytes.offset(), bytes.length());
      deferred.add(new Deferred(state, kept));
      deferredBytes += bytes.length();
    } else {
      sum += mix(state, Xxh3.hash(bytes));
    }
    return this;
  }

  /** Ends a record, and returns its hash. */
  public long end() {
    sum += state;
    return state;
  }

  /** The bytes that were added since {@link #takeSum}, about. */
  public long work() {
    return work;
  }

  /** The bytes of long strings that this object refers to. Any thread may ask. */
  public long deferredBytes() {
    return deferredBytes;
  }

  /** Moves the result so far to a hasher that has none. An open record stays open. */
  public void transferTo(Hasher other) {
    other.sum = sum;
    other.deferred.addAll(deferred);
    other.deferredBytes = deferredBytes;
    clear();
  }

  /** Returns the sum of the records since the last call. */
  public long takeSum() {
    long all = sum;
    for (int i = 0; i < deferred.size(); i++) {
      all += mix(deferred.get(i).state, Xxh3.hash(deferred.get(i).bytes));
    }
    clear();
    return all;
  }

  private void clear() {
    sum = 0;
    work = 0;
    deferred.clear();
    deferredBytes = 0;
  }

  // ---- the fields of a module value

  /** Empty, since the record has the key already. */
  @Override
  public Slice key() {
    return new Slice();
  }

  @Override
  public void writeUnsigned(long number) {
    add(number);
  }

  @Override
  public void writeDouble(double number) {
    add(Double.doubleToLongBits(number));
  }

  @Override
  public void writeString(Slice bytes) {
    add(bytes);
  }

  /** Hashes blocks of one size, since the size of the source's pieces depends on its encoding. */
  @Override
  public void writeString(ByteSource bytes) {
    if (block.length == 0) {
      block = new byte[BLOCK_BYTES];
    }
    bytes.writeTo(this::fill);
    endBlock();
  }

  private void fill(byte[] bytes, int offset, int length) {
    for (int done = 0; done < length; ) {
      int n = Math.min(length - done, BLOCK_BYTES - filled);
      System.arraycopy(bytes, offset + done, block, filled, n);
      done += n;
      filled += n;
      if (filled == BLOCK_BYTES) {
        endBlock();
      }
    }
  }

  private void endBlock() {
    add(view.wrap(block, 0, filled));
    filled = 0;
  }
}
