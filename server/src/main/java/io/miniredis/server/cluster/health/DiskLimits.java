package io.miniredis.server.cluster.health;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.group.SnapshotHistory;
import io.miniredis.server.cluster.health.GroupDisks.LastSnapshot;
import io.miniredis.server.cluster.health.GroupDisks.Member;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.DiskQuota.Grant;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.space.DiskRoom;
import io.miniredis.server.engine.space.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies a group's policy for disk space. It runs on the control loop.
 *
 * <p>Members store the same entries, so disks of equal size fill up together. Only a snapshot frees
 * space, and it is written while the old one still exists. So the leader never lets the log use the
 * space that the next snapshots need, and a group that has filled its own disks can always compact.
 * {@link DiskRoom} does the arithmetic for one disk, and {@link GroupDisks} makes the decisions;
 * this class measures and acts. As space runs out:
 *
 * <ol>
 *   <li>The leader takes snapshots early.
 *   <li>Writes wait for a snapshot that is in progress.
 *   <li>A member for which compaction cannot free enough space raises {@link Alarm#DISK_FULL}.
 *       While a majority has space, it gives up the leadership, and stops storing entries before it
 *       loses the space for the leader's snapshot.
 *   <li>Without such a majority, writes that add data are refused.
 *   <li>If other files have taken the space for snapshots, deletions use up the members' reserves.
 *       After that all writes are refused, and nothing expires.
 * </ol>
 *
 * <p>None of this is stored: each tick derives it from the disks, so it ends when there is space
 * again.
 */
public final class DiskLimits {
  /**
   * How long a disk must look full before the {@code disk-full} alarm is raised, because a file
   * system may report the space of a deleted file late.
   */
  private static final long ALARM_DELAY_NANOS = SECONDS.toNanos(1);

  /**
   * How long the disk space check is skipped while all members' disks are far from full. It must be
   * less than {@link #ALARM_DELAY_NANOS}.
   */
  private static final long AMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

  /** Writes that have waited this long for disk space are refused. */
  private static final long MAX_WAIT_NANOS = SECONDS.toNanos(30);

  private final NodeAddress self;
  private final GroupMember member;
  private final GroupLog log;
  private final Heartbeats heartbeats;
  private final MemoryBudget memory;
  private final WriteRefusal writeRefusal;
  private final PausedCommands pausedCommands;
  private final ControlLoop loop;
  private final Runnable askMembers;
  private volatile List<NodeAddress> successors = List.of();
  private long fullSinceOffset = Long.MAX_VALUE;
  private @Nullable Leadership decidedFor;
  private long decidedNanos;
  private boolean wasAmple; // whether all members had ample space

  // The last times at which the disk had room, no writes had to wait, and a snapshot was in
  // progress.
  private long hadRoomNanos;
  private long wroteFreelyNanos;
  private long tookSnapshotNanos;

  public DiskLimits(
      NodeAddress self,
      GroupMember member,
      GroupLog log,
      Heartbeats heartbeats,
      MemoryBudget memory,
      WriteRefusal writeRefusal,
      PausedCommands pausedCommands,
      ControlLoop loop) {
    this.self = self;
    this.member = member;
    this.log = log;
    this.heartbeats = heartbeats;
    this.memory = memory;
    this.writeRefusal = writeRefusal;
    this.pausedCommands = pausedCommands;
    this.loop = loop;
    askMembers = loop.coalescing(heartbeats::askMembers);
    hadRoomNanos = loop.nanos() - ALARM_DELAY_NANOS;
    wroteFreelyNanos = loop.nanos();
    tookSnapshotNanos = loop.nanos();
  }

  /**
   * Returns the members that should lead instead of this one, because they have disk space that it
   * lacks. Any thread may call it.
   */
  List<NodeAddress> successors() {
    return successors;
  }

  /** Whether the disks of all members of the group are far from full. */
  public boolean hasAmpleSpace() {
    return wasAmple || log.diskSpace().equals(DiskSpace.UNLIMITED);
  }

  public void tick() {
    loop.assertInLoop();
    DiskSpace space = log.diskSpace();
    if (space.equals(DiskSpace.UNLIMITED)) {
      return;
    }
    DiskQuota quota = memory.disk();
    Leadership leadership = member.serving();
    if (leadership == decidedFor
        && wasAmple
        && space.hasAmpleSpace()
        && !quota.isSpent()
        && since(decidedNanos) < AMPLE_NANOS) {
      return;
    }
    long logged = quota.logged();
    long stored = memory.stored();
    long uncommitted = leadership == null ? 0 : leadership.uncommittedBytes();
    long offset = member.offset() + uncommitted;
    DiskRoom room = estimate(space, stored - memory.startup(), offset);
    List<Member> others = others(room, uncommitted);

    int size = member.members().size();
    long kept = leadership == null ? GroupDisks.toKeepFree(size, room, others) : 0;
    log.keepFree(kept);
    boolean hasAlarm = updateAlarm(room, kept > 0 && space.free() < kept, others);
    Member own =
        new Member(self, room, hasAlarm, /* mayLead= */ true, member.offset(), uncommitted);

    GroupDisks disks = new GroupDisks(size, own, others, quota.wanted());
    successors = disks.successors();
    decidedFor = leadership;
    decidedNanos = loop.nanos();
    wasAmple =
        !hasAlarm
            && space.hasAmpleSpace()
            && others.size() == size - 1
            && others.stream().allMatch(other -> other.room().space().hasAmpleSpace());
    boolean isFull = disks.areFull();
    fullSinceOffset = isFull ? Math.min(fullSinceOffset, offset) : Long.MAX_VALUE;

    Grant grant = leadership == null ? Grant.unlimited(isFull) : disks.grant();
    if (quota.grant(grant, logged, stored)) {
      pausedCommands.release();
    }
    boolean writesWait = quota.isSpent();
    if (!writesWait) {
      wroteFreelyNanos = loop.nanos();
    }
    long waited = since(wroteFreelyNanos);
    writeRefusal.logIsFull(waited > (isFull && disks.areExhausted() ? 0 : MAX_WAIT_NANOS));
    member.compactEarly(
        leadership != null && disks.needSnapshot(lastSnapshot(offset), writesWait ? waited : -1));
    if (leadership != null && (grant.bytes() < grant.largest() / 2 || quota.isSpent())) {
      // Space is running out, so ask the members for their free disk space now: their last
      // heartbeats may be a second old.
      askMembers.run();
    }
  }

  private long since(long nanos) {
    return loop.nanos() - nanos;
  }

  /**
   * Estimates the size of the next snapshot. It is no larger than the data in memory, nor than the
   * last snapshot plus all changes since. Changes that were logged while the disks were full are
   * not counted, because they cannot have added data.
   */
  private DiskRoom estimate(DiskSpace space, long heapBytes, long offset) {
    SnapshotHistory.Snapshot last = member.snapshots().last();
    long logged = Math.min(offset, fullSinceOffset) - last.offset();
    long growth = Math.max(0, Math.max(logged, heapBytes - last.heapBytes()));
    return new DiskRoom(
        space, Math.min(heapBytes, last.bytes()), Math.min(heapBytes, last.bytes() + growth));
  }

  /**
   * Returns the disk state of the other members that answer. They have the same data, so this
   * member's estimate of the next snapshot's size applies to them too.
   */
  private List<Member> others(DiskRoom own, long uncommitted) {
    List<Member> others = new ArrayList<>();
    for (var report : heartbeats.memberReports().entrySet()) {
      NodeAddress each = report.getKey();
      DiskSpace space = report.getValue().diskSpace();
      if (!space.equals(DiskSpace.UNLIMITED)) {
        long offset = heartbeats.link(each).offset();
        long behind = Math.max(0, member.offset() - offset);
        others.add(
            new Member(
                each,
                own.on(space),
                heartbeats.hasAlarm(each, Alarm.DISK_FULL),
                heartbeats.isEligible(each),
                offset,
                uncommitted + Math.min(behind, own.space().log())));
      }
    }
    return others;
  }

  /**
   * Raises or clears the {@code disk-full} alarm, and returns whether it is active. Clearing the
   * alarm takes more free space than avoiding it. That higher threshold also applies at startup and
   * while another member is full, so that members with equal disks agree.
   */
  private boolean updateAlarm(DiskRoom room, boolean refusesEntries, List<Member> others) {
    boolean wasFull =
        since(hadRoomNanos) >= ALARM_DELAY_NANOS || others.stream().anyMatch(Member::isFull);
    if (!refusesEntries && !room.isFull(wasFull)) {
      hadRoomNanos = loop.nanos();
      member.clear(Alarm.DISK_FULL);
    } else if (since(hadRoomNanos) >= ALARM_DELAY_NANOS) {
      member.raise(
          Alarm.DISK_FULL,
          "the disk has no room for more data: "
              + (Math.max(0, room.space().free()) >> 20)
              + " MiB are free for the Raft log and the next snapshot of up to "
              + (room.mostBytes() >> 20)
              + " MiB. Free or add disk space, or delete keys. Unless a majority of the members"
              + " has room, writes that add data are refused");
    }
    return member.alarms().isActive(Alarm.DISK_FULL);
  }

  private LastSnapshot lastSnapshot(long offset) {
    SnapshotHistory snapshots = member.snapshots();
    if (snapshots.isBusy()) {
      tookSnapshotNanos = loop.nanos();
    }
    SnapshotHistory.Snapshot last = snapshots.last();
    return new LastSnapshot(
        last.bytes(),
        snapshots.logStart(),
        offset - last.offset(),
        last.heapBytes() - (memory.stored() - memory.startup()),
        since(tookSnapshotNanos));
  }
}
