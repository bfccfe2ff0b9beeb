package io.miniredis.server.cluster.topology;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.value.bytes.HashSlot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster as one node sees it at one moment. Immutable. */
public final class Topology {
  private final NodeAddress self;
  private final List<NodeAddress> seeds;
  private final GroupState state;
  private final ClusterMetadata metadata;
  private final @Nullable NodeAddress leader;
  private final Set<NodeAddress> failed;
  private final GroupInfo own;
  private final NodeAddress lastMaster;
  private final List<GroupInfo> groups = new ArrayList<>();
  private final List<NodeAddress> nodes;
  private final SlotSet assigned;
  private final boolean hasAllSlots;
  private final SlotSet contested;
  private final boolean covered;
  private final boolean knowsAllShards;
  private final boolean isIsolated;
  private final @Nullable GroupInfo withNewestUsers;

  /**
   * Computes the topology from a group's own state and the metadata of heartbeats.
   *
   * @param seeds the nodes of {@code cluster-nodes} or {@code cluster-join}
   * @param leader the leader of this node's group. If it is null, the last leader is shown, because
   *     clients need a node to ask
   */
  public Topology(
      NodeAddress self,
      List<NodeAddress> seeds,
      GroupState state,
      ClusterMetadata metadata,
      @Nullable NodeAddress leader,
      Set<NodeAddress> failed) {
    this.self = self;
    this.seeds = seeds;
    this.state = state;
    this.metadata = metadata;
    this.leader = leader;
    this.failed = failed;
    GroupInfo known = self.equals(leader) ? state.group : committedGroup(self, state, metadata);
    lastMaster = known.leader();
    NodeAddress master = leader == null ? known.leader() : leader;
    GroupInfo mine =
        known.withMembers(
            master,
            Stream.concat(known.members().stream(), Stream.of(self, master)).distinct().toList());
    SlotSet taken = SlotSet.EMPTY;
    for (GroupInfo claim : claims(mine, metadata)) {
      groups.add(claim.withSlots(claim.slots().minus(taken), claim.epoch()));
      taken = taken.plus(claim.slots());
    }
    groups.sort(Comparator.comparingInt(group -> group.slots().first()));
    assigned = taken;
    own = requireNonNull(group(mine.id()));
    nodes = groups.stream().flatMap(group -> group.members().stream()).distinct().toList();
    hasAllSlots = taken.size() == HashSlot.COUNT;
    contested = state.handoff == null ? state.group.slots().minus(own.slots()) : SlotSet.EMPTY;
    covered =
        hasAllSlots
            && groups.stream()
                .noneMatch(group ->
                    !group.equals(own)
                        && !group.slots().isEmpty()
                        && failed.contains(group.leader()));
    knowsAllShards = hasAllSlots || nodes.containsAll(seeds);
    isIsolated =
        nodes.size() > 1 && nodes.stream().filter(failed::contains).count() == nodes.size() - 1;
    withNewestUsers =
        (state.form.hasSlots() ? groups.stream() : Stream.of(own))
            .filter(group -> !group.usersVersion().isProvisional())
            .max(Comparator.comparing(GroupInfo::usersVersion))
            .orElse(null);
  }

  /**
   * Returns this node's group as the metadata has it, because a follower may learn of a change from
   * heartbeats before its log has caught up.
   */
  private static GroupInfo committedGroup(
      NodeAddress self, GroupState state, ClusterMetadata metadata) {
    return state.isBootstrapped()
        ? metadata.groups().getOrDefault(state.group.id(), state.group)
        : metadata.groups().values().stream()
            .filter(group -> group.members().contains(self))
            .max(Comparator.comparing(GroupInfo::id))
            .orElse(state.group);
  }

  /**
   * Returns all groups, highest epoch first. A group that was bootstrapped again replaces its
   * predecessor.
   */
  private static List<GroupInfo> claims(GroupInfo own, ClusterMetadata metadata) {
    List<GroupInfo> claims = new ArrayList<>(List.of(own));
    for (GroupInfo group : new TreeMap<>(metadata.groups()).descendingMap().values()) {
      if (claims.stream()
          .noneMatch(
              newer -> newer.id().equals(group.id()) || newer.members().contains(group.leader()))) {
        claims.add(group);
      }
    }
    claims.sort(Comparator.comparingLong(GroupInfo::epoch).thenComparing(GroupInfo::id).reversed());
    return claims;
  }

