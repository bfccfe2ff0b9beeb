package io.miniredis.server.cluster;

import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * CLUSTER MEET, FORGET and FAILOVER. The methods wait for other nodes, so they are not for an event
 * loop, and report failures as {@link CommandError}.
 */
public final class ClusterMembership {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);

  private final ClusterNode node;
  private final GroupLog log;

  ClusterMembership(ClusterNode node, GroupLog log) {
    this.node = node;
    this.log = log;
    node.rpc.handle(
        ClusterRpc.Request.DESCRIBE,
        (in, out) -> {
          out.text(node.self()).slots(node.topology().assigned());
          node.heartbeats().metadata().write(node.data.state.group.write(out));
        });
    node.rpc.handleBlocking(
        ClusterRpc.Request.FAILOVER, (in, out) -> node.member.handOver(in.address()));
    node.rpc.handleBlocking(
        ClusterRpc.Request.REMOVE_MEMBER,
        (in, out) -> {
          String id = in.text();
          changeMembers(node.member.members().stream().filter(member -> !member.id().equals(id)));
        });
  }

  /** Adds a node to this group if it regards itself as a member; otherwise connects its group. */
  public void meet(NodeAddress address) {
    node.awaitElection();
    WireReader in = node.rpc.call(address, ClusterRpc.Request.DESCRIBE, out -> {});
    NodeAddress other = in.address();
    SlotSet assigned = in.slots();
    GroupInfo group = GroupInfo.read(in);
    ClusterMetadata theirs = ClusterMetadata.read(in);
    ClusterMetadata ours = node.heartbeats().metadata();
    if (group.members().contains(node.self())) {
      if (!node.member.members().contains(other)) {
        changeMembers(Stream.concat(node.member.members().stream(), Stream.of(other)));
      }
      return;
    }
    if (ours.forgotten().contains(group.id())
        || theirs.forgotten().contains(node.data.state.group.id())) {
      throw CommandError.of("ERR A forgotten shard can only join again with empty directories");
    }
    if (Collections.disjoint(ours.groups().keySet(), theirs.groups().keySet())
        && !assigned.intersection(node.topology().assigned()).isEmpty()) {
      throw CommandError.of(
          "ERR "
              + other.endpoint()
              + " belongs to another cluster that serves the same slots; start a new shard with cluster-join");
    }
    node.heartbeats().exchange(other);
    LOG.info("Met {}", other.endpoint());
  }

  private void changeMembers(Stream<NodeAddress> members) {
    node.member.requireServing();
    List<NodeAddress> next = members.toList();
    ClusterThreads.await(log.changeMembers(next));
    node.member.maintain();
    LOG.info("The members of this shard are now {}", next);
  }

  /** Removes a replica from its group, or a master with its whole group from the cluster. */
  public void forget(String id) {
    Topology topology = node.topology();
    GroupInfo group = topology.groupOfNode(id);
    if (group == null) {
      if (node.heartbeats().metadata().forgotten().contains(id)) {
        return;
      }
      throw CommandError.of("ERR Unknown node " + id);
    }
    if (id.equals(node.self().id())) {
      throw CommandError.of("ERR I tried hard but I can't forget myself...");
    }
    Set<String> ids = new HashSet<>(Set.of(id));
    if (!group.leader().id().equals(id)) {
      node.rpc.call(group.leader(), ClusterRpc.Request.REMOVE_MEMBER, out -> out.text(id));
    } else if (group.equals(topology.own())) {
      throw CommandError.of("ERR Can't forget my master!");
    } else if (group.slots().isEmpty() || group.members().stream().allMatch(topology::hasFailed)) {
      ids.add(group.id());
      group.members().forEach(member -> ids.add(member.id()));
      LOG.info("Forgetting the shard of {}", group.members());
    } else {
      throw CommandError.of(
          "ERR Can't forget a master with slots unless all nodes of its shard have failed");
    }
    node.heartbeats().announce(new ClusterMetadata(Map.of(), ids, Map.of()));
  }

  /** Makes this replica the master, without an error for clients. */
  public void failover() {
    NodeAddress leader = node.member.leader();
    if (node.self().equals(leader)) {
      throw CommandError.of("ERR You should send CLUSTER FAILOVER to a replica");
    }
    if (leader == null) {
      throw CommandError.of("CLUSTERDOWN The shard has no master; only a majority can elect one");
    }
    node.rpc.call(leader, ClusterRpc.Request.FAILOVER, out -> out.text(node.self()));
    if (!ClusterThreads.await(() -> node.member.serving() != null, ClusterNode.ELECTION_MILLIS)) {
      throw CommandError.of("ERR This node has not been elected");
    }
  }

  /** Hands over to the most current replica before a shutdown, if this node leads. */
  public void resign() {
    try {
      if (node.member.serving() != null && !node.engine.busy().isRunning()) {
        node.connectedReplicas().stream()
            .max(Comparator.comparingLong(replica -> node.heartbeats().link(replica).offset()))
            .ifPresent(node.member::handOver);
      }
    } catch (CommandError e) {
      LOG.info("Shutting down without a handover: {}", e.line());
    }
  }
}
