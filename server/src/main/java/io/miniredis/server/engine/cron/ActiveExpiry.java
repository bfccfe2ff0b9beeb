package io.miniredis.server.engine.cron;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.DatabaseShard;
import io.miniredis.server.engine.keyspace.LocalWrites;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.engine.stats.SlowCommandRecorder;
import java.util.function.LongConsumer;

/** Removes expired keys that no command accesses. One thread at a time. */
public final class ActiveExpiry {
  private static final int EXPIRED_PER_STEP = 32;
  private static final long SLICE_NANOS = 200_000;
  private static final long MAX_SLICE_NANOS = 25_000_000;

  private final Shards shards;
  private final BusyScript busy;
  private final Clock clock;
  private final Config config;
  private final ServerConditions conditions;
  private final LocalWrites localWrites;
  private final SlowCommandRecorder slowCommandRecorder;
  private final ServerStats stats;
  private final LongConsumer serveAndUnlock;
  private volatile boolean enabled = true;
  private int expiringShard; // next shard to expire keys in
  private boolean lags;
  private long lastSliceEndNanos;
  private long deletingNanos; // of the current slice, without the waits for locks

  public ActiveExpiry(
      Shards shards,
      BusyScript busy,
      Clock clock,
      Config config,
      ServerConditions conditions,
      LocalWrites localWrites,
      SlowCommandRecorder slowCommandRecorder,
      ServerStats stats,
      LongConsumer serveAndUnlock) {
    this.stats = stats;
    this.shards = shards;
    this.busy = busy;
    this.clock = clock;
    this.config = config;
    this.conditions = conditions;
    this.localWrites = localWrites;
    this.slowCommandRecorder = slowCommandRecorder;
    this.serveAndUnlock = serveAndUnlock;
  }

  /** Turns active expiry on or off. Without it, keys expire only when a command accesses them. */
  public void enable(boolean on) {
    enabled = on;
  }

  private boolean expires() {
    return enabled && !conditions.has(ServerConditions.FROZEN | ServerConditions.LOADING);
  }

  /**
   * The time of the next expiry in milliseconds since the epoch, or Long.MAX_VALUE if there is
   * none.
   */
  public long nextExpiry() {
    if (!expires()) {
      return expiresLocalWrites() ? localWrites.nextExpiry() : Long.MAX_VALUE;
    }
    long next = Long.MAX_VALUE;
    for (Shard shard : shards.array()) {
      if (shard.lockUnless(busy)) {
        try {
          for (int d = 0; d < shard.used(); d++) {
            DatabaseShard k = shard.databaseIfAny(d);
            next = k == null ? next : Math.min(next, k.nextExpiry());
          }
        } finally {
          shard.unlock();
        }
      }
    }
    return next;
  }

  /**
   * Removes expired keys, shard by shard and in bounded steps, within the time that {@code
   * active-expire-effort} allows.
   */
  public void expireDue() {
    long now = clock.millis();
    long begin = clock.nanos();
    long slice = expirySliceNanos(begin);
    long end = begin + slice;
    lags = false;
    deletingNanos = 0;
    for (int i = 0; i < shards.count() && !lags && expires(); i++) {
      expiringShard = (expiringShard + 1) & (shards.count() - 1);
      while (!lags && expireSome(expiringShard, now)) {
        shards.at(expiringShard).yieldLock();
        lags = clock.nanos() > end;
      }
    }
    while (!lags && expireLocalWrite(now)) {
      lags = clock.nanos() > end;
    }
    lastSliceEndNanos = clock.nanos();
    stats.expiryNanos.add(lastSliceEndNanos - begin);
    stats.expiryTimeCaps.add(lags && slice == MAX_SLICE_NANOS ? 1 : 0);
    slowCommandRecorder.took("expire-cycle", deletingNanos);
  }

  /**
   * The length of the next time slice. It grows when the event loop is busy, so that expiry keeps
   * its share of the time.
   */
  private long expirySliceNanos(long now) {
    int percent = 23 + 2 * config.integer(Settings.ACTIVE_EXPIRE_EFFORT); // as in Redis
    long pause = lags ? now - lastSliceEndNanos : 0;
    return Math.clamp(pause / (100 - percent) * percent, SLICE_NANOS, MAX_SLICE_NANOS);
  }

  private boolean expireSome(int index, long now) {
    Shard shard = shards.at(index);
    boolean more = false;
    if (!shard.lockUnless(busy)) {
      return false;
    }
    try {
      // A pause may have begun during the last step, or while this thread waited for the lock.
      for (int d = 0; d < shard.used() && expires(); d++) {
        DatabaseShard k = shard.databaseIfAny(d);
        if (k != null && k.nextExpiry() <= now) {
          long begin = clock.nanos();
          more |= k.expireDue(now, EXPIRED_PER_STEP);
          deletingNanos += clock.nanos() - begin;
        }
      }
    } finally {
      serveAndUnlock.accept(1L << index);
    }
    return more;
  }

  private boolean expiresLocalWrites() {
    return enabled && !conditions.has(ServerConditions.PAUSED | ServerConditions.LOADING);
  }

  /** Expires a key that a client has written to this replica. Returns false if none is due. */
  private boolean expireLocalWrite(long now) {
    long shard = expiresLocalWrites() ? localWrites.dueShard(shards, now) : 0;
    if (shard == 0 || !shards.lockUnless(busy, shard)) {
      return false;
    }
    try {
      if (expiresLocalWrites()) {
        long begin = clock.nanos();
        localWrites.expireFirst(shards, now);
        deletingNanos += clock.nanos() - begin;
      }
    } finally {
      serveAndUnlock.accept(shard);
    }
    return true;
  }

  /** Whether the last {@link #expireDue} ran out of time. */
  public boolean lags() {
    return lags;
  }

  /** Removes all expired keys, however long it takes. */
  public void expireAll() {
    for (int i = 0; i < shards.count(); i++) {
      boolean more = expires();
      while (more) {
        more = expireSome(i, clock.millis());
      }
    }
    boolean more = true;
    while (more) {
      more = expireLocalWrite(clock.millis());
    }
  }
}
