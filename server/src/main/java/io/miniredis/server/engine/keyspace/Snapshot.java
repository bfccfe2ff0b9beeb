package io.miniredis.server.engine.keyspace;

import io.miniredis.server.engine.keyspace.SnapshotShard.Pending;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of all data, read step by step while commands keep changing it: copy-on-write, without
 * a fork. A background thread iterates over the keys, in steps that lock one shard for a moment
 * each. A command that is about to change a key saves it first, unless the iteration has passed it.
 * So the extra memory is that of the keys changed meanwhile, until they are written: {@link
 * SnapshotMemory} counts it.
 *
 * @param <I> the buffer that collects the data
 */
public final class Snapshot<I extends Snapshot.Images> implements AutoCloseable {
  /**
   * A buffer that collects keys and values for the snapshot to write. It is called by one thread at
   * a time with a shard locked, so it must not block.
   */
  public interface Images {
    void add(SavedKey key);

    /** Its approximate size in bytes. */
    long size();

    /** Whether a key is too large to be {@linkplain #add added} in one step. */
    default boolean isLarge(SavedKey key) {
      return false;
    }

    /** Begins to save a large key step by step. */
    default Large begin(SavedKey key, KeptValue kept) {
      throw new UnsupportedOperationException("no key is large");
    }

    /** Frees the buffer, which is not used again. */
    default void close() {}
  }

  /**
   * A large value as it was when saving began. Unless it is {@link Incremental}, it is shared with
   * the keyspace (copy-on-write), and the sink writes it as a whole, without a lock.
   */
  public interface Large {}

  /**
   * A large value that is read step by step while commands continue changing it. The methods are
   * called under the lock that guards its changes.
   */
  public interface Incremental extends Large {
    /**
     * Reads more of the value, until about {@code bytes} bytes are buffered. Returns true once the
     * whole value has been read.
     */
    boolean advance(long bytes);

    /**
     * Whether the value has a part on disk, which {@link #advance} reads last and without a lock.
     */
    default boolean hasTail() {
      return false;
    }

    /** Reads more of the part in memory, and returns whether only the tail is left. */
    default boolean advanceToTail() {
      return true;
    }

    /** Takes the data read so far. */
    Images take();

    /**
     * Whether the value has moved to another key, possibly in another shard, since the snapshot
     * began to read it.
     */
    boolean hasMoved();
  }

  /** Writes the collected data, with no lock held. */
  public interface Sink<I> {
    /** Writes the buffered keys and values of a database, and clears the buffer for reuse. */
    void write(int database, I images) throws IOException;

    /** Writes a large value that is not {@link Incremental}. */
    default void write(int database, Large shared) throws IOException {
      throw new UnsupportedOperationException("a large value of a kind that was not asked for");
    }
  }

  /** A value of which only the part on disk is left to read. */
  private record Tail(SnapshotShard part, Incremental value, KeptValue kept) {}

  private static final int STEP_BYTES = 16 * 1024;
  private static final int STEP_KEYS = 512;
  private static final long CROWDED = 2 * STEP_BYTES;

  private final Shards shards;
  private final Supplier<I> images;
  private final SnapshotMemory memory;
  private final Runnable whenClosed;
  private final List<SnapshotShard> parts = new ArrayList<>();
  private final List<Tail> tails = new ArrayList<>();
  private final long[] keys;
  private final long[] expiring;
  private @Nullable Images spare; // written and empty
  private boolean closed;
  private long nextYieldNanos = System.nanoTime();

  /**
   * Begins a snapshot of the current data. The caller must hold all shard locks.
   *
   * @param access decodes the keys' LRU or LFU bits
   * @param whenClosed runs when the snapshot is closed, with all shards locked
   */
  public Snapshot(
      Shards shards,
      LruLfuClock access,
      Supplier<I> images,
      SnapshotMemory memory,
      Runnable whenClosed) {
    this.shards = shards;
    this.memory = memory;
    this.images = images;
    this.whenClosed = whenClosed;
    keys = new long[shards.at(0).databases()];
    expiring = new long[keys.length];
    for (int i = 0; i < shards.count(); i++) {
      Shard shard = shards.at(i);
      for (int database = 0; database < shard.used(); database++) {
        DatabaseShard k = shard.databaseIfAny(database);
        if (k != null) {
          SnapshotShard part =
              new SnapshotShard(shard, 1L << i, database, k, access, images, memory);
          parts.add(part);
          keys[database] += k.size();
          expiring[database] += k.expiring();
        }
      }
    }
    parts.forEach(SnapshotShard::begin); // when nothing can fail any more
    for (Shard shard : shards.array()) { // also those without keys: RENAME moves values there
      shard.snapshot = memory;
    }
  }

