package io.miniredis.server.cluster.group;

import io.miniredis.server.engine.space.SnapshotSize;
import java.util.concurrent.atomic.AtomicInteger;

/** The last snapshots of a member, from which the size of the next one is estimated. */
public final class SnapshotHistory {
  private final AtomicInteger unfinished = new AtomicInteger();
  private volatile SnapshotSize last = new SnapshotSize(0, 0, 0);
  private volatile long logStart;

  public SnapshotSize last() {
    return last;
  }

  /**
   * Returns the replication offset at which the Raft log begins. The log keeps the entries since
   * the second-to-last snapshot.
   */
  public long logStart() {
    return logStart;
  }

  /** Whether a snapshot is being taken. */
  public boolean isBusy() {
    return unfinished.get() > 0;
  }

  void began() {
    unfinished.incrementAndGet();
  }

  void ended() {
    unfinished.decrementAndGet();
  }

  void add(SnapshotSize next) {
    logStart = last.offset();
    last = next;
  }
}
