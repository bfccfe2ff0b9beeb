package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.PinnedValue;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the keys of one database and shard whose values are never evicted ({@link PinnedValue}),
 * such as queues.
 */
final class PinnedKeys {
  private static final long ENTRY_BYTES = 48;

  /** The part of {@link #tokenBytes} that was counted for one key. */
  private static final class CountedTokens {
    long bytes;
  }

  private final Set<KeyEntry> keys = new LinkedHashSet<>();
  private final Map<KeyEntry, CountedTokens> withTokens = new HashMap<>();
  private int expiring;
  private long valueBytes;
  private long backlogBytes;
  private long shortBacklogBytes;
  private long tokenBytes;

  /**
   * The highest ID, such as a job ID, that any deleted value had issued. New values continue after
   * it, so that IDs are not reused.
   */
  private long lastRemovedId;

  /**
   * Adds a key if its value is pinned. Its IDs continue after those of removed values, so that a
   * late worker of a deleted queue cannot finish a job of a new queue with the same name.
   */
  void add(KeyEntry entry, boolean expires) {
    if (entry.value instanceof PinnedValue value && keys.add(entry)) {
      expiring += expires ? 1 : 0;
      value.continueIdsAfter(lastRemovedId);
      value.swapCountedBacklog(0); // it may come from a database that was flushed
    }
  }

  void remove(KeyEntry entry, boolean expires) {
    if (entry.value instanceof PinnedValue value && keys.remove(entry)) {
      expiring -= expires ? 1 : 0;
      valueBytes -= entry.accounted;
      countBacklog(value, 0);
      countTokens(entry, 0);
      lastRemovedId = Math.max(lastRemovedId, value.lastId());
    }
  }

  /** Counts a change in the heap size of a key, if its value is pinned. */
  void resized(KeyEntry entry, long deltaBytes) {
    if (!keys.isEmpty() && entry.value instanceof PinnedValue value) {
      valueBytes += deltaBytes;
      countBacklog(value, value.backlogBytes());
      countTokens(entry, value.history().tokenBytes());
    }
  }

  private void countBacklog(PinnedValue value, long bytes) {
    long before = value.swapCountedBacklog(bytes);
    backlogBytes += bytes - before;
    shortBacklogBytes += ifShort(bytes) - ifShort(before);
  }

  private void countTokens(KeyEntry entry, long bytes) {
    if (bytes > 0) {
      CountedTokens counted = withTokens.computeIfAbsent(entry, _ -> new CountedTokens());
      tokenBytes += bytes - counted.bytes;
      counted.bytes = bytes;
    } else if (tokenBytes > 0 && withTokens.remove(entry) instanceof CountedTokens counted) {
      tokenBytes -= counted.bytes;
    }
  }

  /** The sum of {@link PinnedValue.History#tokenBytes}. */
  long tokenBytes() {
    return tokenBytes;
  }

  /** Has a margin, so that no queue leaves the sum by a put that it got for being short. */
  private static long ifShort(long bytes) {
    return bytes <= 4 * PinnedValue.SHORT_BACKLOG ? bytes : 0;
  }

  /** The sum of {@link PinnedValue#backlogBytes}. */
  long backlogBytes(boolean ofShortQueues) {
    return ofShortQueues ? shortBacklogBytes : backlogBytes;
  }

  /** The heap size of these keys and their values: the part of a database that is not evictable. */
  long valueBytes() {
    return valueBytes;
  }

  /**
   * Returns the number of keys whose values are never evicted.
   *
   * @param expiringOnly whether to count only keys with an expiry
   */
  int size(boolean expiringOnly) {
    return expiringOnly ? expiring : keys.size();
  }

  Iterable<KeyEntry> all() {
    return keys;
  }

  long heapBytes() {
    return (keys.size() + withTokens.size()) * ENTRY_BYTES;
  }

  void clear() {
    keys.clear();
    withTokens.clear();
    expiring = 0;
    lastRemovedId = 0;
    valueBytes = 0;
    backlogBytes = 0;
    shortBacklogBytes = 0;
    tokenBytes = 0;
  }
}
