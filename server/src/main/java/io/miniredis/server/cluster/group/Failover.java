package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the leadership of a group to another member, without an error for clients. For the control
 * loop.
 */
public final class Failover {
  private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

  private final NodeAddress self;
  private final GroupMember member;
  private final ClusterRpc rpc;
  private final BusyScript busy;
  private final AtomicInteger takeovers = new AtomicInteger();

  public Failover(NodeAddress self, GroupMember member, ClusterRpc rpc, BusyScript busy) {
    this.self = self;
    this.member = member;
    this.rpc = rpc;
    this.busy = busy;
    rpc.handleAsync(ClusterRpc.Request.FAILOVER, (in, out) -> member.handOver(in.address()));
  }

  /** Makes this replica the master. */
  public CompletableFuture<Void> takeOver() {
    NodeAddress leader = member.leader();
    if (self.equals(leader)) {
      throw CommandError.of("ERR You should send CLUSTER FAILOVER to a replica");
    }
    if (leader == null) {
      throw CommandError.of(
          "CLUSTERDOWN There is no master; electing one needs a majority of the members");
    }
    String alarm = member.alarms().describe();
    if (alarm != null) {
      throw CommandError.of("ERR This member cannot become the master because of the " + alarm);
    }
    takeovers.incrementAndGet();
    return rpc.call(leader, ClusterRpc.Request.FAILOVER, out -> out.text(self))
        .thenCompose(handedOver -> member.whenServing())
        .thenAccept(
            serves -> {
              if (!serves) {
                throw CommandError.of("ERR This node has not been elected");
              }
            })
        .whenComplete((done, failure) -> takeovers.decrementAndGet());
  }

  /** Whether {@link #takeOver} is running. For any thread. */
  public boolean isTakingOver() {
    return takeovers.get() > 0;
  }

  /** Hands over to a successor before a shutdown, if this node leads. It never fails. */
  public CompletableFuture<Boolean> resign(Optional<NodeAddress> successor) {
    if (successor.isEmpty() || member.serving() == null || busy.isRunning()) {
      return CompletableFuture.completedFuture(false);
    }
    return Futures.succeeds(
        () -> member.handOver(successor.get()),
        e -> LOG.info("Shutting down without a handover: {}", e.line()));
  }
}
