package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of all data, read step by step while commands go on changing it: copy-on-write,
 * without a fork. A background thread iterates over the keys, in steps that lock one shard for a
 * moment each. A command that is about to change a key saves it first, unless the iteration has
 * passed it. So the extra memory is that of the keys changed meanwhile, until they are written.
 *
 * @param <I> the buffer that collects the data
 */
public final class Snapshot<I extends Snapshot.Images> implements AutoCloseable {
  /**
   * Collects keys and their values. Called with a shard locked, so it must not block; by one thread
   * at a time.
   */
  public interface Images {
    /**
     * The views are valid during the call only.
     *
     * @param value null if it is a packed string
     * @param text the packed string
     * @param expiry milliseconds since the epoch, or {@link
     *     io.miniredis.server.value.table.PackedRecord#NO_EXPIRY}
     * @param idleSeconds since the last use, or -1 if frequencies are kept account of instead
     * @param frequency 0 to 255, or -1 if recency is kept account of instead
     */
    void add(
        Slice key, @Nullable Value value, Slice text, long expiry, long idleSeconds, int frequency);

    /** Its size in bytes, about. */
    long size();

    /**
     * Begins to save a large value step by step; null if it is small, and to be {@link #add added}.
     * The arguments are those of {@link #add}; the bytes of a large {@code text} do not change
     * until the snapshot is closed.
     */
    default @Nullable Large begin(
        Slice key,
        @Nullable Value value,
        Slice text,
        long expiry,
        long idleSeconds,
        int frequency) {
      return null;
    }
  }

  /**
   * A large value as it was when this was made, which is read step by step while commands go on
   * changing it. The methods are called under the lock that guards its changes.
   */
  public interface Large {
    /** Whether it can be read without a lock: then the sink writes it as a whole. */
    boolean isShared();

    /** Reads on until there are about so many bytes; returns whether it is complete. */
    boolean advance(long bytes);

    /** Takes the data read so far. */
    Images take();

    /** The size of the data read so far, about. */
    long size();

    /** Whether it was moved to another key meanwhile, perhaps in another shard. */
    boolean hasMoved();

    /** Stops reading it. */
    void end();
  }

  /** Writes the collected data, with no lock held. */
  public interface Sink<I> {
    /** Writes the images, and clears them, as they may be used again. */
    void write(int database, I images) throws IOException;

    /** Writes a large value that is {@linkplain Large#isShared shared}. */
    default void write(int database, Large shared) throws IOException {
      throw new UnsupportedOperationException("a large value of a kind that was not asked for");
    }
  }

  private static final int STEP_BYTES = 16 * 1024;
  private static final int STEP_KEYS = 512;
  private static final long CROWDED = 2 * STEP_BYTES;

  private final Shards shards;
  private final Supplier<I> images;
  private final Runnable whenClosed;
  private final List<SnapshotShard> parts = new ArrayList<>();
  private final long[] keys;
  private final long[] expiring;
  private @Nullable Images spare; // written and empty
  private boolean closed;
  private long nextYieldNanos = System.nanoTime();
  private volatile boolean cancelled;
  private volatile long held;
  private volatile long peak;

  /**
   * Begins a snapshot of the current data. The caller has all shards locked.
   *
   * @param access reads the access bits
   */
  public Snapshot(Shards shards, LruLfuClock access, Supplier<I> images, Runnable whenClosed) {
    this.shards = shards;
    this.images = images;
    this.whenClosed = whenClosed;
    keys = new long[shards.at(0).databases()];
    expiring = new long[keys.length];
    for (int i = 0; i < shards.count(); i++) {
      Shard shard = shards.at(i);
      for (int database = 0; database < shard.used(); database++) {
        DatabaseShard k = shard.databaseIfAny(database);
        if (k != null) {
          SnapshotShard part = new SnapshotShard(shard, 1L << i, database, k, access, images);
          parts.add(part);
          keys[database] += k.size();
          expiring[database] += k.expiring();
        }
      }
    }
    parts.forEach(SnapshotShard::begin); // when nothing can fail any more
  }

  /** The number of keys that a database had when the snapshot began. */
  public long keys(int database) {
    return keys[database];
  }

  /** The number of keys with an expiry that a database had when the snapshot began. */
  public long expiring(int database) {
    return expiring[database];
  }

  /** The number of databases. */
  public int databases() {
    return keys.length;
  }

  /** Cancels {@link #write}, which then throws. May be called by any thread. */
  public void cancel() {
    cancelled = true;
  }

  /** Whether {@link #cancel} was called. */
  public boolean isCancelled() {
    return cancelled;
  }

