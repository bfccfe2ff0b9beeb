package io.miniredis.server.cluster.simulation;

import io.miniredis.server.cluster.simulation.SimulatedGroup.Entry;
import io.miniredis.server.cluster.simulation.SimulatedLog.Snapshot;
import io.miniredis.server.engine.space.DiskSpace;

/**
 * Models the space on a member's disk. As in the real log, the entries since the previous snapshot
 * are kept.
 */
final class SimulatedSpace {
  /** The bytes that a member can still write when its disk is full. */
  static final int RESERVE = 3 << 20;

  private long capacity = 1L << 30;
  private long otherFiles;
  private long logStart; // positions as in Entry#bytes
  private long snapshotEnd;
  private long snapshotBytes;

  /** The snapshots that have failed for lack of space. */
  int failedSnapshots;

  void resize(long bytes) {
    capacity = bytes;
  }

  /** Lets other files take all free space. */
  void fill(Entry last) {
    otherFiles += Math.max(0, measure(last).free());
  }

  /** Deletes the files that {@link #fill} has created. */
  void free() {
    otherFiles = 0;
  }

  DiskSpace measure(Entry last) {
    long log = Math.max(0, last.bytes - logStart);
    long free = capacity - otherFiles - log - snapshotBytes;
    return new DiskSpace(free, RESERVE, log, snapshotBytes);
  }

  /** Stores a snapshot of the member's own; false if it does not fit. */
  boolean save(Snapshot snapshot, Entry last) {
    if (snapshot.bytes.length > measure(last).spare()) {
      failedSnapshots++;
      return false;
    }
    reset(snapshotEnd, snapshot.last.bytes, snapshot.bytes.length);
    return true;
  }

  /** Replaces all files by the leader's snapshot. */
  void install(Snapshot snapshot) {
    reset(snapshot.last.bytes, snapshot.last.bytes, snapshot.bytes.length);
  }

  void wipe(Entry last) {
    reset(last.bytes, last.bytes, 0);
  }

  private void reset(long nextLogStart, long nextSnapshotEnd, long nextSnapshotBytes) {
    logStart = nextLogStart;
    snapshotEnd = nextSnapshotEnd;
    snapshotBytes = nextSnapshotBytes;
  }
}
