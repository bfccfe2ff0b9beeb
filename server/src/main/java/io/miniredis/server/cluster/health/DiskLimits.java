package io.miniredis.server.cluster.health;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.group.SnapshotHistory;
import io.miniredis.server.cluster.health.GroupDisks.Member;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.DiskQuota.Grant;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.space.DiskAccount;
import io.miniredis.server.engine.space.DiskRoom;
import io.miniredis.server.engine.space.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies a group's policy for disk space. It runs on the control loop.
 *
 * <p>Members store the same entries, so disks of equal size fill up together. Each keeps a {@link
 * DiskAccount}, {@link GroupDisks} makes the decisions, and this class acts on them. A member for
 * which compaction cannot free enough space raises {@link Alarm#DISK_FULL}. While a majority has
 * space, it gives up the leadership, and stops storing entries before it loses the space for the
 * leader's snapshot. Without such a majority, writes that add data are refused.
 */
public final class DiskLimits {
  /**
   * How long the disk space check is skipped while all members' disks are far from full. It must be
   * less than the second for which a disk must look full.
   */
  private static final long AMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

  private final NodeAddress self;
  private final GroupMember member;
  private final GroupLog log;
  private final Heartbeats heartbeats;
  private final MemoryBudget memory;
  private final DiskAccount account;
  private final ControlLoop loop;
  private final Runnable askMembers;
  private volatile List<NodeAddress> successors = List.of();
  private @Nullable Leadership decidedFor;
  private long decidedNanos;
  private boolean wasAmple; // whether all members had ample space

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
    account = new DiskAccount(memory, writeRefusal, pausedCommands, loop::nanos);
    this.loop = loop;
    askMembers = loop.coalescing(heartbeats::askMembers);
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
        && loop.nanos() - decidedNanos < AMPLE_NANOS) {
      return;
    }
    long uncommitted = leadership == null ? 0 : leadership.uncommittedBytes();
    var usage =
        new DiskAccount.Usage(
            quota.logged(), memory.storedAnywhere(), member.offset() + uncommitted);
    SnapshotHistory snapshots = member.snapshots();
    DiskRoom room = account.estimate(space, snapshots.last(), usage);
    List<Member> others = others(room, uncommitted);
    account.limitCache(room, Long.MAX_VALUE, others.stream().map(Member::room).toList());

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
    Grant grant = leadership == null ? Grant.unlimited(disks.areFull()) : disks.grant();
    long waited = account.apply(grant, usage, disks.areExhausted());
    member.compactEarly(
        leadership != null
            && disks.needSnapshot(
                account.progressSince(
                    snapshots.last(), snapshots.logStart(), usage, snapshots.isBusy()),
                waited));
    if (leadership != null && (grant.bytes() < grant.largest() / 2 || quota.isSpent())) {
      // Space is running out, so ask the members for their free disk space now: their last
      // heartbeats may be a second old.
      askMembers.run();
    }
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

  /** Raises or clears the {@code disk-full} alarm, and returns whether it is active. */
  private boolean updateAlarm(DiskRoom room, boolean refusesEntries, List<Member> others) {
    if (!account.updateFull(room, refusesEntries, others.stream().anyMatch(Member::isFull))) {
      member.clear(Alarm.DISK_FULL);
    } else {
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
}
