package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The keys of all databases whose hashes belong to one shard, under one lock. */
public final class Shard {
  private static final int TRIES = 200;
  private static final int BUSY_CHECK_MILLIS = 2;
  private static final int STATISTICS_MILLIS = 100;
  private static final int MAX_TURNS = 100;
  private static final long TURN_NANOS = 20_000;

  private final ReentrantLock lock = new ReentrantLock();

  /** The timer that fires when a value in this shard has work due, such as a delayed job. */
  public final ShardTimer alarm;

  /** Changes since the server began, for INFO and save points. */
  public long changes;

  private final @Nullable DatabaseShard[] databases;
  private volatile List<PinnedValue.Metrics> pinnedMetrics = List.of();
  private int used; // databases from this number on were never used
  private long counted;
  private long countedObjects;
  long largeValueChanges;
  long lastMillis; // the time of the last command
  final KeyspaceListener listener;
  final ValueLimits limits;
  final ValuePool.OfShard recycler;
  final long manyObjectBytes; // of a database, beyond which it flattens values
  @Nullable SnapshotMemory snapshot; // while one is taken
  private long written; // bytes of arguments since the last check of the snapshot's room
  boolean mustFlatten; // a Flattener has work for the next unlock
  private final int shards;
  private int links; // values that are linked to other keys
  long linkedShards;

  /** Whether any client is blocked on or watching a key in this shard. */
  public boolean observed;

  /**
   * Creates an empty shard.
   *
   * @param shards the total number of shards in the server
   */
  Shard(
      int databases,
      int shards,
      KeyspaceListener listener,
      ValueLimits limits,
      long manyObjectBytes,
      ValuePool pool,
      ShardTimer shardTimer) {
    this.recycler = pool.new OfShard(this);
    this.limits = limits;
    this.manyObjectBytes = manyObjectBytes;
    this.alarm = shardTimer;
    this.databases = new DatabaseShard[databases];
    this.shards = shards;
    this.listener = listener;
  }

  void lock() {
    lock.lock();
  }

  /** Tries to lock the shard, spinning briefly. Returns whether it acquired the lock. */
  public boolean tryLock() {
    for (int i = 0; i < TRIES; i++) {
      if (lock.tryLock()) {
        return true;
      }
      Thread.onSpinWait();
    }
    return false;
  }

