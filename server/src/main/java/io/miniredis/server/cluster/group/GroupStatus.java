package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The part of a node's status that concerns its own group. Immutable.
 *
 * @param pendingLeader the member that Raft has elected, if {@code role} does not show it for a
 *     while, as during a load; else null. It may be this node
 */
public record GroupStatus(
    GroupRole role, @Nullable NodeAddress pendingLeader, Alarms alarms, Set<Flag> flags) {
  public static final GroupStatus INITIAL =
      new GroupStatus(GroupRole.LEADERLESS, null, Alarms.NONE, Set.of());

  static final long NOT_ELECTED = -1;

  /** A condition of the member that is independent of its role. */
  public enum Flag {
    /** The data in memory has changes that the log may lack, or is being rebuilt from the log. */
    DIRTY,
    /** The data is being loaded from a snapshot, the log or a new group's initial files. */
    LOADING,
    /**
     * This node has not yet learned the group's common time ({@link GroupClock}), on which key
     * expiry depends, so it serves no data.
     */
    LACKS_TIME,
    /**
     * At some time since its start, this node has served as the leader, or has had all the leader's
     * writes.
     */
    WAS_CURRENT,
    /**
     * This follower has a leader, but for several seconds it has been unable to confirm, by a
     * {@link ReadIndex} request, that it has the leader's latest writes.
     */
    READS_OVERDUE,
    /** An election is overdue although a majority runs, since none of them may be promoted. */
    LACKS_CANDIDATE
  }

  /** Holds the current status. Thread-safe; no method blocks. */
  public interface Holder {
    GroupStatus member();

    /**
     * Updates the status atomically, and returns the previous value. The function may be called
     * more than once.
     */
    GroupStatus changeMember(UnaryOperator<GroupStatus> change);
  }

  public boolean is(Flag flag) {
    return flags.contains(flag);
  }

  /** Returns the current leadership if this node is serving commands as the leader, else null. */
  public @Nullable Leadership serving() {
    return role instanceof GroupRole.Serving serving ? serving.leadership() : null;
  }

  /**
   * Returns the leader, or null if none is known. It is this node only once this node is serving.
   */
  public @Nullable NodeAddress leader() {
    return role instanceof GroupRole.Serving serving ? serving.self() : otherLeader();
  }

  /**
   * Returns the leader that this node reports to clients and operators, or null if it knows none.
   * Unlike {@link #leader}, it includes one that is elected but does not serve yet.
   */
  public @Nullable NodeAddress electedLeader() {
    NodeAddress leader = leader();
    return leader != null ? leader : pendingLeader;
  }

  /** The leader that this node follows, or null. */
  public @Nullable NodeAddress otherLeader() {
    return role instanceof GroupRole.Following following ? following.leader() : null;
  }

  /**
   * Whether this node has not caught up since it started, so that it may lack any amount of data.
   */
  public boolean isStarting() {
    return !is(Flag.WAS_CURRENT);
  }

  /** Whether the data in memory may differ from the committed log. */
  public boolean isDirty() {
    return is(Flag.DIRTY);
  }

  /** Whether this node may have to load a snapshot, or replay a long log, before it could serve. */
  public boolean mustLoad() {
    return isDirty() || isStarting();
  }

  /** The term in which the log regards this node as the leader, or {@link #NOT_ELECTED}. */
  long electedTerm() {
    if (role instanceof GroupRole.Leading leading) {
      return leading.leadership().term();
    }
    return role instanceof GroupRole.Elected elected ? elected.term() : NOT_ELECTED;
  }

  public GroupStatus with(GroupRole next) {
    return new GroupStatus(next, pendingLeader, alarms, flags);
  }

  public GroupStatus withPendingLeader(@Nullable NodeAddress next) {
    return new GroupStatus(role, next, alarms, flags);
  }

  public GroupStatus with(Alarms next) {
    return new GroupStatus(role, pendingLeader, next, flags);
  }

  public GroupStatus with(Flag flag, boolean isOn) {
    Set<Flag> next = EnumSet.allOf(Flag.class);
    next.removeIf(each -> each == flag ? !isOn : !is(each));
    return new GroupStatus(role, pendingLeader, alarms, Collections.unmodifiableSet(next));
  }
}
