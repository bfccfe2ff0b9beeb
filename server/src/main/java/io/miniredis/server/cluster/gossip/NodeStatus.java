package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.group.GroupStatus;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.Topology;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of everything that decides whether a node serves a command. A decision that
 * is based on one snapshot cannot mix facts from different times.
 *
 * @param member the node's role and alarms
 * @param topology the slots and the other nodes, with the same leader as {@code member}
 * @param exclusion why this node is not a member of its group, and what the operator can do; or
 *     null
 * @param users the version of the users that this node enforces
 * @param overdue the waits that have timed out, so that commands fail instead of waiting
 */
public record NodeStatus(
    GroupStatus member,
    Topology topology,
    @Nullable String exclusion,
    ConfigVersion users,
    Set<Wait> overdue) {

  /** Something that commands wait for. */
  public enum Wait {
    ELECTION,
    HANDOFF,
    /** Waiting for the cluster's ACL users, which another shard has. */
    USERS
  }

  /** The status of a node that has just started. */
  public static NodeStatus initial(NodeAddress self, List<NodeAddress> seeds, GroupState state) {
    return new NodeStatus(
        GroupStatus.INITIAL,
        new Topology(self, seeds, state, ClusterMetadata.EMPTY, null, Set.of()),
        null,
        ConfigVersion.NONE,
        Set.of());
  }

  /** Returns the replicated state of this node's group. The caller must not modify it. */
  public GroupState state() {
    return topology.state();
  }

  /**
   * Whether this is a Redis Cluster with hash slots, rather than an unsharded replication group.
   */
  public boolean hasSlots() {
    return state().form.hasSlots();
  }

  /**
   * Whether this node has received the ACL users of its group or cluster, which it needs before it
   * may serve clients.
   */
  public boolean usersAreKnown() {
    return !users.isProvisional() || (!users.equals(ConfigVersion.NONE) && !awaitsCluster());
  }

  /**
   * Whether other shards have newer ACL users than this node, or may have. A shard that is restored
   * from a backup has slots from the start, but the cluster's users may have changed since its
   * backup.
   */
  private boolean awaitsCluster() {
    return topology.withNewerUsers(users) != null
        || (!topology.own().slots().isEmpty() && !topology.knowsAllShards());
  }

  /**
   * Whether no leader serves, and none is expected to do so soon, so that commands should fail
   * instead of waiting.
   */
  public boolean isLeaderOverdue() {
    return member.leader() == null
        && (isOverdue(Wait.ELECTION) || exclusion != null || topology.isIsolated());
  }

  /**
   * Whether no leader is elected, and none is to be expected soon. A group whose leader is still
   * loading its data has a majority.
   */
  public boolean lacksMajority() {
    return isLeaderOverdue() && (member.pendingLeader() == null || exclusion != null);
  }

  public boolean isOverdue(Wait wait) {
    return overdue.contains(wait);
  }

  public NodeStatus with(GroupStatus next) {
    return new NodeStatus(next, topology.withLeader(next.leader()), exclusion, users, overdue);
  }

  public NodeStatus with(Topology next) {
    return new NodeStatus(member, next, exclusion, users, overdue);
  }

  public NodeStatus withExclusion(@Nullable String next) {
    return new NodeStatus(member, topology, next, users, overdue);
  }

  public NodeStatus withUsers(ConfigVersion next) {
    return new NodeStatus(member, topology, exclusion, next, overdue);
  }

  public NodeStatus withOverdue(Wait wait, boolean isOverdue) {
    Set<Wait> next = EnumSet.allOf(Wait.class);
    next.removeIf(each -> each == wait ? !isOverdue : !isOverdue(each));
    return new NodeStatus(member, topology, exclusion, users, Collections.unmodifiableSet(next));
  }
}