  /**
   * Writes all keys, database by database, and in between those that were saved early.
   *
   * @throws IOException from the sink, or because the snapshot was cancelled
   */
  public void write(Sink<I> sink) throws IOException {
    I walked = images.get();
    StagedImages staged = new StagedImages(walked, 2 * STEP_BYTES);
    parts.sort(Comparator.comparingInt(SnapshotShard::database)); // while no thread waits
    for (SnapshotShard part : parts) {
      boolean complete = false;
      while (!complete) {
        checkNotCancelled();
        Images early;
        part.shard().yieldLock();
        part.shard().lock();
        try {
          part.advance(staged, STEP_BYTES, STEP_KEYS);
          complete = part.isComplete();
          early = complete ? part.takeEarly(null) : null;
        } finally {
          part.shard().unlock();
        }
        staged.flush();
        sink.write(part.database(), walked);
        write(sink, part, early);
        relieve(sink);
        if (!part.shard().isMine()) {
          yieldCore();
        }
      }
    }
    checkNotCancelled();
  }

  /**
   * Lets an event loop that waits for this core run now, while no shard is locked. On a machine
   * that is always busy, the snapshot still gets a third of the time.
   */
  private void yieldCore() {
    long begin = System.nanoTime();
    if (begin - nextYieldNanos >= 0) {
      Thread.yield();
      long end = System.nanoTime();
      nextYieldNanos = end + (end - begin) / 2;
    }
  }

  private void checkNotCancelled() throws IOException {
    if (cancelled) {
      throw new IOException("the snapshot was cancelled");
    }
  }

  /** Writes the keys that were saved early, before they take much memory, and large values. */
  private void relieve(Sink<I> sink) throws IOException {
    long all = 0;
    for (int i = 0; i < parts.size(); i++) {
      SnapshotShard part = parts.get(i);
      long bytes = part.earlyBytes();
      all += bytes;
      if (bytes > CROWDED || part.hasLarge()) {
        Images early;
        Large large;
        part.shard().lock();
        try {
          early = part.takeEarly(spare);
          large = part.nextLarge();
        } finally {
          part.shard().unlock();
        }
        write(sink, part, early);
        spare = early;
        while (large != null) {
          write(sink, part, large);
          large = next(part);
        }
      }
    }
    held = all;
    peak = Math.max(peak, all);
  }

  private @Nullable Large next(SnapshotShard part) {
    part.shard().lock();
    try {
      return part.nextLarge();
    } finally {
      part.shard().unlock();
    }
  }

  private void write(Sink<I> sink, SnapshotShard part, Large large) throws IOException {
    boolean complete = false;
    try {
      if (large.isShared()) {
        sink.write(part.database(), large);
        return;
      }
      while (!complete) {
        checkNotCancelled();
        Images some;
        long pause;
        part.shard().yieldLock();
        long locked = lock(part, large);
        try {
          long begin = System.nanoTime();
          complete = large.advance(STEP_BYTES);
          pause = part.shard().isContended() ? System.nanoTime() - begin : 0;
          held = large.size();
          peak = Math.max(peak, held);
          some = large.take();
        } finally {
          shards.unlock(locked);
        }
        write(sink, part, some);
        if (!part.shard().isMine()) { // a caller that keeps the lock would only delay the others
          LockSupport.parkNanos(pause); // the clients of this value get half of the time
        }
      }
    } finally {
      if (!complete) {
        end(part, large);
      }
    }
  }

  private void end(SnapshotShard part, Large large) {
    long locked = lock(part, large);
    try {
      large.end();
    } finally {
      shards.unlock(locked);
    }
  }

  /** Locks the shard in which a large value can change, or all if it may have moved. */
  private long lock(SnapshotShard part, Large large) {
    long own = part.shardSet();
    shards.lock(own);
    if (!large.hasMoved()) {
      return own;
    }
    shards.unlock(own);
    shards.lock(shards.all());
    return shards.all();
  }

  /** Bytes of keys that were saved early and are not written yet. */
  public long heldBytes() {
    return held;
  }

  /** The maximum of {@link #heldBytes} until now. */
  public long peakBytes() {
    return peak;
  }

  @SuppressWarnings("unchecked") // every one comes from the supplier
  private void write(Sink<I> sink, SnapshotShard part, @Nullable Images early) throws IOException {
    if (early != null) {
      sink.write(part.database(), (I) early);
    }
  }

  /** Ends the snapshot: commands no longer save keys for it. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    for (SnapshotShard part : parts) {
      for (boolean ended = false; !ended; ) {
        part.shard().yieldLock();
        part.shard().lock();
        try {
          ended = part.skip(STEP_KEYS);
        } finally {
          part.shard().unlock();
        }
      }
      for (Large large = next(part); large != null; large = next(part)) {
        end(part, large);
      }
    }
    whenClosed.run();
  }
}
