package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.PinnedValue;
import java.util.LinkedHashSet;
import java.util.Set;

/** The keys of a database in one shard that have a {@link PinnedValue}. */
final class PinnedKeys {
  private static final long ENTRY_BYTES = 48;

  private final Set<KeyEntry> keys = new LinkedHashSet<>();
  private int expiring;

  /** The heap of the keys with their values, which their database counts. */
  long valueBytes;

  private long lastId; // the highest of any value that was removed

  /**
   * Adds a key if its value is pinned. Its ids continue after those of removed values: a late
   * client of one of these must not reach an element of the new one.
   */
  void add(KeyEntry entry, boolean expires) {
    if (entry.value instanceof PinnedValue value && keys.add(entry)) {
      expiring += expires ? 1 : 0;
      value.continueIdsAfter(lastId);
    }
  }

  void remove(KeyEntry entry, boolean expires) {
    if (entry.value instanceof PinnedValue value && keys.remove(entry)) {
      expiring -= expires ? 1 : 0;
      valueBytes -= entry.accounted;
      lastId = Math.max(lastId, value.lastId());
    }
  }

  /** The number of keys, or of those that have an expiry. */
  int size(boolean expiringOnly) {
    return expiringOnly ? expiring : keys.size();
  }

  Iterable<KeyEntry> all() {
    return keys;
  }

  long heapBytes() {
    return keys.size() * ENTRY_BYTES;
  }

  void clear() {
    keys.clear();
    expiring = 0;
    lastId = 0;
    valueBytes = 0;
  }
}
