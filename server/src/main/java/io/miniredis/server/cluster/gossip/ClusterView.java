package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.spec.FeatureVersion;

/**
 * What this node knows now, from its log and from gossip. Thread-safe. Two calls may see two
 * moments, so a caller that combines facts takes the {@link #status} once.
 */
public final class ClusterView {
  private final NodeAddress self;
  private final CurrentStatus status;
  private final GroupStateCopy copy;

  public ClusterView(NodeAddress self, CurrentStatus status, GroupStateCopy copy) {
    this.self = self;
    this.status = status;
    this.copy = copy;
  }

  public NodeAddress self() {
    return self;
  }

  public NodeStatus status() {
    return status.get();
  }

  /** Whether keys have hash slots. */
  public boolean hasSlots() {
    return status().hasSlots();
  }

  /** The state of the own group. The caller must not change it. */
  public GroupState state() {
    return status().state();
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
    return topology().metadata();
  }

  public Topology topology() {
    return status().topology();
  }
}
