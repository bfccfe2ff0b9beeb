package io.miniredis.server.engine.space;

import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.DiskQuota.Grant;
import io.miniredis.server.engine.memory.MemoryBudget;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The account of a server's disk over time: what its data needs, whether it is full, and how long
 * writes have waited for room. {@link DiskRoom} does the arithmetic for one measurement.
 *
 * <p>Only a snapshot frees space, and it is written while the old one still exists. So the log
 * never gets the space that the next snapshot needs, and a server that has filled its own disk can
 * always compact. As space runs out:
 *
 * <ol>
 *   <li>Snapshots are taken early.
 *   <li>Writes wait for a snapshot that is in progress.
 *   <li>If compaction cannot free enough space, writes that add data are refused.
 *   <li>If other files have taken the space for snapshots, deletions use up the reserve. After that
 *       all writes are refused, and nothing expires.
 * </ol>
 *
 * <p>None of this is stored: each measurement derives it from the disk, so it ends when there is
 * space again. For one thread at a time.
 */
public final class DiskAccount {
  /**
   * How long a disk must look full before it counts as full, because a file system may report the
   * space of a deleted file late.
   */
  private static final long FULL_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Writes that have waited this long for disk space are refused. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final MemoryBudget memory;
  private final WriteRefusal writeRefusal;
  private final PausedCommands pausedCommands;
  private final LongSupplier nanos;
  private long fullSinceOffset = Long.MAX_VALUE;

  // The last times at which the disk had room, no writes had to wait, and a snapshot was in
  // progress.
  private long hadRoomNanos;
  private long wroteFreelyNanos;
  private long tookSnapshotNanos;

  /**
   * The size of the data at one moment.
   *
   * @param logged {@link DiskQuota#logged}
   * @param stored {@link MemoryBudget#storedAnywhere}
   * @param offset the end of the log, on the scale of {@link SnapshotSize#offset}
   */
  public record Usage(long logged, long stored, long offset) {}

  public DiskAccount(
      MemoryBudget memory,
      WriteRefusal writeRefusal,
      PausedCommands pausedCommands,
      LongSupplier nanos) {
    this.memory = memory;
    this.writeRefusal = writeRefusal;
    this.pausedCommands = pausedCommands;
    this.nanos = nanos;
    wroteFreelyNanos = nanos.getAsLong();
    tookSnapshotNanos = wroteFreelyNanos;
    hadRoomNanos = wroteFreelyNanos - FULL_DELAY_NANOS;
  }

  private long since(long then) {
    return nanos.getAsLong() - then;
  }

  /**
   * Estimates the size of the next snapshot. It is no larger than the data in memory and in the
   * cache, nor than the last snapshot plus all changes since. Changes that were logged while the
   * disk was full are not counted, because they cannot have added data.
   */
  public DiskRoom estimate(DiskSpace space, SnapshotSize last, Usage now) {
    long dataBytes = now.stored - memory.startup();
    long logged = Math.min(now.offset, fullSinceOffset) - last.offset();
    long growth = Math.max(0, Math.max(logged, dataBytes - last.dataBytes()));
    return new DiskRoom(
        space,
        Math.min(dataBytes, last.bytes()),
        Math.min(dataBytes, last.bytes() + growth),
        memory.backlog().possibleGrowth());
  }

  /**
   * Keeps the cache of waiting jobs out of the room for the next snapshot.
   *
   * @param free the most by which it can grow before another file has to be removed
   * @param others the disks of the other members of its group, which must hold the same jobs
   */
  public void limitCache(DiskRoom room, long free, List<DiskRoom> others) {
    BacklogLimiter backlog = memory.backlog();
    backlog.fitInto(room.forCache(backlog.cache().fileBytes(), free, others));
  }

  /**
   * Decides whether the disk has no room for more data. Recovering takes more free space than
   * staying clear of that. The higher threshold also applies at startup and while another member is
   * full, so that members with equal disks agree.
   *
   * @param refusesEntries whether it is too full for the leader's entries
   */
  public boolean updateFull(DiskRoom room, boolean refusesEntries, boolean isAnotherFull) {
    if (!refusesEntries && !room.isFull(isAnotherFull || since(hadRoomNanos) >= FULL_DELAY_NANOS)) {
      hadRoomNanos = nanos.getAsLong();
    }
    return since(hadRoomNanos) >= FULL_DELAY_NANOS;
  }

  /**
   * Lets writes use a grant, and refuses all of them if waiting for the next one is in vain.
   *
   * @param measured the data when the disk was measured
   * @param isExhausted whether no compaction can free space
   * @return how long writes have been waiting for room; negative if they are not
   */
  public long apply(Grant grant, Usage measured, boolean isExhausted) {
    fullSinceOffset = grant.isFull() ? Math.min(fullSinceOffset, measured.offset) : Long.MAX_VALUE;
    DiskQuota quota = memory.disk();
    if (quota.grant(grant, measured.logged, measured.stored)) {
      pausedCommands.release();
    }
    if (!quota.isSpent()) {
      wroteFreelyNanos = nanos.getAsLong();
      writeRefusal.logIsFull(false);
      return -1;
    }
    long waited = since(wroteFreelyNanos);
    writeRefusal.logIsFull(waited > (grant.isFull() && isExhausted ? 0 : MAX_WAIT_NANOS));
    return waited;
  }

  /**
   * Describes what has happened since a snapshot.
   *
   * @param isBusy whether another is being taken
   */
  public LastSnapshot progressSince(SnapshotSize last, long logStart, Usage now, boolean isBusy) {
    if (isBusy) {
      tookSnapshotNanos = nanos.getAsLong();
    }
    return new LastSnapshot(
        last.bytes(),
        logStart,
        now.offset - last.offset(),
        last.dataBytes() - (now.stored - memory.startup()),
        since(tookSnapshotNanos));
  }
}
