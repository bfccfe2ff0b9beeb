package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayDeque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One database's keys in one shard, as they were when a snapshot began. The shard is locked for
 * every call: for the steps of the iteration over the keys, and for saving a key early because it
 * is about to change.
 *
 * <p>A mark in each record shows whether the snapshot is done with it: it is saved, or it is newer
 * than the snapshot.
 */
final class SnapshotShard {
  private final Shard shard;
  private final long lock;
  private final int database;
  private final DatabaseShard databaseShard;
  private final LruLfuClock access;
  private final Supplier<? extends Snapshot.Images> supplier;
  private final KeyRecords records;
  private final KeyRecords.Cursor cursor;
  private final Slice key = new Slice();
  private final Slice text = new Slice();
  private Snapshot.@Nullable Images early; // saved before the iteration reached them
  private final ArrayDeque<Snapshot.Large> large = new ArrayDeque<>(); // begun, and not written yet
  private volatile boolean hasLarge;
  private boolean complete;
  private boolean broken;

  SnapshotShard(
      Shard shard,
      long lock,
      int database,
      DatabaseShard databaseShard,
      LruLfuClock access,
      Supplier<? extends Snapshot.Images> supplier) {
    this.shard = shard;
    this.lock = lock;
    this.database = database;
    this.databaseShard = databaseShard;
    this.access = access;
    this.supplier = supplier;
    records = databaseShard.records;
    cursor = records.new Cursor();
  }

  /** Begins the snapshot. From now on keys are saved before they change. */
  void begin() {
    records.unmarkAll();
    databaseShard.follow(this);
  }

  Shard shard() {
    return shard;
  }

  /** The shard as a set of shards. */
  long shardSet() {
    return lock;
  }

  int database() {
    return database;
  }

  /** Whether the iteration is complete. */
  boolean isComplete() {
    return complete;
  }

  /** Bytes of keys that were saved early; may be asked without the lock. */
  long earlyBytes() {
    Snapshot.Images images = early;
    return images == null ? 0 : images.size();
  }

  /**
   * The keys that were saved early since the last call; null if there are none.
   *
   * @param empty collects the next ones, if it is not null
   */
  Snapshot.@Nullable Images takeEarly(Snapshot.@Nullable Images empty) {
    Snapshot.Images taken = early;
    early = empty;
    return taken;
  }

  /** Whether there are large values to write; may be asked without the lock. */
  boolean hasLarge() {
    return hasLarge;
  }

  /** The next large value to write; null if there is none. */
  Snapshot.@Nullable Large nextLarge() {
    Snapshot.Large next = large.poll();
    hasLarge = !large.isEmpty();
    return next;
  }

  /**
   * Continues the iteration until there are about so many bytes, a large value, or no more keys.
   */
  void advance(Snapshot.Images into, long bytes, int keys) {
    if (broken) {
      throw new IllegalStateException("a key could not be copied before its change");
    }
    for (int i = 0; i < keys && !complete && !hasLarge && into.size() < bytes; i++) {
      int address = cursor.next();
      complete = address < 0;
      if (!complete && records.mark(address)) {
        save(address, into);
      }
    }
  }

  /**
   * Takes a step to the end of the snapshot, without saving: the next one needs all keys marked.
   *
   * @return whether it has ended
   */
  boolean skip(int keys) {
    broken = true; // nothing more is copied

    for (int i = 0; i < keys && !complete; i++) {
      int address = cursor.next();
      complete = address < 0;
      if (!complete) {
        records.mark(address);
      }
    }
    if (complete) {
      databaseShard.follow(null);
    }
    return complete;
  }

  /** Saves a key early, unless the snapshot is done with it. */
  void save(int address) {
    if (!records.mark(address) || broken) {
      return;
    }
    broken = true; // stays if there is no memory for the copy
    save(address, early());
    broken = false;
  }

  private Snapshot.Images early() {
    Snapshot.Images images = early;
    if (images == null) {
      images = supplier.get();
      early = images;
    }
    return images;
  }

  private void save(int address, Snapshot.Images into) {
    boolean counts = access.frequencies();
    Value value = records.value(address);
    long expiry = records.expiry(address);
    long idle = counts ? -1 : access.idleSeconds(records.access(address));
    int frequency = counts ? access.frequency(records.access(address)) : -1;
    records.key(address, key);
    records.packedString(address, text);
    Snapshot.Large begun = into.begin(key, value, text, expiry, idle, frequency);
    if (begun == null) {
      into.add(key, value, text, expiry, idle, frequency);
    } else {
      large.add(begun);
      hasLarge = true;
    }
  }
}
