package io.miniredis.server.cluster.health;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.Leadership;
import io.miniredis.server.cluster.group.SnapshotHistory;
import io.miniredis.server.cluster.spi.DiskSpace;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.DiskQuota.Grant;
import io.miniredis.server.engine.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The owner of a group's policy for disk space. For the control loop.
 *
 * <p>Members store the same entries, so equal disks fill together. Only a snapshot frees space, and
 * it is written beside the old one. So the leader never lets the log take the room of the next
 * snapshots: a group that has filled its own disks can always compact. {@link DiskRoom} has the
 * arithmetic. As the room shrinks:
 *
 * <ol>
 *   <li>The leader takes snapshots early.
 *   <li>Writes wait for a snapshot that is under way.
 *   <li>A member for which compaction cannot make enough room raises {@link Alarm#DISK_FULL}. While
 *       a majority has room, it gives up the lead, and falls behind before it loses the room for
 *       the leader's snapshot.
 *   <li>Without such a majority, writes that add data are refused.
 *   <li>If other files have taken the room for snapshots, deletions use up the members' reserves.
 *       Then all writes are refused, and nothing expires.
 * </ol>
 *
 * <p>None of this is stored: each tick derives it from the disks, so it ends when there is room.
 */
public final class DiskLimits {
  /** A file system may report the space of a deleted file late. */
  private static final long ALARM_DELAY_NANOS = SECONDS.toNanos(1);

  private static final long MAX_WAIT_NANOS = SECONDS.toNanos(30);
  private static final long SETTLE_NANOS = MILLISECONDS.toNanos(150); // for reports of a snapshot
  private static final long RETRY_NANOS = SECONDS.toNanos(10); // of a snapshot that may not fit

  /**
   * @param lag bytes of changes that the member has yet to store
   */
  private record Member(NodeAddress address, DiskRoom room, boolean isFull, long lag) {
    Member withoutLimit() {
      return new Member(address, room.on(DiskSpace.UNLIMITED), false, lag);
    }
  }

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

  // the last times at which something was true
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

  /** The members that should lead instead of this one, since only they have room. Any thread. */
  List<NodeAddress> successors() {
    return successors;
  }

  public void tick() {
    DiskSpace space = log.diskSpace();
    if (space.equals(DiskSpace.UNLIMITED)) {
      return;
    }
    DiskQuota quota = memory.disk();
    long logged = quota.logged();
    long stored = memory.stored();
    Leadership leadership = member.serving();
    long uncommitted = leadership == null ? 0 : leadership.uncommittedBytes();
    long offset = member.offset() + uncommitted;
    DiskRoom room = estimate(space, stored - memory.startup(), offset);
    List<Member> others = others(room, uncommitted);

    boolean isNeeded =
        !isMajority(others.stream().filter(other -> other.room.takesEntries()).count());
    long kept = leadership == null && !isNeeded ? room.toKeepFree() : 0;
    log.keepFree(kept);
    Member own =
        new Member(
            self, room, updateAlarm(room, kept > 0 && space.free() < kept, others), uncommitted);
    successors = successors(own, others, quota.wanted());
    boolean isFull = isGroupFull(own, others);
    fullSinceOffset = isFull ? Math.min(fullSinceOffset, offset) : Long.MAX_VALUE;

    Grant grant = leadership == null ? Grant.unlimited(isFull) : grant(own, others, isFull);
    if (quota.grant(grant, logged, stored)) {
      pausedCommands.release();
    }
    if (!quota.isSpent()) {
      wroteFreelyNanos = loop.nanos();
    }
    writeRefusal.logIsFull(
        since(wroteFreelyNanos) > (isFull && isHopeless(own, others) ? 0 : MAX_WAIT_NANOS));
    member.compactEarly(leadership != null && isSnapshotDue(own, others, offset));
    if (leadership != null && (grant.bytes() < grant.largest() / 2 || quota.isSpent())) {
      askMembers.run(); // their space may be a second old
    }
  }

  private long since(long nanos) {
    return loop.nanos() - nanos;
  }

  /**
   * The next snapshot is no larger than the data in memory, nor than the last one with all changes
   * since. Changes while the disks are full add nothing.
   */
  private DiskRoom estimate(DiskSpace space, long heapBytes, long offset) {
    SnapshotHistory.Snapshot last = member.snapshots().last();
    long logged = Math.min(offset, fullSinceOffset) - last.offset();
    long growth = Math.max(0, Math.max(logged, heapBytes - last.heapBytes()));
    return new DiskRoom(
        space, Math.min(heapBytes, last.bytes()), Math.min(heapBytes, last.bytes() + growth));
  }

  /** The other members that answer. They have the same data, so the same estimate applies. */
  private List<Member> others(DiskRoom own, long uncommitted) {
    List<Member> others = new ArrayList<>();
    for (NodeAddress each : member.members()) {
      if (!each.equals(self) && heartbeats.link(each).connected()) {
        MemberReport report = heartbeats.report(each);
        if (report != null && !report.diskSpace().equals(DiskSpace.UNLIMITED)) {
          long behind = Math.max(0, member.offset() - heartbeats.link(each).offset());
          others.add(
              new Member(
                  each,
                  own.on(report.diskSpace()),
                  heartbeats.hasAlarm(each, Alarm.DISK_FULL),
                  uncommitted + Math.min(behind, own.space().log())));
        }
      }
    }
    return others;
  }

  private boolean isMajority(long count) {
    return 2 * count > member.members().size();
  }

  /**
   * Raises or clears the alarm, and returns whether it is active. The higher threshold also applies
   * at the start and while another member is full, so that equal disks agree.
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

  /** A leader gives way if it is full, or if a waiting write fits only on the other members. */
  private List<NodeAddress> successors(Member own, List<Member> others, long wanted) {
    boolean isTooSmall =
        wanted > Math.max(0, own.room.largestWrite(false))
            && wanted <= largestWriteWithoutLeader(others);
    return withRoom(others)
        .filter(other -> own.isFull || (isTooSmall && other.room.largestWrite(false) >= wanted))
        .map(Member::address)
        .toList();
  }

  private Stream<Member> withRoom(List<Member> others) {
    return others.stream()
        .filter(other -> !other.isFull && !other.room.isFull(true))
        .filter(other -> heartbeats.isEligible(other.address));
  }

  private long largestWriteWithoutLeader(List<Member> others) {
    return withRoom(others)
        .map(other -> other.room.largestWrite(false))
        .sorted(Comparator.reverseOrder())
        .skip(member.members().size() / 2)
        .findFirst()
        .orElse(0L);
  }

  /** Whether there is no majority with room, or no member with room that can lead it. */
  private boolean isGroupFull(Member own, List<Member> others) {
    long full = others.stream().filter(Member::isFull).count() + (own.isFull ? 1 : 0);
    return (own.isFull && successors.isEmpty())
        || (full > 0 && !isMajority(others.size() + 1 - full));
  }

  private Grant grant(Member own, List<Member> others, boolean isFull) {
    List<Member> counted = others.stream().filter(other -> isFull || !other.isFull).toList();
    // a leader that is about to hand over holds large writes for its successor
    Member sizing = !isFull && own.room.isFull(false) ? own.withoutLimit() : own;
    return new Grant(
        ofMajority(own, counted, each -> each.room.allowance(each.lag, isFull || each.isFull)),
        Math.max(
            ofMajority(sizing, counted, each -> each.room.largestWrite(isFull || each.isFull)),
            largestWriteWithoutLeader(others)),
        isFull,
        !isFull || ofMajority(own, counted, each -> each.room.reserveForJobs()) > 0);
  }

  /** The highest value that this member and enough others for a majority reach. */
  private long ofMajority(Member own, List<Member> others, ToLongFunction<Member> value) {
    return others.stream()
        .map(value::applyAsLong)
        .sorted(Comparator.reverseOrder())
        .limit(member.members().size() / 2)
        .reduce(value.applyAsLong(own), Math::min);
  }

  /** Whether no compaction will let writes that wait go on. */
  private boolean isHopeless(Member own, List<Member> others) {
    return ofMajority(own, others, each -> each.room.canCompact() ? 1 : each.room.spare()) <= 0;
  }

  private boolean isSnapshotDue(Member own, List<Member> others, long offset) {
    SnapshotHistory snapshots = member.snapshots();
    if (snapshots.isBusy()) {
      tookSnapshotNanos = loop.nanos();
    }
    long pause = since(tookSnapshotNanos);
    long logged = offset - snapshots.last().offset();
    DiskRoom room = own.room;
    if (pause < SETTLE_NANOS) {
      return false;
    }
    if (!room.fitsSnapshot()) { // the estimate may be too high
      return room.mayFitSnapshot() && logged > 0 && pause > RETRY_NANOS;
    }
    if (memory.disk().isSpent() && !isHopeless(own, others)) {
      return pause > since(wroteFreelyNanos) / 4; // a backoff, if snapshots do not help
    }
    long deleted = snapshots.last().heapBytes() - (memory.stored() - memory.startup());
    boolean anyIsFull = own.isFull || others.stream().anyMatch(Member::isFull);
    return (anyIsFull && logged > 0 && deleted > room.space().margin() / 4)
        || room.needsCompaction(logged)
        || others.stream().anyMatch(other -> needsSnapshot(other, logged, own.isFull));
  }

  /**
   * A follower that has stopped storing entries needs a snapshot that fits, and gets it only once
   * the log no longer has those entries.
   */
  private boolean needsSnapshot(Member other, long logged, boolean leaderIsFull) {
    boolean keepsUp = other.room.space().free() >= other.room.toKeepFree();
    if (!other.isFull || (leaderIsFull && keepsUp)) {
      return other.room.needsCompaction(logged);
    }
    long offset = heartbeats.link(other.address).offset();
    SnapshotHistory snapshots = member.snapshots();
    boolean lastIsTooLarge = logged > 0 && snapshots.last().bytes() >= other.room.space().free();
    return other.room.canInstallSnapshot(leaderIsFull)
        && offset < member.offset()
        && (offset >= snapshots.logStart() || lastIsTooLarge)
        && since(tookSnapshotNanos) > ALARM_DELAY_NANOS;
  }
}
