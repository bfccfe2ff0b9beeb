package io.miniredis.cluster.raft;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The size of entries that SOFAJRaft keeps on the heap: until they are applied, and until they are
 * on this member's own disk. A leader sends as fast as a follower's disk writes, and commits as
 * fast as the disks of a majority do.
 */
final class PendingEntries {
  private static final int HEAP_SHARE = 32;
  private static final long MAX_BYTES = 32 << 20;

  private final long limit;
  private final NavigableMap<Long, Integer> sizes = new TreeMap<>(); // of messages, by last index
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
   * Counts a message, or returns false if the follower must apply entries first. A follower that
   * has applied all committed entries takes any message, since only new ones let it continue.
   *
   * @param lastIndex of the message's entries
   * @param size of their data; 0 for a heartbeat
   */
  synchronized boolean admit(long lastIndex, int size, long appliedIndex, long committedIndex) {
    dropThrough(appliedIndex);
    boolean admitted = size == 0 || bytes() < limit || appliedIndex >= committedIndex;
    if (admitted && size > 0) {
      add(lastIndex, size);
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
