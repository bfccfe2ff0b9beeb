package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * CLUSTER MEET and FORGET. The methods wait for other nodes, so they are not for an event loop, and
 * report failures as {@link CommandError}.
 */
public final class ClusterMembership {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);

  private final ClusterView view;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final FeatureNegotiation features;
  private final ClusterRpc rpc;

  public ClusterMembership(
      ClusterView view,
      GroupMember member,
      Heartbeats heartbeats,
      FeatureNegotiation features,
      ClusterRpc rpc) {
    this.view = view;
    this.member = member;
    this.heartbeats = heartbeats;
    this.features = features;
    this.rpc = rpc;
    rpc.handle(
        ClusterRpc.Request.DESCRIBE,
        (in, out) -> {
          out.text(view.self()).value(view.topology().assigned()::write);
          view.metadata().write(view.state().group.write(out));
        });

    rpc.handleBlocking(
        ClusterRpc.Request.REMOVE_MEMBER,
        (in, out) -> {
          String id = in.text();
          member.changeMembers(
              member.members().stream().filter(each -> !each.id().equals(id)).toList());
        });
  }

  /** Adds a node to this group if it regards itself as a member; otherwise connects its group. */
  public void meet(NodeAddress address) {
    member.awaitElection();
    features.requireCompatible(address);
    WireReader in = rpc.call(address, ClusterRpc.Request.DESCRIBE, out -> {});
    NodeAddress other = in.address();
    SlotSet assigned = SlotSet.read(in);
    GroupInfo group = GroupInfo.read(in);
    ClusterMetadata theirs = ClusterMetadata.read(in);
    ClusterMetadata ours = view.metadata();
    if (group.members().contains(view.self())) {
      if (!member.members().contains(other)) {
        member.changeMembers(Stream.concat(member.members().stream(), Stream.of(other)).toList());
      }
      return;
    }
    if (!view.hasSlots()) {
      throw CommandError.of(
          "ERR cluster-nodes of " + other.endpoint() + " does not name this node");
    }
    if (ours.forgotten().contains(group.id())
        || theirs.forgotten().contains(view.state().group.id())) {
      throw CommandError.of("ERR A forgotten shard can only join again with empty directories");
    }
    if (Collections.disjoint(ours.groups().keySet(), theirs.groups().keySet())
        && !assigned.intersection(view.topology().assigned()).isEmpty()) {
      throw CommandError.of(
          "ERR "
              + other.endpoint()
              + " belongs to another cluster that serves the same slots; start a new shard with cluster-join");
    }
    heartbeats.exchange(other);
    LOG.info("Met {}", other.endpoint());
  }

  /** Removes a replica from its group, or a master with its whole group from the cluster. */
  public void forget(String id) {
    Topology topology = view.topology();
    GroupInfo group = topology.groupOfNode(id);
    if (group == null) {
      if (view.metadata().forgotten().contains(id)) {
        return;
      }
      throw CommandError.of("ERR Unknown node " + id);
    }
    if (id.equals(view.self().id())) {
      throw CommandError.of("ERR I tried hard but I can't forget myself...");
    }
    Set<String> ids = new HashSet<>(Set.of(id));
    if (!group.leader().id().equals(id)) {
      rpc.call(group.leader(), ClusterRpc.Request.REMOVE_MEMBER, out -> out.text(id));
    } else if (group.equals(topology.own())) {
      throw CommandError.of("ERR Can't forget my master!");
    } else if (group.slots().isEmpty() || group.members().stream().allMatch(topology::hasFailed)) {
      ids.add(group.id());
      group.members().forEach(each -> ids.add(each.id()));
      LOG.info("Forgetting the shard of {}", group.members());
    } else {
      throw CommandError.of(
          "ERR Can't forget a master with slots unless all nodes of its shard have failed");
    }
    heartbeats.announce(new ClusterMetadata(Map.of(), ids, Map.of(), Map.of()));
  }
}