  /**
   * Locks the shard and returns true, or returns false if a script has exceeded {@code
   * busy-reply-threshold}. It fails on the script's own thread too, since no other work may run
   * between the script's commands.
   */
  public boolean lockUnless(BusyScript busy) {
    if (busy.on) {
      return false;
    }
    while (!tryLock()) {
      try {
        if (lock.tryLock(BUSY_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
          return true;
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        lock.lock();
        return true;
      }
      if (busy.on) {
        return false;
      }
    }
    return true;
  }

  /** Whether a thread waits for the lock. */
  boolean isContended() {
    return lock.hasQueuedThreads();
  }

  /**
   * Waits briefly so that queued threads get the lock first. For a thread that locks in a loop: the
   * lock is unfair, and would starve them.
   */
  public void yieldLock() {
    for (int i = 0; i < MAX_TURNS && isContended() && !isMine(); i++) {
      LockSupport.parkNanos(TURN_NANOS);
    }
  }

  /**
   * Unlocks the shard. This may first convert small collections to inline storage, and recycle the
   * arrays of removed elements, so the caller must not keep references to values or their bytes.
   */
  public void unlock() {
    try {
      if (mustFlatten && lock.getHoldCount() == 1) {
        flatten();
      }
      if (recycler.hasRetired() && snapshot == null && lock.getHoldCount() == 1) {
        recycler.releaseRetired();
      }
    } finally {
      lock.unlock();
    }
  }

  private void flatten() {
    mustFlatten = false;
    long before = heapBytes();
    for (int i = 0; i < used; i++) {
      DatabaseShard k = databases[i];
      if (k != null) {
        k.flattener.flattenOldest();
      }
    }
    counted += heapBytes() - before;
    countedObjects = objectBytes();
  }

  /** Whether the current thread has locked the shard. */
  boolean isMine() {
    return lock.isHeldByCurrentThread();
  }

  boolean isLocked() {
    return lock.isLocked();
  }

  /**
   * Refreshes the cached {@link #pinnedMetrics}. Returns false if the shard's lock was not
   * available.
   *
   * @param mayWait whether to wait briefly for the lock
   */
  boolean readPinnedMetrics(long now, boolean mayWait) {
    if (!tryLock() && !(mayWait && tryLockFor(STATISTICS_MILLIS))) {
      return false;
    }
    try {
      List<PinnedValue.Metrics> all = new ArrayList<>();
      for (int i = 0; i < used; i++) {
        DatabaseShard k = databases[i];
        if (k != null) {
          k.readPinnedMetrics(now, all);
        }
      }
      pinnedMetrics = all;
      return true;
    } finally {
      unlock();
    }
  }

  /** Visits the pinned values, and counts changes of their size. The shard must be locked. */
  public void changePinned(Consumer<PinnedValue> change) {
    for (int i = 0; i < used; i++) {
      DatabaseShard k = databases[i];
      if (k != null) {
        k.changePinned(change);
      }
    }
    recount();
  }

  private boolean tryLockFor(int millis) {
    try {
      return lock.tryLock(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Returns the cached metrics of the values that are never evicted, such as queues. Needs no lock.
   */
  List<PinnedValue.Metrics> pinnedMetrics() {
    return pinnedMetrics;
  }

  /** The index of this hash's shard. */
  static int index(long hash, int mask) {
    return (int) (hash >>> 32) & mask;
  }

  public DatabaseShard database(int number) {
    DatabaseShard k = databases[number];
    if (k == null) {
      k = new DatabaseShard(number, this);
      databases[number] = k;
      used = Math.max(used, number + 1);
    }
    return k;
  }

  /** One more than the highest database number that has ever held a key. */
  public int used() {
    return used;
  }

  /** The number of databases. */
  int databases() {
    return databases.length;
  }

  /** The database, or null if nothing was ever stored in it. */
  public @Nullable DatabaseShard databaseIfAny(int number) {
    return databases[number];
  }

  /**
   * Records that a value in this shard refers to the key with this hash, as a queue does to its
   * dead-letter queue. Commands that follow such links lock that key's shard too.
   */
  void link(long hash) {
    links++;
    linkedShards |=
        hash == Value.SEVERAL_LINKS ? -1L >>> (Long.SIZE - shards) : 1L << index(hash, shards - 1);
  }

  /** Records that this many values no longer refer to other keys. */
  void unlink(int values) {
    links -= values;
    linkedShards = links == 0 ? 0 : linkedShards;
  }

  /** The bit mask of the shards with keys that this shard's values link to. It may include more. */
  public long linkedShards() {
    return linkedShards;
  }

  /** Bytes of heap that keys and values take, in all databases. */
  public long heapBytes() {
    long bytes = 0;
    for (int i = 0; i < used; i++) {
      DatabaseShard k = databases[i];
      bytes += k == null ? 0 : k.heapBytes();
    }
    return bytes;
  }

  /**
   * Refreshes {@link #counted}, the cached heap size of this shard, and returns by how much it has
   * changed.
   */
  public long recount() {
    long before = counted;
    counted = heapBytes();
    countedObjects = objectBytes();
    return counted - before;
  }

  private long objectBytes() {
    long bytes = 0;
    for (int i = 0; i < used; i++) {
      DatabaseShard k = databases[i];
      bytes += k == null ? 0 : k.objectBytes();
    }
    return bytes;
  }

  /** The part of {@link #counted} that the garbage collector must mark and copy. */
  public long countedObjects() {
    return countedObjects;
  }

  /** An estimate of the bytes that eviction can free; may be called without the lock. */
  public long evictableBytes(boolean expiringOnly) {
    long bytes = 0;
    for (int i = 0; i < used; i++) {
      DatabaseShard k = databases[i];
      bytes += k == null ? 0 : k.evictableBytes(expiringOnly);
    }
    return bytes;
  }

  /** The bytes of waiting jobs. Without the lock, it may be a moment old. */
  public long backlogBytes(boolean ofShortQueues) {
    long bytes = 0;
    for (int i = 0; i < used; i++) {
      DatabaseShard k = databases[i];
      bytes += k == null ? 0 : k.backlogBytes(ofShortQueues);
    }
    return bytes;
  }

  /** The bytes of the idempotency tokens of queues. Without the lock, it may be a moment old. */
  public long tokenBytes() {
    long bytes = 0;
    for (int i = 0; i < used; i++) {
      DatabaseShard k = databases[i];
      bytes += k == null ? 0 : k.tokenBytes();
    }
    return bytes;
  }

  /** Returns the shard's heap size in bytes as of the last {@link #recount}. Needs no lock. */
  public long counted() {
    return counted;
  }

  /**
   * Returns the number of writes so far that may have removed a large element, to which an unsent
   * reply could still refer. Needs no lock.
   */
  public long largeValueChanges() {
    return largeValueChanges;
  }

  /**
   * Subtracts bytes from the shard's cached heap size, when a snapshot takes them over. Otherwise
   * they would count twice.
   */
  void uncount(long bytes) {
    counted -= bytes;
  }

  /**
   * Counts the argument bytes of a write during a snapshot. After every {@link SnapshotMemory#STEP}
   * bytes it rechecks the snapshot's memory limit, because new data leaves less heap for
   * copy-on-write.
   */
  void wrote(SnapshotMemory running, long bytes) {
    written += bytes;
    if (written >= SnapshotMemory.STEP) {
      written = 0;
      running.limit().changed(running);
    }
  }

  /** Empties a database that is in use. */
  void clear(int number) {
    largeValueChanges++;
    DatabaseShard k = database(number);
    if (k.isBeingSaved()) {
      databases[number] = new DatabaseShard(number, this);
      if (snapshot != null) {
        snapshot.flushed(k);
      }
      k.abandon(); // it is left to the snapshot
      return;
    }
    if (snapshot != null) {
      snapshot.beforeClear(k);
    }
    k.clear();
  }

  void swap(int a, int b) {
    DatabaseShard x = database(a);
    DatabaseShard y = database(b);
    x.renumber(b);
    y.renumber(a);
    databases[a] = y;
    databases[b] = x;
  }
}
