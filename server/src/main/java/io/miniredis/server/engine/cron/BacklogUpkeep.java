package io.miniredis.server.engine.cron;

import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.cache.CacheArea;
import io.miniredis.server.value.cache.DamagedCacheException;
import io.miniredis.server.value.cache.DiskCache;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Does for the jobs on disk what no command does: moves those of idle queues there, compacts the
 * files, and deletes those that no queue uses.
 */
public final class BacklogUpkeep {
  private static final long STEP_BYTES = 1 << 20;
  private static final int TICKS_PER_SWEEP = 10;

  private final Shards shards;
  private final BusyScript busy;
  private final ServerConditions conditions;

  private final BacklogLimiter limiter;
  private final DiskCache cache;
  private final Scheduler scheduler;
  private final AtomicBoolean isDeleting = new AtomicBoolean();
  private int ticks;

  public BacklogUpkeep(
      Shards shards,
      BusyScript busy,
      ServerConditions conditions,
      MemoryBudget memory,
      Scheduler scheduler) {
    this.shards = shards;
    this.busy = busy;
    this.conditions = conditions;

    this.scheduler = scheduler;
    limiter = memory.backlog();
    cache = limiter.cache();
  }

  /** Does a bounded step of each kind of work. */
  public void tick() {
    limiter.tick();
    if (conditions.has(ServerConditions.REPLICA | ServerConditions.LOADING)) {
      limiter.renewReserve();
    }
    boolean isReplica = conditions.has(ServerConditions.REPLICA);
    if (!busy.isOn()
        && !conditions.has(ServerConditions.LOADING)
        && (cache.isInUse() || limiter.surplus(isReplica) > 0)) {
      try {
        cache.requireIntact();
        relieve(isReplica, ticks++);
      } catch (DamagedCacheException e) {
        return; // the server is stopping
      }
      if (ticks % TICKS_PER_SWEEP == 0 && cache.isInUse()) {
        shards.exclusivelyUnless(busy, this::closeUnusedAreas);
      }
    }
    if (cache.hasGarbage() && !isDeleting.getAndSet(true)) {
      deleteInBackground();
    }
  }

  /**
   * Gives up the files of the data that a load is about to replace, so that the disk need not hold
   * both backlogs. The keyspace is empty, and all shards are locked.
   */
  public void releaseAll() {
    if (cache.isInUse() && !conditions.has(ServerConditions.SNAPSHOT)) {
      cache.retainOnly(Set.of());
    }
  }

  /** Moves jobs to disk for as long as memory is short, between two keys of a load. */
  public void relieveLoad() {
    if (limiter.surplus(true) > STEP_BYTES) {
      long freed;
      do {
        freed = relieve(true, 0);
      } while (freed > 0);
    }
  }

  /** Returns the bytes that it has moved. Each tick begins with another shard. */
  private long relieve(boolean isAccepted, int first) {
    long[] left = {STEP_BYTES};
    for (int i = 0; i < shards.count(); i++) {
      Shard shard = shards.at(Math.floorMod(first + i, shards.count()));
      if (shard.lockUnless(busy)) {
        try {
          shard.changePinned(value -> left[0] -= relieve(value, isAccepted, left[0]));
        } finally {
          shard.unlock();
        }
      }
    }
    return STEP_BYTES - left[0];
  }

  private long relieve(PinnedValue value, boolean isAccepted, long maxBytes) {
    return value.relieve(limiter.overflow(isAccepted, value.cacheArea() != null), maxBytes);
  }

  /** A snapshot or a load may have values that the keyspace lacks. */
  private boolean closeUnusedAreas() {
    if (conditions.has(ServerConditions.SNAPSHOT | ServerConditions.LOADING)) {
      return false;
    }
    Set<CacheArea> used = new HashSet<>();
    for (Shard shard : shards.array()) {
      shard.changePinned(value -> used.add(value.cacheArea()));
    }
    cache.retainOnly(used);
    return true;
  }

  private void deleteInBackground() {
    Runnable delete =
        () -> {
          try {
            cache.deleteGarbage();
          } finally {
            isDeleting.set(false);
          }
        };
    try {
      scheduler.background("mini-redis-cache").execute(delete);
    } catch (OutOfMemoryError e) { // no more threads
      isDeleting.set(false);
      throw e;
    }
  }
}
