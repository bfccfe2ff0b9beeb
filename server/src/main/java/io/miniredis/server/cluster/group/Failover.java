package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of a group to another member: by a handover, during which clients get no
 * errors, or by an election if the leader does not cooperate. It runs on the control loop.
 */
public final class Failover {
  private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

  /** How long a forced failover waits for a handover, and for each election. */
  public static final long TIMEOUT_MILLIS = 2500;

  private static final int ELECTIONS = 3;
  private static final CommandError NO_MAJORITY =
      CommandError.of(
          "CLUSTERDOWN There is no master; electing one needs a majority of the members");
  private static final CommandError NO_MASTER =
      CommandError.of("CLUSTERDOWN There is no master to hand over; use CLUSTER FAILOVER FORCE");

  private final NodeAddress self;
  private final GroupMember member;
  private final GroupLog log;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final IntSupplier connectedMembers;
  private final BusyScript busy;
  private final AtomicInteger takeovers = new AtomicInteger();

  /**
   * Registers the handler for handover requests.
   *
   * @param connectedMembers returns the number of other members that answer heartbeats
   */
  public Failover(
      NodeAddress self,
      GroupMember member,
      GroupLog log,
      ClusterRpc rpc,
      ControlLoop loop,
      BusyScript busy,
      IntSupplier connectedMembers) {
    this.self = self;
    this.member = member;
    this.log = log;
    this.rpc = rpc;
    this.loop = loop;
    this.connectedMembers = connectedMembers;
    this.busy = busy;
    rpc.handleAsync(ClusterRpc.Request.FAILOVER, (in, out) -> member.handOver(in.address()));
  }

  /** Makes this replica the master, by asking the current master to hand the leadership over. */
  public CompletableFuture<Void> takeOver() {
    NodeAddress leader = member.leader();
    if (leader == null) {
      if (member.status().electedLeader() != null) {
        throw CommandError.of(LoadingState.REPLY);
      }
      throw canForce() && reachesMajority() ? NO_MASTER : NO_MAJORITY;
    }
    return promote(() -> ask(leader));
  }

  /** Whether the log has elections, which {@link #force} needs. An embedded group has none. */
  public boolean canForce() {
    return log.isOnDisk();
  }

  /**
   * Makes this replica the master, by forcing an election if necessary.
   *
   * @param asksFirst whether the leader is first asked to hand over
   */
  public CompletableFuture<Void> force(boolean asksFirst) {
    if (!canForce()) {
      return takeOver();
    }
    if (member.status().electedLeader() == null && !reachesMajority()) {
      throw NO_MAJORITY;
    }
    return promote(() -> campaign(asksFirst, ELECTIONS));
  }

  private boolean reachesMajority() {
    return 2 * (connectedMembers.getAsInt() + 1) > member.members().size();
  }

  /**
   * Asks for a handover or starts an election, up to {@code attempts} times. A candidate that lacks
   * entries loses but deposes the leader, and then asks the next leader to hand over.
   */
  private CompletableFuture<Void> campaign(boolean asksFirst, int attempts) {
    if (attempts == 0 || log.isLeader()) {
      return Futures.done();
    }
    NodeAddress leader = member.status().otherLeader();
    CompletableFuture<?> handover = asksFirst && leader != null ? ask(leader) : Futures.done();
    return loop.when(handover::isDone, TIMEOUT_MILLIS)
        .thenCompose(isDone -> {
          if (!log.isLeader()) {
            LOG.info("Forcing an election, as the operator has asked");
            log.campaign();
          }
          return loop.when(log::isLeader, TIMEOUT_MILLIS);
        })
        .thenCompose(isElected -> campaign(/* asksFirst= */ true, attempts - 1));
  }

  private CompletableFuture<?> ask(NodeAddress leader) {
    return rpc.call(leader, ClusterRpc.Request.FAILOVER, out -> out.text(self));
  }

  private CompletableFuture<Void> promote(Supplier<CompletableFuture<?>> election) {
    if (self.equals(member.leader())) {
      throw CommandError.of("ERR You should send CLUSTER FAILOVER to a replica");
    }
    String alarm = member.alarms().describe();
    if (alarm != null) {
      throw CommandError.of("ERR This member cannot become the master because of the " + alarm);
    }
    takeovers.incrementAndGet();
    return election
        .get()
        .thenCompose(held -> member.whenServing())
        .thenAccept(serves -> {
          if (!serves) {
            throw CommandError.of("ERR This node has not been elected");
          }
        })
        .whenComplete((done, failure) -> takeovers.decrementAndGet());
  }

  /** Whether {@link #takeOver} or {@link #force} is running. Any thread may call it. */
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