  /** Returns the tracker of the memory that this snapshot retains. */
  public SnapshotMemory memory() {
    return memory;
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

  /** Cancels {@link #write}, which then throws, and frees the copies. Any thread may call this. */
  public void cancel() {
    memory.stop();
  }

  /** Whether the snapshot was cancelled or aborted. */
  public boolean isCancelled() {
    return memory.isStopped();
  }

  /**
   * Writes all keys to the sink, database by database, interleaved with the keys that commands
   * copied before changing them.
   *
   * @throws IOException from the sink, or because the snapshot was cancelled
   * @throws SnapshotAbortedException if its copies did not fit in the heap
   */
  public void write(Sink<I> sink) throws IOException {
    try {
      writeParts(sink);
    } catch (IOException | RuntimeException e) {
      memory.checkRunning(); // after a stop, shared values change while they are read
      throw e;
    }
    memory.checkRunning();
  }

  private void writeParts(Sink<I> sink) throws IOException {
    I walked = images.get();
    StagedImages staged = new StagedImages(walked, 2 * STEP_BYTES);
    parts.sort(Comparator.comparingInt(SnapshotShard::database)); // while no thread waits
    relieve(sink);
    for (SnapshotShard part : parts) {
      boolean complete = false;
      while (!complete) {
        memory.checkRunning();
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
        if (early != null) {
          early.close();
        }
        relieve(sink);
        if (!part.shard().isMine()) {
          yieldCore();
        }
      }
      part.releaseFlushed();
    }
    for (Tail tail : tails) { // last, or the keys that change meanwhile would pile up behind them
      writeTail(sink, tail);
    }
  }

  private void writeTail(Sink<I> sink, Tail tail) throws IOException {
    for (boolean complete = false; !complete; ) {
      memory.checkRunning();
      complete = tail.value.advance(4L * STEP_BYTES);
      write(sink, tail.part, tail.value.take());
      tail.kept.recount();
    }
    tail.kept.end();
  }

  private void advanceToTail(SnapshotShard part, Incremental value) throws IOException {
    for (boolean complete = false; !complete; ) {
      memory.checkRunning();
      part.shard().yieldLock();
      long locked = lock(part, value);
      try {
        complete = value.advanceToTail();
      } finally {
        shards.unlock(locked);
      }
    }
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

  /**
   * Writes out the keys that commands have copied before changing them, and pending large values,
   * to free their memory.
   */
  private void relieve(Sink<I> sink) throws IOException {
    for (int i = 0; i < parts.size(); i++) {
      SnapshotShard part = parts.get(i);
      if (part.earlyBytes() > CROWDED || part.hasLarge()) {
        Images early;
        part.shard().lock();
        try {
          early = part.takeEarly(spare);
        } finally {
          part.shard().unlock();
        }
        write(sink, part, early);
        spare = early;
        for (Pending next = next(part); next != null; next = next(part)) {
          if (next.large() instanceof Incremental value && value.hasTail()) {
            advanceToTail(part, value);
            next.kept().detached();
            tails.add(new Tail(part, value, next.kept()));
            continue;
          }
          memory.writing(next.kept());
          try {
            write(sink, part, next.large(), next.kept());
          } finally {
            memory.writing(null);
            next.kept().end();
          }
        }
      }
    }
  }

  private @Nullable Pending next(SnapshotShard part) {
    part.shard().lock();
    try {
      return part.nextLarge();
    } finally {
      part.shard().unlock();
    }
  }

  private void write(Sink<I> sink, SnapshotShard part, Large large, KeptValue kept)
      throws IOException {
    if (!(large instanceof Incremental value)) {
      memory.checkRunning();
      sink.write(part.database(), large);
      return;
    }
    for (boolean complete = false; !complete; ) {
      memory.checkRunning();
      Images some;
      long pause;
      part.shard().yieldLock();
      long locked = lock(part, value);
      try {
        long begin = System.nanoTime();
        complete = value.advance(STEP_BYTES);
        pause = part.shard().isContended() ? System.nanoTime() - begin : 0;
        some = value.take();
      } finally {
        shards.unlock(locked);
      }
      write(sink, part, some);
      kept.recount();
      if (!part.shard().isMine()) { // a caller that keeps the lock would only delay the others
        LockSupport.parkNanos(pause); // the clients of this value get half of the time
      }
    }
  }

  /**
   * Locks the shard of a large value that is being saved, or all shards if its key was renamed
   * meanwhile. Returns the locked shards as a bit mask.
   */
  private long lock(SnapshotShard part, Incremental value) {
    long own = part.shardSet();
    shards.lock(own);
    if (!value.hasMoved()) {
      return own;
    }
    shards.unlock(own);
    shards.lock(shards.all());
    return shards.all();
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
    memory.stop();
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
    }
    shards.lock(shards.all());
    try {
      for (Shard shard : shards.array()) {
        shard.snapshot = null;
      }
      whenClosed.run();
    } finally {
      shards.unlock(shards.all());
    }
  }
}
