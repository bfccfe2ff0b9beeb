package io.miniredis.server.cluster.health;

import io.miniredis.server.cluster.spi.DiskSpace;

/**
 * What the data of a group leaves of one member's disk, in bytes.
 *
 * <p>Raft keeps the entries since the last snapshot but one, so it takes two snapshots to empty the
 * log. The <em>headroom</em> is what stays free while they are written. The <em>potential</em> is
 * the headroom after them: the capacity without two snapshots. The thresholds are multiples of
 * {@link DiskSpace#margin}, so the data may take 7/16 of the capacity.
 *
 * @param likelyBytes the size of the next snapshot, as the last one suggests
 * @param mostBytes its upper bound. Safety rests on this one, and refusals on the other, so that a
 *     poor estimate costs only a snapshot
 */
record DiskRoom(DiskSpace space, long likelyBytes, long mostBytes) {
  // the potential
  private static final double RECOVERED = 5.5;
  private static final double FULL = 5;
  private static final double RESERVE_FOR_JOBS = 2.5;
  private static final double COMPACTABLE = 2;

  // the headroom at which writes wait
  private static final double FLOOR = 3;
  private static final double FLOOR_WHEN_FULL = 1;

  /** The headroom that a byte of new data takes: in the log, and in two snapshots. */
  private static final int COST_OF_GROWTH = 3;

  /** The same data on another disk. */
  DiskRoom on(DiskSpace other) {
    return new DiskRoom(other, likelyBytes, mostBytes);
  }

  private long margins(double count) {
    return (long) (count * space.margin());
  }

  private long potential() {
    return space.capacity() - 2 * likelyBytes;
  }

  private long headroom() {
    return space.free() - 2 * mostBytes + Math.min(mostBytes, space.snapshots());
  }

  long spare() {
    return space.spare();
  }

  boolean fitsSnapshot() {
    return spare() >= mostBytes;
  }

  boolean mayFitSnapshot() {
    return spare() >= likelyBytes;
  }

  /** Whether snapshots can make room for deletions for ever. Only other files can end that. */
  boolean canCompact() {
    return potential() >= margins(COMPACTABLE) && headroom() + space.reserve() >= 0;
  }

  /** Whether there is no room for more data. It takes a little more room to end that. */
  boolean isFull(boolean wasFull) {
    return potential() < margins(wasFull ? RECOVERED : FULL) || !canCompact();
  }

  /**
   * How much more may be written before writes must wait.
   *
   * @param lag what has been written, and is not on this disk yet
   * @param isFull whether writes that add data are refused
   */
  long allowance(long lag, boolean isFull) {
    if (!isFull) {
      return Math.floorDiv(headroom() - lag - margins(FLOOR), COST_OF_GROWTH);
    }
    return (canCompact() ? headroom() - margins(FLOOR_WHEN_FULL) : spare()) - lag;
  }

  /** The allowance that a compaction is sure to reach. A part of the last log file stays. */
  long largestWrite(boolean isFull) {
    if (!isFull) {
      return (potential() - margins(FLOOR + 0.5)) / COST_OF_GROWTH;
    }
    return canCompact() ? potential() - margins(FLOOR_WHEN_FULL + 0.5) : spare();
  }

  /** What running jobs may still add on a full disk, so that they can finish. */
  long reserveForJobs() {
    return canCompact() ? space.capacity() - 2 * mostBytes - margins(RESERVE_FOR_JOBS) : 0;
  }

  /**
   * Whether half of the room is used, and a snapshot is worth its cost.
   *
   * @param logged the changes since the last one
   */
  boolean needsCompaction(long logged) {
    return fitsSnapshot()
        && headroom() < potential() / 2 + margins(1)
        && logged >= Math.max(potential() / 8, margins(0.25));
  }

  /** The room that a follower must keep for the leader's snapshot; 0 if it has lost that. */
  long toKeepFree() {
    return space.free() >= likelyBytes + margins(0.125) ? mostBytes + margins(0.5) : 0;
  }

  /** Whether a member is clear of {@link #toKeepFree}, so that a majority may count on it. */
  boolean takesEntries() {
    return canCompact() && space.free() > mostBytes + margins(0.75);
  }

  /** Whether the leader's snapshot fits, and the member could then keep up. */
  boolean canInstallSnapshot(boolean isGroupFull) {
    return space.free() > likelyBytes
        && potential() >= margins(isGroupFull ? COMPACTABLE : RECOVERED);
  }
}
