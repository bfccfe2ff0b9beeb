package io.miniredis.server.engine.memory;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.MaxmemoryPolicy;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.DatabaseShard;
import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.keyspace.KeyTable;
import io.miniredis.server.engine.keyspace.LruLfuClock;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.value.Value;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the keys to evict. For LRU and LFU it samples {@code maxmemory-samples} keys of every
 * database for each eviction, and evicts the best of these and of earlier samples ({@link
 * EvictionPool}). For {@code volatile-ttl} it evicts exactly the key that expires next. For random
 * policies it takes each database in turn, and a random one of its keys. Queues are spared, as
 * their jobs cannot be recomputed.
 */
public final class EvictionSampler {
  /** Learns of a key just before it is evicted. */
  public interface Listener {
    /**
     * Called just before the key with this hash is evicted.
     *
     * @param value null if the value is stored inline in the key's record
     */
    void evicting(int database, long hash, @Nullable Value value);
  }

  private final Shards shards;
  private final Databases databases;
  private final BusyScript busy;
  private final BooleanSupplier isAllowed;
  private final Config config;
  private final LruLfuClock access;
  private final RandomGenerator random;
  private final LongConsumer unlock;
  private final EvictionPool pool = new EvictionPool();
  private MaxmemoryPolicy poolOf = MaxmemoryPolicy.NOEVICTION;
  private @Nullable Listener listener;
  private @Nullable LongPredicate spared; // by the running eviction, by their hashes
  private int lastDatabase; // the database of the last random eviction

  /**
   * Creates a sampler for one thread.
   *
   * @param isAllowed whether keys may be evicted at the moment; false during a long script
   * @param access the LRU or LFU clock of the evicting thread
   * @param unlock unlocks a set of shards, and serves clients that are blocked on deleted keys
   */
  public EvictionSampler(
      Shards shards,
      Databases databases,
      BusyScript busy,
      BooleanSupplier isAllowed,
      Config config,
      LruLfuClock access,
      RandomGenerator random,
      LongConsumer unlock) {
    this.random = random;
    this.shards = shards;
    this.databases = databases;
    this.busy = busy;
    this.isAllowed = isAllowed;
    this.config = config;
    this.access = access;
    this.unlock = unlock;
  }

  /**
   * Evicts a key. No shard may be locked.
   *
   * @param spared selects keys to skip by their hash; null for none
   * @return FAILED if there is no evictable key, UNFINISHED if eviction is no longer allowed
   */
  KeyEviction.Result evictOneExcept(MaxmemoryPolicy policy, @Nullable LongPredicate spared) {
    this.spared = spared;
    return switch (policy) {
      case NOEVICTION -> KeyEviction.Result.FAILED;
      case ALLKEYS_RANDOM -> evictRandom(false);
      case VOLATILE_RANDOM -> evictRandom(true);
      case VOLATILE_TTL -> evictNextToExpire();
      case ALLKEYS_LRU, ALLKEYS_LFU, ALLKEYS_LRM -> evictBest(policy, false);
      case VOLATILE_LRU, VOLATILE_LFU, VOLATILE_LRM -> evictBest(policy, true);
    };
  }

  /**
   * Evicts a key while data is loaded, and tells the listener which. No shard may be locked.
   *
   * @return false if there is no evictable key
   */
  public boolean evictOne(MaxmemoryPolicy policy, Listener to) {
    listener = to;
    return evictOneExcept(policy, null) == KeyEviction.Result.DONE;
  }

  /**
   * Whether the keys that may be evicted have this many bytes together. It visits only as many keys
   * as that takes. No shard may be locked.
   *
   * @param expiring whether only keys with an expiry are eligible
   */
  boolean canFree(long bytes, boolean expiring, @Nullable LongPredicate spared) {
    long missing = bytes;
    for (int i = 0; i < shards.count() && missing > 0 && lock(shards.at(i)); i++) {
      try {
        for (int database = 0; database < databases.used(); database++) {
          DatabaseShard k = shards.at(i).databaseIfAny(database);
          missing -= k == null ? 0 : k.measureEvictable(missing, expiring, spared);
        }
      } finally {
        shards.at(i).unlock();
      }
    }
    return missing <= 0;
  }

