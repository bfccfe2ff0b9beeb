package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.Topology;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The knowledge that this node has from heartbeats. Thread-safe. */
public final class GossipState {
  private static final Logger LOG = LoggerFactory.getLogger(GossipState.class);

  private final Runnable onChange;
  private final CurrentStatus status;
  private volatile Predicate<ClusterMetadata> admission = news -> true;

  /**
   * @param onChange must not block
   */
  public GossipState(CurrentStatus status, Runnable onChange) {
    this.status = status;
    this.onChange = onChange;
  }

  public ClusterMetadata metadata() {
    return status.get().topology().metadata();
  }

  /** See {@link CurrentStatus#removals}. */
  long removals() {
    return status.removals();
  }

  /** Merges metadata; returns whether it had news. */
  public boolean learn(ClusterMetadata news) {
    Topology before = status.changeTopology(last -> last.with(last.metadata().merge(news)));
    boolean changed = !before.metadata().equals(metadata());
    if (changed) {
      onChange.run();
    }
    return changed;
  }

  /** Sets the check of {@link #learnFromPeer}, before the bus starts. */
  public void admitOnly(Predicate<ClusterMetadata> check) {
    admission = check;
  }

  /** Merges all that another node knows, unless one of the two is of a replaced group. */
  void learnFromPeer(ClusterMetadata news) {
    if (admission.test(news)) {
      learn(news);
    }
  }

  /** Notes whether a node has not answered for {@code cluster-node-timeout}. */
  void markFailed(NodeAddress address, boolean fails) {
    if (fails != status.get().topology().hasFailed(address)) {
      LOG.info("Node {} {}", address.endpoint(), fails ? "is failing" : "is reachable again");
      status.changeTopology(last -> last.withFailure(address, fails));
      onChange.run();
    }
  }
}
