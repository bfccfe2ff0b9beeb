package io.miniredis.server.value;

import io.miniredis.server.value.cache.CacheArea;
import io.miniredis.server.value.cache.Overflow;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Value} that is never evicted. The keyspace keeps an index of these, so that monitoring
 * finds them without a scan. Redis has no such type, so only a Mini-Redis replica can hold one.
 */
public interface PinnedValue {
  /** The {@link #backlogBytes} up to which a queue is short. */
  long SHORT_BACKLOG = 64 << 10;

  /** The figures of one value at one moment. Immutable, and read without a lock. */
  interface Metrics {
    int database();

    byte[] key();

    /** The name of the value's type. */
    String type();

    /** The last tick at which the value has handed work to a client that is still busy; else 0. */
    long busySince();
  }

  /** What a value remembers of earlier commands. */
  interface History {
    /** The heap size of its idempotency tokens. */
    long tokenBytes();
  }

  History history();

  /**
   * Reads the figures. The shard is locked.
   *
   * @param now the tick
   */
  Metrics metrics(int database, byte[] key, long now);

  /** The part of its heap size that is work which waits, such as ready and delayed jobs. */
  long backlogBytes();

  /** Remembers the backlog that the keyspace has counted for it, and returns the one before. */
  long swapCountedBacklog(long bytes);

  /** The tick of the last change whose time the value knows; 0 for none. */
  long lastChange();

  /** The last id that the value has generated. */
  long lastId();

  /** Makes the ids that the value generates from now on higher than this one. */
  void continueIdsAfter(long id);

  /** The files that have a part of the value; null if it is all in memory. */
  @Nullable CacheArea cacheArea();

  /** The size of its elements in those files. */
  default long cachedBytes() {
    CacheArea area = cacheArea();
    return area == null ? 0 : area.records().liveBytes();
  }

  /**
   * Does a step of moving elements to disk and of compacting the files, which changes no content.
   * No command may be running on the value.
   *
   * @return the bytes that it has moved; about {@code maxBytes} at most
   */
  long relieve(Overflow overflow, long maxBytes);
}