  /** Whether further samples would be in vain, since the keys that are left are spared. */
  private boolean areAllSpared(boolean expiring) {
    return spared != null && !canFree(1, expiring, spared);
  }

  // ---- by recency or frequency

  private KeyEviction.Result evictBest(MaxmemoryPolicy policy, boolean expiring) {
    access.configure(); // the policy may have changed since the batch began
    if (policy != poolOf) {
      pool.clear();
      poolOf = policy;
    }
    while (isAllowed.getAsBoolean()) {
      if (offerSamples(expiring) == 0 || (pool.isEmpty() && areAllSpared(expiring))) {
        return KeyEviction.Result.FAILED;
      }
      while (!pool.isEmpty()) {
        long score = pool.bestScore();
        long hash = pool.bestHash();
        int database = pool.bestDatabase();
        pool.removeBest();
        if (evict(database, hash, score, expiring)) {
          return KeyEviction.Result.DONE;
        }
      }
    }
    return KeyEviction.Result.UNFINISHED;
  }

  /**
   * Adds random keys from every database to the pool of eviction candidates, and returns the total
   * number of evictable keys.
   *
   * @param expiring whether only keys with an expiry are eligible
   */
  private long offerSamples(boolean expiring) {
    int samples = config.integer(Settings.MAXMEMORY_SAMPLES);
    long keys = 0;
    int used = databases.used();
    for (int database = 0; database < used; database++) {
      long size = size(database, expiring);
      for (int i = 0; i < samples && size > 0; i++) {
        offer(database, size, expiring);
      }
      keys += size;
    }
    return keys;
  }

  private void offer(int database, long size, boolean expiring) {
    Shard shard = shards.at(shardOfRandomKey(database, size, expiring));
    if (!lock(shard)) {
      return;
    }
    try {
      DatabaseShard k = shard.databaseIfAny(database);
      int address = randomEvictable(k, expiring);
      if (k != null && address >= 0) {
        pool.offer(score(k, address), k.records.hash(address), database);
      }
    } finally {
      shard.unlock();
    }
  }

  /** The score of a record: the greatest is evicted first. */
  private long score(DatabaseShard k, int address) {
    int bits = k.records.access(address);
    return access.frequencies() ? -access.frequency(bits) : access.idleSeconds(bits);
  }

  /**
   * Evicts a sampled key, unless it is gone or has been accessed since it was given this score.
   * Returns whether it was evicted.
   *
   * @param expiring whether the key must have an expiry
   */
  private boolean evict(int database, long hash, long score, boolean expiring) {
    Shard shard = shards.of(hash);
    if ((spared != null && spared.test(hash)) || !lock(shard)) { // the pool has earlier samples
      return false;
    }
    try {
      DatabaseShard k = shard.databaseIfAny(database);
      int address = k == null ? KeyTable.ABSENT : k.locateEvictable(hash, expiring);
      if (k == null || address < 0 || score(k, address) < score) {
        return false;
      }
      remove(k, database, address);
      return true;
    } finally {
      release(hash);
    }
  }

  // ---- by time to live

  private KeyEviction.Result evictNextToExpire() {
    while (true) {
      int used = databases.used();
      long nearest = Long.MAX_VALUE;
      long hash = 0;
      int of = 0;
      for (int i = 0; i < shards.count(); i++) {
        Shard shard = shards.at(i);
        if (!lock(shard)) {
          return KeyEviction.Result.UNFINISHED;
        }
        try {
          for (int database = 0; database < used; database++) {
            DatabaseShard k = shard.databaseIfAny(database);
            int address = k == null ? KeyTable.ABSENT : k.nextToExpire(spared);
            if (k != null && address >= 0 && k.records.expiry(address) < nearest) {
              nearest = k.records.expiry(address);
              hash = k.records.hash(address);
              of = database;
            }
          }
        } finally {
          shard.unlock();
        }
      }
      if (nearest == Long.MAX_VALUE) {
        return KeyEviction.Result.FAILED;
      }
      if (evictIfExpiring(of, hash)) {
        return KeyEviction.Result.DONE; // another event loop was faster
      }
    }
  }

