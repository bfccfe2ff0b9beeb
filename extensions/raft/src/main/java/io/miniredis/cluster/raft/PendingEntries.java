package io.miniredis.cluster.raft;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the size of the entries that SOFAJRaft keeps on the heap, either until they are applied or
 * until they are on this member's own disk. Both can pile up: a leader sends as fast as a
 * follower's disk writes, and commits as fast as the disks of a majority do.
 */
final class PendingEntries {
  /** The objects around the data of an entry, which outweigh that of a single small write. */
  static final int ENTRY_OVERHEAD = 200;

  private static final int HEAP_SHARE = 32;
  private static final long MAX_BYTES = 32 << 20;

  private final long limit;
  // The bytes of each tracked batch of log entries, by the index of its last entry.
  private final NavigableMap<Long, Integer> sizes = new TreeMap<>();
  private final AtomicLong bytes = new AtomicLong();

  PendingEntries() {
    this(Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / HEAP_SHARE));
  }

  PendingEntries(long limit) {
    this.limit = limit;
  }

  long bytes() {
    return bytes.get();
  }

  /**
   * Adds the entries of an AppendEntries request to the bytes that this follower holds on the heap.
   * Returns false instead if it is over the limit, and must first apply the entries that it has. A
   * follower that has applied all committed entries accepts any request, because it could not make
   * progress otherwise.
   *
   * @param lastIndex the index of the message's last entry
   * @param count the number of its entries
   * @param size the bytes of their data; 0 for a heartbeat
   */
  synchronized boolean admit(
      long lastIndex, int count, int size, long appliedIndex, long committedIndex) {
    dropThrough(appliedIndex);
    boolean admitted = size == 0 || bytes() < limit || appliedIndex >= committedIndex;
    if (admitted && size > 0) {
      add(lastIndex, size + count * ENTRY_OVERHEAD);
    }
    return admitted;
  }

  synchronized void add(long lastIndex, int size) {
    Integer repeated = sizes.put(lastIndex, size);
    bytes.addAndGet(size - (repeated == null ? 0 : repeated));
  }

  synchronized void dropThrough(long index) {
    while (!sizes.isEmpty() && sizes.firstKey() <= index) {
      bytes.addAndGet(-sizes.pollFirstEntry().getValue());
    }
  }
}
