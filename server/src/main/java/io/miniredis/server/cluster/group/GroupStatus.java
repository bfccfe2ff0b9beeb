package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.spi.NodeAddress;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The part of a node's status that concerns its own group. Immutable. */
public record GroupStatus(GroupRole role, Alarms alarms, Set<Flag> flags) {
  public static final GroupStatus INITIAL =
      new GroupStatus(GroupRole.LEADERLESS, Alarms.NONE, Set.of());

  static final long NOT_ELECTED = -1;

  /** A fact that may hold in any role. */
  public enum Flag {
    /** The memory has changes that the log may lack, or is being rebuilt. */
    DIRTY,
    /** This node has not got the time of its {@link GroupClock} yet, so it serves no data. */
    LACKS_TIME,
    /** Since its start, this node has served, or has had all writes of a leader. */
    WAS_CURRENT,
    /** No round of the {@link ReadIndex} has passed for seconds, though there is a leader. */
    READS_OVERDUE
  }

  /** Keeps the current value. Thread-safe; no method blocks. */
  public interface Holder {
    GroupStatus member();

    /** Applies a change atomically, which may run more than once. Returns the previous value. */
    GroupStatus changeMember(UnaryOperator<GroupStatus> change);
  }

  public boolean is(Flag flag) {
    return flags.contains(flag);
  }

  /** The leadership in which this node runs commands, or null. */
  public @Nullable Leadership serving() {
    return role instanceof GroupRole.Serving serving ? serving.leadership() : null;
  }

  /** The leader; this node only while it serves. */
  public @Nullable NodeAddress leader() {
    return role instanceof GroupRole.Serving serving ? serving.self() : otherLeader();
  }

  /** The leader that this node follows, or null. */
  public @Nullable NodeAddress otherLeader() {
    return role instanceof GroupRole.Following following ? following.leader() : null;
  }

  /** Whether this node has never been current since its start, so that it may lack any data. */
  public boolean isStarting() {
    return !is(Flag.WAS_CURRENT);
  }

  /** Whether the memory may differ from the log. */
  public boolean isDirty() {
    return is(Flag.DIRTY);
  }

  /** Whether it may have to load a snapshot, or replay a long log, before it could serve. */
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
    return new GroupStatus(next, alarms, flags);
  }

  public GroupStatus with(Alarms next) {
    return new GroupStatus(role, next, flags);
  }

  public GroupStatus with(Flag flag, boolean isOn) {
    Set<Flag> next = EnumSet.allOf(Flag.class);
    next.removeIf(each -> each == flag ? !isOn : !is(each));
    return new GroupStatus(role, alarms, Collections.unmodifiableSet(next));
  }
}