  private boolean evictIfExpiring(int database, long hash) {
    Shard shard = shards.of(hash);
    if (!lock(shard)) {
      return false;
    }
    try {
      DatabaseShard k = shard.databaseIfAny(database);
      int address = k == null ? KeyTable.ABSENT : k.locateEvictable(hash, true);
      if (k == null || address < 0) {
        return false;
      }
      remove(k, database, address);
      return true;
    } finally {
      release(hash);
    }
  }

  // ---- at random

  private KeyEviction.Result evictRandom(boolean expiring) {
    while (isAllowed.getAsBoolean()) {
      int used = databases.used();
      long size = 0;
      for (int i = 0; i < used && size == 0; i++) {
        lastDatabase = (lastDatabase + 1) % used;
        size = size(lastDatabase, expiring);
      }
      if (size == 0) {
        return KeyEviction.Result.FAILED;
      }
      if (evictRandom(lastDatabase, size, expiring)) {
        return KeyEviction.Result.DONE;
      }
      if (areAllSpared(expiring)) {
        return KeyEviction.Result.FAILED;
      }
    }
    return KeyEviction.Result.UNFINISHED;
  }

  private boolean evictRandom(int database, long size, boolean expiring) {
    int index = shardOfRandomKey(database, size, expiring);
    Shard shard = shards.at(index);
    if (!lock(shard)) {
      return false;
    }
    try {
      DatabaseShard k = shard.databaseIfAny(database);
      int address = randomEvictable(k, expiring);
      if (k == null || address < 0) {
        return false;
      }
      remove(k, database, address);
      return true;
    } finally {
      unlock.accept(1L << index);
    }
  }

  // ---- all of them

  /** Locks a shard, unless eviction is forbidden by then, for example by a pause. */
  private boolean lock(Shard shard) {
    if (!shard.lockUnless(busy)) {
      return false;
    }
    if (!isAllowed.getAsBoolean()) {
      shard.unlock();
      return false;
    }
    return true;
  }

  private void remove(DatabaseShard k, int database, int address) {
    long hash = k.records.hash(address);
    if (listener != null) {
      listener.evicting(database, hash, k.records.objectValue(address));
    }
    k.evict(address, hash);
  }

  private long size(int database, boolean expiring) {
    long n = 0;
    for (int i = 0; i < shards.count(); i++) {
      DatabaseShard k = shards.at(i).databaseIfAny(database);
      n += k == null ? 0 : k.evictable(expiring);
    }
    return n;
  }

  /**
   * Returns the index of a random shard, weighted by its part of the {@code size} evictable keys.
   */
  private int shardOfRandomKey(int database, long size, boolean expiring) {
    long left = random.nextLong(size);
    int last = shards.count() - 1;
    for (int i = 0; i < last; i++) {
      DatabaseShard k = shards.at(i).databaseIfAny(database);
      left -= k == null ? 0 : k.evictable(expiring);
      if (left < 0) {
        return i;
      }
    }
    return last;
  }

  private int randomEvictable(@Nullable DatabaseShard k, boolean expiring) {
    return k == null || k.evictable(expiring) == 0
        ? KeyTable.ABSENT
        : k.randomEvictable(random, expiring, spared);
  }

  /** Unlocks the shard of a hash, and serves clients that the deletion of a key wakes. */
  private void release(long hash) {
    unlock.accept(shards.bit(hash));
  }
}
