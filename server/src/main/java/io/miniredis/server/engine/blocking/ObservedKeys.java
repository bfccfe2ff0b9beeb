package io.miniredis.server.engine.blocking;

import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.DatabaseKey;
import io.miniredis.server.engine.keyspace.DatabaseShard;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the keys that clients block on or watch, in one table per shard that is guarded by the
 * shard's lock. Also acquires the additional shard locks that a write needs to serve the clients it
 * unblocks.
 */
public final class ObservedKeys {
  private final Shards shards;
  private final BusyScript busy;
  private final ObservedShard[] parts;

  public ObservedKeys(Shards shards, BusyScript busy) {
    this.shards = shards;
    this.busy = busy;
    this.parts = new ObservedShard[shards.count()];
    for (int i = 0; i < parts.length; i++) {
      parts[i] = new ObservedShard(shards.at(i));
    }
  }

  /** The observed keys of this hash's shard. */
  public ObservedShard of(long hash) {
    return parts[shards.index(hash)];
  }

  // ---- locks

  /** Whether serving the blocked clients of locked shards takes the locks of other shards. */
  public boolean needsMoreShards(long locked) {
    return (shardsToServe(locked) & ~locked) != 0;
  }

  private long shardsToServe(long locked) {
    long reach = 0;
    for (long rest = locked; rest != 0; rest &= rest - 1) {
      reach |= parts[Long.numberOfTrailingZeros(rest)].shardsToServe();
    }
    return reach;
  }

  /**
   * Locks the shards in a non-empty bit mask, plus those needed to serve the clients blocked on
   * their keys.
   *
   * @return the bit mask of the locked shards; 0 if it gave up waiting for a slow script
   */
  public long lockToServe(long set) {
    return shards.lockUnless(busy, set) ? extendToWaiters(set) : 0;
  }

  /**
   * Locks the further shards that are needed to serve the clients blocked on keys of the locked
   * shards, such as the destination of a BLMOVE. Those clients are then served before anyone else
   * sees the change.
   *
   * <p>Call it before the command begins: shards are locked in a fixed order, so it may release all
   * locks and take them again.
   *
   * @param locked the caller's shards, one bit for each
   * @return the shards that are locked now; 0 if it gave up waiting for a slow script
   */
  public long extendToWaiters(long locked) {
    long all = locked;
    for (long reach = shardsToServe(all); (reach & ~all) != 0; reach = shardsToServe(all)) {
      shards.unlock(all);
      all |= reach;
      if (!shards.lockUnless(busy, all)) {
        return 0;
      }
    }
    return all;
  }

  // ---- changes

  /** Whether clients are blocked on a key of this hash, whose shard is locked, in any database. */
  public boolean isWaitedFor(long hash) {
    return of(hash).isWaitedFor(hash);
  }

  /** Whether any key with blocked clients has changed, in the shards of this bit mask. */
  public boolean hasReady(long locked) {
    for (long rest = locked; rest != 0; rest &= rest - 1) {
      if (parts[Long.numberOfTrailingZeros(rest)].hasReady()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Drains the changed keys that have blocked clients into {@code into}, for the shards of this bit
   * mask.
   */
  public void takeReady(long locked, List<ObservedKey> into) {
    for (long rest = locked; rest != 0; rest &= rest - 1) {
      parts[Long.numberOfTrailingZeros(rest)].takeReady(into);
    }
  }

  /** Marks the keys of a blocked client, whose shards are locked, as changed. */
  public void makeReady(BlockedClient blockedClient) {
    for (WaitQueue.Node place : blockedClient.places) {
      of(place.key.name.hash()).makeReady(place.key);
    }
  }

  /** Tells a changed key its value, and wakes the clients of the parts that the value reports. */
  public void refresh(ObservedKey key, long now) {
    Value value = valueOf(key.name, now);
    key.valueChanged(value);
    if (value != null && key.hasAwaitedParts(value.type())) {
      value.takeChangedParts(part -> of(key.name.hash()).changedPart(key, part));
    }
  }

  /**
   * The value of a key whose shard is locked; null for a missing key or an inline string. A small
   * collection may be returned as a copy, so do not compare those by identity.
   */
  public @Nullable Value valueOf(DatabaseKey name, long now) {
    DatabaseShard keys = shards.of(name.hash()).database(name.database());
    return keys.records.value(
        keys.locate(name.key(), 0, name.key().length, name.hash(), now, true));
  }

  /**
   * Wakes blocked clients and fails WATCH for every key that exists in the database. Called before
   * a flush and after a load, with all shards locked.
   */
  public void touchExisting(int database, long now) {
    for (ObservedShard part : parts) {
      DatabaseShard keys = part.isEmpty() ? null : part.shard.databaseIfAny(database);
      if (keys != null) {
        part.changeAll(name -> name.database() == database && name.isIn(keys, now));
      }
    }
  }

  /**
   * Wakes blocked clients and fails WATCH for the keys that exist in either database. Called before
   * SWAPDB, with all shards locked.
   */
  public void swapping(int a, int b, long now) {
    for (ObservedShard part : parts) {
      if (!part.isEmpty()) {
        DatabaseShard keysOfA = part.shard.database(a);
        DatabaseShard keysOfB = part.shard.database(b);
        part.changeAll(name ->
            (name.database() == a || name.database() == b)
                && (name.isIn(keysOfA, now) || name.isIn(keysOfB, now)));
      }
    }
  }

  // ---- figures, for commands that lock all shards

  /** Whether no client blocks on any key or watches one. */
  public boolean isEmpty() {
    for (ObservedShard part : parts) {
      if (!part.isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** The number of keys that clients are blocked on. */
  int waitedKeys() {
    int n = 0;
    for (ObservedShard part : parts) {
      n += part.waitedKeys();
    }
    return n;
  }

  /** The number of keys whose deletion wakes a blocked client. */
  int keysWakingOnDelete() {
    int n = 0;
    for (ObservedShard part : parts) {
      n += part.keysWakingOnDelete();
    }
    return n;
  }

  /** The number of watched keys. */
  int watchedKeys() {
    int n = 0;
    for (ObservedShard part : parts) {
      n += part.watchedKeys();
    }
    return n;
  }
}
