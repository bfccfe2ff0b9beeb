package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.spi.NodeAddress;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The events of a {@link GroupMember}, for the server that is built on it. */
public interface GroupListener {
  /**
   * Whether this node may serve, now that it is elected. All shards are locked. If not, {@link
   * #prepareToServe} is called until it succeeds, or another node leads.
   */
  boolean mayServe();

  /** Completes with whether this node may serve now. For the control loop. */
  CompletableFuture<Boolean> prepareToServe();

  /**
   * This node is about to serve as the leader. All shards are locked. The listener may propose a
   * state, or import a file.
   */
  void beforeServing() throws IOException;

  /**
   * This node has served as the leader until now. All shards are locked.
   *
   * @param handedOver whether it has stopped in order, with all its commands committed
   */
  void stoppedLeading(boolean handedOver);

  /** Whether this node may become the leader now. The listener must not block. */
  boolean mayLead();

  /** The member that should lead while this one reloads its data, if any. */
  Optional<NodeAddress> successorDuringReload();

  /** This node is about to follow a leader. All shards are locked. */
  void beforeFollowing();

  /** Does the periodic work of a leader that serves. For the control loop. */
  CompletableFuture<Void> maintain();

  /** This node has applied an entry or a snapshot. The listener must not block. */
  void applied();

  /** The leader or the members have changed. The listener must not block. */
  void changed();

  /** This node cannot follow its log any more, so the server must end. */
  void failed();
}
