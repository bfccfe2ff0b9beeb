package io.miniredis.server.engine.space;

import io.miniredis.server.engine.memory.BacklogLimiter;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Computes how much space one server's disk has left for its data, in bytes.
 *
 * <p>Raft keeps the entries since the second-to-last snapshot, so it takes two snapshots to empty
 * the log. The <em>headroom</em> is the space that stays free while they are written. The
 * <em>potential</em> is the headroom after them: the capacity minus two snapshots. The thresholds
 * are multiples of {@link DiskSpace#margin}, a small share of the capacity, and let the data take
 * 7/16 of the capacity. For a single server, the snapshot is the base of its append-only file.
 *
 * <p>The files of jobs on disk are outside the capacity, like those of other programs. They may
 * grow by a half without new data, so such jobs can take a quarter of the volume. Only new data
 * must leave that room: a deletion needs no more than what is really free.
 *
 * @param likelyBytes the expected size of the next snapshot, judging by the last one
 * @param mostBytes its upper bound. Space is kept free for this size, but writes are refused based
 *     on {@code likelyBytes}, so a poor estimate costs only an extra snapshot
 * @param cacheGrowth {@link BacklogLimiter#possibleGrowth}
 */
public record DiskRoom(DiskSpace space, long likelyBytes, long mostBytes, long cacheGrowth) {
  // Thresholds for the disk space that would be free after log compaction (the capacity minus two
  // snapshots), as multiples of the safety margin DiskSpace.margin().
  private static final double RECOVERED = 5.5;
  private static final double FULL = 5;
  private static final double RESERVE_FOR_JOBS = 2.5;
  private static final double COMPACTABLE = 2;

  // Writes wait when less than this would stay free while the next snapshots are written, as
  // multiples of the safety margin DiskSpace.margin().
  private static final double FLOOR = 3;
  private static final double FLOOR_WHEN_FULL = 1;

  /**
   * The disk space that each byte of new data needs: once in the log, and once in each of two
   * snapshots.
   */
  private static final int COST_OF_GROWTH = 3;

  /** The disk space for each byte of jobs on disk: two snapshots, and the cache with its growth. */
  private static final double COST_OF_BACKLOG = 3.5;

  /**
   * The minimum pause between snapshots. Until then, the measurements do not show the disk space
   * that the last snapshot has freed.
   */
  private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

  /** The pause between attempts at a snapshot that may not fit on the disk. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * Returns the same calculation for another member's disk, with this estimate of the snapshot
   * size.
   */
  public DiskRoom on(DiskSpace other) {
    return new DiskRoom(other, likelyBytes, mostBytes, cacheGrowth);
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

  public boolean fitsSnapshot() {
    return spare() >= mostBytes;
  }

  public boolean mayFitSnapshot() {
    return spare() >= likelyBytes;
  }

  /**
   * Whether there is enough space to keep compacting the log with snapshots, so that deletions can
   * always be logged. Only other programs' files can make this false.
   */
  boolean canCompact() {
    return potential() >= margins(COMPACTABLE) && headroom() + space.reserve() >= 0;
  }

  /**
   * Whether there is no space for more data. A disk that was full needs a little extra space to
   * count as recovered.
   */
  public boolean isFull(boolean wasFull) {
    return potential() - cacheGrowth < margins(wasFull ? RECOVERED : FULL) || !canCompact();
  }

  /**
   * Returns how many more bytes may be written to the log before writes must wait for disk space.
   *
   * @param lag the bytes that have been written but are not on this disk yet
   * @param isFull whether writes that add data are refused
   */
  public long allowance(long lag, boolean isFull) {
    if (!isFull) {
      return Math.floorDiv(headroom() - cacheGrowth - lag - margins(FLOOR), COST_OF_GROWTH);
    }
    return (canCompact() ? headroom() - margins(FLOOR_WHEN_FULL) : spare()) - lag;
  }

  /**
   * Returns the size of the largest write that will fit on the disk after the log has been
   * compacted. It leaves room for part of the last log segment, which compaction does not delete.
   */
  public long largestWrite(boolean isFull) {
    if (!isFull) {
      return (potential() - cacheGrowth - margins(FLOOR + 0.5)) / COST_OF_GROWTH;
    }
    return canCompact() ? potential() - margins(FLOOR_WHEN_FULL + 0.5) : spare();
  }

  /**
   * Returns how many bytes running jobs of the job queue may still add on a full disk, so that they
   * can finish.
   */
  public long reserveForJobs() {
    return canCompact() ? potentialAtWorst() - margins(RESERVE_FOR_JOBS) : 0;
  }

  private long forMoreJobs() {
    return (long) ((potentialAtWorst() - margins(FULL)) / COST_OF_BACKLOG);
  }

  private long potentialAtWorst() {
    return space.capacity() - 2 * mostBytes - cacheGrowth;
  }

  /**
   * Returns what this disk leaves for the cache.
   *
   * @param size of its files now
   * @param free the most by which they can grow before another file has to be removed
   * @param others the disks that must hold the same jobs
   */
  BacklogLimiter.Volume forCache(long size, long free, List<DiskRoom> others) {
    long untilFull =
        others.stream().mapToLong(DiskRoom::forMoreJobs).reduce(forMoreJobs(), Math::min);
    long besideSnapshot =
        Math.min(potential() - margins(COMPACTABLE + 0.5), headroom() - margins(0.5));
    return new BacklogLimiter.Volume(
        size + untilFull,
        size + Math.min(free, besideSnapshot),
        size == 0 ? 0 : cacheGrowth + margins(RECOVERED));
  }

  /**
   * Whether the log should be compacted early: about half of the disk space available to it is
   * used, and a snapshot would free enough to be worth its cost.
   *
   * @param logged the bytes of changes since the last snapshot
   */
  public boolean needsCompaction(long logged) {
    long forLog = potential() - cacheGrowth;
    return fitsSnapshot()
        && headroom() - cacheGrowth < forLog / 2 + margins(1)
        && logged >= Math.max(forLog / 8, margins(0.25));
  }

  /** Whether the disk is so full that no compaction can unblock the waiting writes. */
  public boolean isExhausted() {
    return !canCompact() && spare() <= 0;
  }

  /**
   * Whether to take a snapshot early, to free disk space by compacting the log.
   *
   * @param waitedNanos how long writes have waited for room that it can free; negative if none do
   * @param isFull whether a disk has no space for more data
   * @param helpsOthers whether another member's disk needs it
   */
  public boolean needsSnapshot(
      LastSnapshot last, long waitedNanos, boolean isFull, boolean helpsOthers) {
    if (last.ageNanos() < SETTLE_NANOS) {
      return false;
    }
    if (!fitsSnapshot()) {
      // The estimated size may be too high, so try a snapshot now and then if it could fit.
      return mayFitSnapshot() && last.logged() > 0 && last.ageNanos() > RETRY_NANOS;
    }
    if (waitedNanos >= 0) {
      // The longer writes have waited for disk space, the longer the pause between snapshots,
      // because they are evidently not helping.
      return last.ageNanos() > waitedNanos / 4;
    }
    boolean freesDeleted = last.logged() > 0 && last.deleted() > space.margin() / 4;
    return (freesDeleted && isFull) || needsCompaction(last.logged()) || helpsOthers;
  }

  /**
   * Returns the disk space that a follower must keep free to receive the leader's snapshot; 0 if
   * such a snapshot already does not fit.
   */
  public long toKeepFree() {
    return space.free() >= likelyBytes + margins(0.125) ? mostBytes + margins(0.5) : 0;
  }

  /**
   * Whether this member can be counted on to store log entries: it has clearly more free disk space
   * than it must keep for receiving the leader's snapshot.
   */
  public boolean takesEntries() {
    return canCompact() && space.free() > mostBytes + margins(0.75);
  }

  /**
   * Whether the leader's snapshot fits on this member's disk, with enough space left to keep
   * storing log entries afterwards.
   */
  public boolean canInstallSnapshot(boolean isGroupFull) {
    return space.free() > likelyBytes
        && potential() >= margins(isGroupFull ? COMPACTABLE : RECOVERED);
  }
}