  public Topology with(GroupState next) {
    return new Topology(self, seeds, next, metadata, leader, failed);
  }

  public Topology with(ClusterMetadata next) {
    return next.equals(metadata) ? this : new Topology(self, seeds, state, next, leader, failed);
  }

  public Topology withLeader(@Nullable NodeAddress next) {
    return Objects.equals(next, leader)
        ? this
        : new Topology(self, seeds, state, metadata, next, failed);
  }

  public Topology withFailure(NodeAddress node, boolean fails) {
    Set<NodeAddress> next = new HashSet<>(failed);
    if (fails) {
      next.add(node);
    } else {
      next.remove(node);
    }
    return new Topology(self, seeds, state, metadata, leader, next);
  }

  /** This node's copy of the state of its group. */
  public GroupState state() {
    return state;
  }

  /** What this node knows of all groups, from its log and from heartbeats. */
  public ClusterMetadata metadata() {
    return metadata;
  }

  /** The group of this node. */
  public GroupInfo own() {
    return own;
  }

  /** The last member that has served as the master; the first member before the bootstrap. */
  public NodeAddress lastMaster() {
    return lastMaster;
  }

  /** All groups in the order of their slots. No two have a slot in common. */
  public List<GroupInfo> groups() {
    return groups;
  }

  public List<NodeAddress> nodes() {
    return nodes;
  }

  /** The slots that have an owner. */
  public SlotSet assigned() {
    return assigned;
  }

  /** Whether every slot has an owner, so that all shards of the bootstrap are known. */
  public boolean hasAllSlots() {
    return hasAllSlots;
  }

  /**
   * Whether all shards are known: every slot has an owner, or all nodes that the settings name have
   * been seen.
   */
  public boolean knowsAllShards() {
    return knowsAllShards;
  }

  /** Whether there are other nodes, and all of them have failed. */
  public boolean isIsolated() {
    return isIsolated;
  }

  /**
   * Returns the shard with the newest ACL users if they are newer than {@code version}, else null.
   */
  public @Nullable GroupInfo withNewerUsers(ConfigVersion version) {
    return withNewestUsers != null && withNewestUsers.usersVersion().isNewerThan(version)
        ? withNewestUsers
        : null;
  }

  /**
   * Returns the slots that this group's log claims, although another group owns them and no
   * migration is in progress.
   */
  public SlotSet contested() {
    return contested;
  }

  /** Whether every slot has an owner, and no master of another shard with slots has failed. */
  public boolean isCovered() {
    return covered;
  }

  public boolean hasFailed(NodeAddress node) {
    return failed.contains(node);
  }

  /** Whether another group has slots. */
  public boolean hasOtherGroups() {
    return !own.slots().equals(assigned);
  }

  /** Returns the highest configuration epoch of any shard. */
  public long epoch() {
    return groups.stream().mapToLong(GroupInfo::epoch).max().orElse(0);
  }

  public @Nullable GroupInfo owner(int slot) {
    return find(group -> group.slots().contains(slot));
  }

  public @Nullable GroupInfo group(String id) {
    return find(group -> group.id().equals(id));
  }

  /** The group of the node with this id, or null. */
  public @Nullable GroupInfo groupOfNode(String id) {
    return find(group -> group.members().stream().anyMatch(member -> member.id().equals(id)));
  }

  private @Nullable GroupInfo find(Predicate<GroupInfo> test) {
    for (GroupInfo group : groups) {
      if (test.test(group)) {
        return group;
      }
    }
    return null;
  }

  /** The slots in state MIGRATING, with the masters that they go to. */
  public Map<Integer, NodeAddress> migrating() {
    return masters(state.migrating);
  }

  /** The slots in state IMPORTING, with the masters that they come from. */
  public Map<Integer, NodeAddress> importing() {
    return masters(state.importing);
  }

  private Map<Integer, NodeAddress> masters(Map<Integer, String> groupIds) {
    Map<Integer, NodeAddress> masters = new TreeMap<>();
    groupIds.forEach(
        (slot, id) -> masters.put(slot, Objects.requireNonNullElse(group(id), own).leader()));
    return masters;
  }
}
