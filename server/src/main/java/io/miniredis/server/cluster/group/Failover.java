package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.spec.CommandError;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the leadership of a group to another member, without an error for clients. The methods
 * wait for other nodes, so they are not for an event loop.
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
    rpc.handleBlocking(ClusterRpc.Request.FAILOVER, (in, out) -> member.handOver(in.address()));
  }

  /** Makes this replica the master. Reports failures as {@link CommandError}. */
  public void takeOver() {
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
    try {
      rpc.call(leader, ClusterRpc.Request.FAILOVER, out -> out.text(self));
      if (!member.awaitServing()) {
        throw CommandError.of("ERR This node has not been elected");
      }
    } finally {
      takeovers.decrementAndGet();
    }
  }

  /** Whether {@link #takeOver} is running. It does not wait. */
  public boolean isTakingOver() {
    return takeovers.get() > 0;
  }

  /** Makes a replica the master in place of this node. Reports failures as {@link CommandError}. */
  public void handOver(NodeAddress successor) {
    member.handOver(successor);
  }

  /** Hands over to a successor before a shutdown, if this node leads. */
  public void resign(NodeAddress successor) {
    try {
      if (member.serving() != null && !busy.isRunning()) {
        member.handOver(successor);
      }
    } catch (CommandError e) {
      LOG.info("Shutting down without a handover: {}", e.line());
    }
  }
}
