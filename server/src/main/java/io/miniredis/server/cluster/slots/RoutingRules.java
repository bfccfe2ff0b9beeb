package io.miniredis.server.cluster.slots;

import static io.miniredis.server.engine.client.ClusterRouting.WAIT;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.miniredis.server.cluster.gossip.NodeStatus;
import io.miniredis.server.cluster.gossip.NodeStatus.Wait;
import io.miniredis.server.cluster.group.Alarms;
import io.miniredis.server.cluster.group.GroupStatus;
import io.miniredis.server.cluster.group.GroupStatus.Flag;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.client.ClusterRouting.Access;
import io.miniredis.server.engine.keyspace.LoadingState;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node serves a command: a pure function of its {@link NodeStatus}, the command
 * and the settings. Each method returns null to serve, {@link ClusterRouting#WAIT}, or an error
 * line.
 *
 * <p>A cluster has MOVED, ASK and CLUSTERDOWN. A group without slots has READONLY and MASTERDOWN
 * instead, which ordinary clients know from Redis's replicas.
 *
 * @param endpoints returns the address by which clients know a node
 */
record RoutingRules(Config config, Function<NodeAddress, String> endpoints) {
  private static final String DOWN = "CLUSTERDOWN The cluster is down";
  private static final String READS_ONLY = DOWN + " and only accepts read commands";
  private static final String ELECTING = "MASTERDOWN The replication group is electing a master";
  private static final String NO_CANDIDATE =
      "MASTERDOWN The replication group has no master, since no running member may be promoted."
          + " Change replica-priority or cluster-replica-no-failover on one of them";
  private static final String UNASSIGNED = "CLUSTERDOWN Hash slot not served";

  /** Decides whether this node serves a command on a slot; see {@link ClusterRouting#refusal}. */
  @Nullable String refusal(NodeStatus status, int slot, Access access, boolean asking) {
    if (status.exclusion() != null) {
      return noLeader(status);
    }
    if (slot < 0) {
      return access == Access.CHANNEL ? null : refusalWithoutKeys(status, access);
    }
    Topology topology = status.topology();
    if (!topology.assigned().contains(slot)) {
      return UNASSIGNED;
    }
    if (lacksCoverage(topology) && !isAllowedWhenDown(access)) {
      return access == Access.WRITE && isAllowedWhenDown(Access.READ) ? READS_ONLY : DOWN;
    }
    if (topology.own().slots().contains(slot)) {
      return access == Access.CHANNEL ? null : refusalInOwnGroup(status, slot, access);
    }
    if (asking && status.state().isImporting(slot) && status.member().serving() != null) {
      return null;
    }
    return moved(slot, requireNonNull(topology.owner(slot)).leader());
  }

  private @Nullable String refusalInOwnGroup(NodeStatus status, int slot, Access access) {
    GroupStatus member = status.member();
    boolean served = status.state().serves(slot);
    NodeAddress leader = member.otherLeader();
    String alarm = refusalByAlarm(status, access);
    if (alarm != null) {
      return leader == null || alarm.equals(WAIT) ? alarm : moved(slot, leader);
    }
    if (member.serving() != null) {
      return served ? null : waitForHandoff(status);
    }
    if (access == Access.STALE_READ
        && served
        && !member.isDirty()
        && (leader != null || isAllowedWhenDown(access) || allowsStaleReads(member))) {
      return null;
    }
    return leader == null ? waitForLeader(status) : moved(slot, leader);
  }

  private @Nullable String refusalWithoutKeys(NodeStatus status, Access access) {
    GroupStatus member = status.member();
    String alarm = refusalByAlarm(status, access);
    if (alarm != null) {
      return alarm;
    }
    if (member.serving() != null) {
      // A write such as FLUSHALL waits while slots are changing their owner at the end of a
      // migration, or it would miss their keys.
      return access == Access.WRITE && status.state().handoff != null
          ? waitForHandoff(status)
          : null;
    }
    if (member.otherLeader() == null
        && !(access == Access.STALE_READ && allowsStaleReads(member) && !member.isDirty())) {
      return waitForLeader(status);
    }
    if (access == Access.WRITE || (access == Access.READ && !status.hasSlots())) {
      return ClusterRouting.READ_ONLY;
    }
    return member.isDirty() ? LoadingState.REPLY : null;
  }

  /**
   * Decides whether a command must wait or fail because this node has an alarm, such as a full
   * disk, or has not yet learned the group's common clock time; returns null if neither. Writes are
   * redirected as usual, and reads wait for an election, so that a leadership transfer causes no
   * errors.
   */
  private static @Nullable String refusalByAlarm(NodeStatus status, Access access) {
    GroupStatus member = status.member();
    Alarms alarms = member.alarms();
    if (alarms.allowServing()) {
      if (access != Access.STALE_READ || !member.is(Flag.LACKS_TIME)) {
        return null;
      }
      return member.otherLeader() == null ? waitForLeader(status) : waitForRound(status);
    }
    if (member.serving() != null) {
      return alarms.allowLeading() ? null : alarms.refusal();
    }
    if (access == Access.WRITE) {
      return null;
    }
    return member.otherLeader() == null && !status.isLeaderOverdue() ? WAIT : alarms.refusal();
  }

  private boolean allowsStaleReads(GroupStatus member) {
    return config.isOn(Settings.CLUSTER_STALE_READS) && !member.isStarting();
  }

  /**
   * Whether a read on this node must first wait until it has applied the leader's latest writes
   * (Raft's ReadIndex). That holds on a replica, unless the settings allow stale reads.
   */
  boolean needsReadIndex(NodeStatus status) {
    GroupStatus member = status.member();
    return member.serving() == null
        && !allowsStaleReads(member)
        && !(status.hasSlots() && member.leader() == null && isAllowedWhenDown(Access.READ));
  }

  /**
   * Decides for a replica's read that is still waiting for the leader's latest writes: it keeps
   * waiting, or gets LOADING if that has taken too long.
   */
  static String waitForRound(NodeStatus status) {
    return status.member().is(Flag.READS_OVERDUE) ? LoadingState.REPLY : WAIT;
  }

  /**
   * Makes privileged commands wait while this node is starting or its ACL users may be out of date.
   * Returns null to serve, {@link ClusterRouting#WAIT}, or a LOADING error.
   */
  static @Nullable String refusalOfPrivileged(NodeStatus status, boolean isLoading) {
    if ((!status.member().isStarting() && status.usersAreKnown()) || !mayWaitForUsers(status)) {
      return null;
    }
    // A node may learn of its leader only after it has loaded its data, which can take minutes, so
    // reply LOADING instead of waiting.
    return isLoading && status.member().leader() == null ? LoadingState.REPLY : WAIT;
  }

  /**
   * Makes commands wait while this node has not received its group's ACL users, and refuses them if
   * that takes too long. Returns null once it has the users.
   */
  static @Nullable String refusalWithoutUsers(NodeStatus status) {
    if (status.usersAreKnown()) {
      return null;
    }
    if (mayWaitForUsers(status)) {
      return WAIT;
    }
    if (status.isOverdue(Wait.USERS)) {
      return "CLUSTERDOWN This shard does not have the users of its cluster yet";
    }
    return requireNonNullElse(status.member().alarms().refusal(), notCurrent(status));
  }

  private static boolean mayWaitForUsers(NodeStatus status) {
    return !status.member().is(Flag.READS_OVERDUE)
        && !status.isOverdue(Wait.USERS)
        && !status.isLeaderOverdue();
  }

  /**
   * Returns the ASK redirection for a slot that is migrating, or null; see {@link
   * ClusterRouting#askRedirection}.
   */
  @Nullable String askRedirection(NodeStatus status, int slot) {
    Map<Integer, String> migrating = status.state().migrating;
    String id = migrating.isEmpty() ? null : migrating.get(slot);
    if (id == null) {
      return null;
    }
    GroupInfo target = status.topology().group(id);
    return target == null ? DOWN : "ASK " + slot + " " + endpoints.apply(target.leader());
  }

  /** Whether {@code cluster_state} is {@code ok}. */
  boolean isUp(NodeStatus status) {
    GroupStatus member = status.member();
    return member.leader() != null
        && !member.is(Flag.LOADING)
        // In a cluster, a follower with an alarm still redirects its clients.
        && (status.hasSlots() || member.serving() != null || member.alarms().allowServing())
        && status.exclusion() == null
        && status.state().isBootstrapped()
        && !status.topology().assigned().isEmpty()
        && !lacksCoverage(status.topology());
  }

  /** Returns the error for a command that has timed out waiting for the group's latest writes. */
  static String notCurrent(NodeStatus status) {
    return status.member().leader() == null ? noLeader(status) : LoadingState.REPLY;
  }

  /**
   * Returns the error for a command that finds no serving leader, and does not wait any longer. It
   * names the cause, because an operator's recovery from a lost quorum can lose writes.
   */
  static String noLeader(NodeStatus status) {
    GroupStatus member = status.member();
    if (status.exclusion() != null) {
      return noMajority(status);
    }
    if (member.is(Flag.LOADING)) {
      return LoadingState.REPLY;
    }
    if (status.lacksMajority()) {
      return noMajority(status);
    }
    if (member.leader() == null && member.pendingLeader() != null) {
      return requireNonNullElse(member.alarms().refusal(), LoadingState.REPLY);
    }
    return status.hasSlots() ? DOWN : requireNonNullElse(member.alarms().refusal(), ELECTING);
  }

  /** Returns the error of a node whose group cannot elect a leader, or that is not a member. */
  static String noMajority(NodeStatus status) {
    if (status.exclusion() != null) {
      return (status.hasSlots() ? "CLUSTERDOWN " : "MASTERDOWN ") + status.exclusion();
    }
    if (status.hasSlots()) {
      return DOWN;
    }
    return status.member().is(Flag.LACKS_CANDIDATE) ? NO_CANDIDATE : ClusterRouting.NO_MAJORITY;
  }

  String moved(int slot, NodeAddress to) {
    return "MOVED " + slot + " " + endpoints.apply(to);
  }

  private static String waitForLeader(NodeStatus status) {
    return status.isLeaderOverdue() ? noLeader(status) : WAIT;
  }

  private static String waitForHandoff(NodeStatus status) {
    return status.isOverdue(Wait.HANDOFF) ? DOWN : WAIT;
  }

  private boolean lacksCoverage(Topology topology) {
    return !topology.isCovered() && config.isOn(Settings.CLUSTER_REQUIRE_FULL_COVERAGE);
  }

  private boolean isAllowedWhenDown(Access access) {
    return access != Access.WRITE
        && config.isOn(
            access == Access.CHANNEL
                ? Settings.CLUSTER_ALLOW_PUBSUBSHARD_WHEN_DOWN
                : Settings.CLUSTER_ALLOW_READS_WHEN_DOWN);
  }
}
