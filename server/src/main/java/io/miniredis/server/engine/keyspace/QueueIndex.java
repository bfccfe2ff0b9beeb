package io.miniredis.server.engine.keyspace;

import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.Value;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The queues among the keys of a database in one shard. Eviction spares them, and INFO lists them.
 */
final class QueueIndex {
  private static final long ENTRY_BYTES = 48;

  private final Set<KeyEntry> queues = new LinkedHashSet<>();
  private int expiring;
  private long lastId; // the highest of any queue that was removed

  static boolean isQueue(@Nullable Value value) {
    return value instanceof QueueValue;
  }

  /**
   * Adds a key if it is a queue. Its automatic ids continue after those of removed queues: a late
   * worker of one of these must not end a new job.
   */
  void add(KeyEntry entry, boolean expires) {
    if (entry.value instanceof QueueValue queue && queues.add(entry)) {
      expiring += expires ? 1 : 0;
      queue.lastId(Math.max(lastId, queue.lastId()));
    }
  }

  void remove(KeyEntry entry, boolean expires) {
    if (entry.value instanceof QueueValue queue && queues.remove(entry)) {
      expiring -= expires ? 1 : 0;
      lastId = Math.max(lastId, queue.lastId());
    }
  }

  /** The number of queues, or of those that have an expiry. */
  int size(boolean expiringOnly) {
    return expiringOnly ? expiring : queues.size();
  }

  Iterable<KeyEntry> all() {
    return queues;
  }

  long heapBytes() {
    return queues.size() * ENTRY_BYTES;
  }

  void clear() {
    queues.clear();
    expiring = 0;
    lastId = 0;
  }
}
