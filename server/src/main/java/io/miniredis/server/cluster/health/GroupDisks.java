package io.miniredis.server.cluster.health;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.memory.DiskQuota.Grant;
import io.miniredis.server.engine.space.DiskRoom;
import io.miniredis.server.engine.space.DiskSpace;
import io.miniredis.server.engine.space.LastSnapshot;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Derives a group's decisions about disk space from the reports of its members. It has no side
 * effects; {@link DiskLimits} applies the results.
 *
 * @param size the number of members, including those that do not answer
 * @param others the other members that answer
 * @param wanted the size of the largest write that is waiting for space
 */
record GroupDisks(int size, Member own, List<Member> others, long wanted) {
  /**
   * The minimum pause between the snapshots that the leader takes for a follower with a full disk,
   * which stores no log entries and can only catch up from a snapshot.
   */
  private static final long CATCH_UP_NANOS = SECONDS.toNanos(1);

  /**
   * The disk state of one member.
   *
   * @param isFull whether it has the {@code disk-full} alarm
   * @param mayLead whether it could lead, apart from its disk
   * @param offset its replication offset
   * @param lag the bytes of changes that it has not stored yet
   */
  record Member(
      NodeAddress address, DiskRoom room, boolean isFull, boolean mayLead, long offset, long lag) {
    Member withoutLimit() {
      return new Member(address, room.on(DiskSpace.UNLIMITED), false, mayLead, offset, lag);
    }
  }

  /**
   * Returns the disk space that a follower keeps free for the leader's snapshot; 0 if a majority
   * needs this follower to store entries.
   */
  static long toKeepFree(int size, DiskRoom own, List<Member> others) {
    long storing = others.stream().filter(other -> other.room.takesEntries()).count();
    return 2 * storing > size ? own.toKeepFree() : 0;
  }

  /**
   * Returns the members to which the leader should transfer the leadership, because its disk is
   * full or a waiting write fits only on theirs.
   */
  List<NodeAddress> successors() {
    boolean isTooSmall =
        wanted > Math.max(0, own.room.largestWrite(false)) && wanted <= largestWriteWithoutLeader();
    return withRoom()
        .filter(other -> own.isFull || (isTooSmall && other.room.largestWrite(false) >= wanted))
        .map(Member::address)
        .toList();
  }

  private Stream<Member> withRoom() {
    return others.stream()
        .filter(other -> other.mayLead && !other.isFull && !other.room.isFull(true));
  }

  private long largestWriteWithoutLeader() {
    return withRoom()
        .map(other -> other.room.largestWrite(false))
        .sorted(Comparator.reverseOrder())
        .skip(size / 2)
        .findFirst()
        .orElse(0L);
  }

  /**
   * Whether the group counts as full: no majority of its members has disk space for more data, or
   * no member with space can lead.
   */
  boolean areFull() {
    long full = countFull();
    return (own.isFull && successors().isEmpty())
        || (full > 0 && 2 * (others.size() + 1 - full) <= size);
  }

  private long countFull() {
    return others.stream().filter(Member::isFull).count() + (own.isFull ? 1 : 0);
  }

  /**
   * Returns how many bytes this member may write as the leader, given its own disk space and that
   * of a majority.
   */
  Grant grant() {
    boolean isFull = areFull();
    List<Member> counted = others.stream().filter(other -> isFull || !other.isFull).toList();
    // A leader whose disk is full is about to transfer the leadership. Ignore its own disk, so that
    // large writes wait for its successor instead of being refused.
    Member sizing = !isFull && own.room.isFull(false) ? own.withoutLimit() : own;
    return new Grant(
        ofMajority(own, counted, each -> each.room.allowance(each.lag, isFull || each.isFull)),
        Math.max(
            ofMajority(sizing, counted, each -> each.room.largestWrite(isFull || each.isFull)),
            largestWriteWithoutLeader()),
        isFull,
        !isFull || ofMajority(own, counted, each -> each.room.reserveForJobs()) > 0);
  }

  /** Returns the highest value that both the leader and enough followers for a majority reach. */
  private long ofMajority(Member leader, List<Member> followers, ToLongFunction<Member> value) {
    return followers.stream()
        .map(value::applyAsLong)
        .sorted(Comparator.reverseOrder())
        .limit(size / 2)
        .reduce(value.applyAsLong(leader), Math::min);
  }

  /** Whether the disks are so full that no compaction can unblock the waiting writes. */
  boolean areExhausted() {
    return ofMajority(own, others, each -> each.room.isExhausted() ? 0 : 1) == 0;
  }

  /**
   * Whether the leader should take a snapshot early, to free disk space by compacting the log.
   *
   * @param waitedNanos how long writes have been waiting for room; negative if they are not
   */
  boolean needSnapshot(LastSnapshot last, long waitedNanos) {
    boolean helpsOthers =
        others.stream()
            .anyMatch(other ->
                storesEntries(other)
                    ? other.room.needsCompaction(last.logged())
                    : catchesUpBySnapshot(other, last));
    return own.room.needsSnapshot(
        last, areExhausted() ? -1 : waitedNanos, countFull() > 0, helpsOthers);
  }

  /**
   * Whether a follower still stores log entries. One with a full disk does so only if the leader's
   * disk is full too, and while it still has space to receive a snapshot.
   */
  private boolean storesEntries(Member other) {
    return !other.isFull || (own.isFull && other.room.space().free() >= other.room.toKeepFree());
  }

  /**
   * Whether a new snapshot would help a follower that has stopped storing log entries because its
   * disk is full. It needs a snapshot that fits on its disk, and Raft sends one only once the log
   * no longer has the missing entries.
   */
  private boolean catchesUpBySnapshot(Member other, LastSnapshot last) {
    boolean lastIsTooLarge = last.logged() > 0 && last.bytes() >= other.room.space().free();
    return other.room.canInstallSnapshot(own.isFull)
        && other.offset < own.offset
        && (other.offset >= last.logStart() || lastIsTooLarge)
        && last.ageNanos() > CATCH_UP_NANOS;
  }
}
