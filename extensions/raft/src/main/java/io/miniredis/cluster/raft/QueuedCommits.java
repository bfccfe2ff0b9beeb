package io.miniredis.cluster.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The commits that a follower has passed to SOFAJRaft, and that its state machine has yet to apply.
 *
 * <p>Each advance of the commit index takes a slot in the ring buffer of the library's {@code
 * FSMCallerImpl}, and so does each change of the leader. If the buffer is full, such a change spins
 * under the node's lock, and the member cannot vote. So a follower that has many commits queued
 * ignores the leader's commit index, and learns it from a later request.
 *
 * <p>The library's own {@code getLastCommittedIndex} covers only the entries that the state machine
 * has begun to apply, and not those that wait behind a change of the leader.
 */
final class QueuedCommits {
  /** A sixteenth of the ring buffer. The rest is for changes of the leader. */
  static final int LIMIT = 1024;

  private final Deque<Long> indexes = new ArrayDeque<>();
  private long lastIndex;

  /**
   * Records the commit index of a request that SOFAJRaft has accepted. The member's own log must
   * reach that index, or the state machine might never get there.
   */
  synchronized void add(long index) {
    if (index > lastIndex) {
      lastIndex = index;
      indexes.add(index);
    }
  }

  /** Returns the index up to which the state machine will apply entries, even without a leader. */
  synchronized long lastIndex() {
    return lastIndex;
  }

  synchronized boolean isFull(long appliedIndex) {
    while (!indexes.isEmpty() && indexes.getFirst() <= appliedIndex) {
      indexes.removeFirst();
    }
    return indexes.size() >= LIMIT;
  }
}
