package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.spec.FeatureVersion;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Derives the current {@link Topology} from this node's log and from gossip. Thread-safe. */
public final class ClusterView {
  private final NodeAddress self;
  private final GroupMember member;
  private final GroupStateCopy copy;
  private final GossipState gossip;
  private volatile @Nullable Topology topology;

  public ClusterView(
      NodeAddress self, GroupMember member, GroupStateCopy copy, GossipState gossip) {
    this.self = self;
    this.member = member;
    this.copy = copy;
    this.gossip = gossip;
  }

  public NodeAddress self() {
    return self;
  }

  /** Whether keys have hash slots. */
  public boolean hasSlots() {
    return copy.get().form.hasSlots();
  }

  /** The state of the own group. The caller must not change it. */
  public GroupState state() {
    return copy.get();
  }

  /** As {@link #state}, without the changes of this leader that are not committed yet. */
  public GroupState committedState() {
    return copy.lastCommitted();
  }

  /**
   * A number that grows when the {@linkplain GroupState#servedSlots served slots} change, or the
   * {@linkplain GroupState#copiedSlots copied slots} get more. It grows after the {@link #state}
   * has changed, and before any command sees that state.
   */
  public long slotVersion() {
    return copy.slotVersion();
  }

  /** The {@link FeatureVersion} in the log of this group, which limits what its leader writes. */
  public int featureVersion() {
    return copy.featureVersion();
  }

  public ClusterMetadata metadata() {
    return gossip.metadata();
  }

  public Topology topology() {
    NodeAddress leader = member.leader();
    GroupState state;
    ClusterMetadata metadata;
    do { // with a move between the two reads, its slots would seem to have no owner
      state = copy.get();
      metadata = gossip.metadata();
    } while (state != copy.get());
    Set<NodeAddress> failed = gossip.failed();
    Topology current = topology;
    if (current == null || !current.isOf(state, metadata, leader, failed)) {
      current = new Topology(self, state, metadata, leader, failed);
      topology = current;
    }
    return current;
  }
}
