package io.miniredis.server.cluster.gossip;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The knowledge that this node has from heartbeats. Thread-safe. */
public final class GossipState {
  private static final Logger LOG = LoggerFactory.getLogger(GossipState.class);

  private final Runnable onChange;
  private final AtomicReference<ClusterMetadata> metadata =
      new AtomicReference<>(ClusterMetadata.EMPTY);
  private volatile Predicate<ClusterMetadata> admission = news -> true;

  private volatile Set<NodeAddress> failed = Set.of();

  /**
   * @param onChange must not block
   */
  public GossipState(Runnable onChange) {
    this.onChange = onChange;
  }

  public ClusterMetadata metadata() {
    return requireNonNull(metadata.get());
  }

  /** The nodes that have not answered for {@code cluster-node-timeout}. */
  Set<NodeAddress> failed() {
    return failed;
  }

  /** Merges metadata; returns whether it had news. */
  public boolean learn(ClusterMetadata news) {
    boolean changed = !metadata.getAndAccumulate(news, ClusterMetadata::merge).equals(metadata());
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

  /** For the control loop. */
  void markFailed(NodeAddress address, boolean fails) {
    if (fails != failed.contains(address)) {
      Set<NodeAddress> next = new HashSet<>(failed);
      if (fails) {
        next.add(address);
      } else {
        next.remove(address);
      }
      LOG.info("Node {} {}", address.endpoint(), fails ? "is failing" : "is reachable again");
      failed = next;
      onChange.run();
    }
  }
}
