package io.miniredis.server.cluster.gossip;

import io.miniredis.server.cluster.group.Alarms;
import io.miniredis.server.cluster.group.Failover;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.rpc.ClusterThreads;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Comparator;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a member with {@link Alarms} from leading while another member can. */
public final class AlarmHandover {
  private static final Logger LOG = LoggerFactory.getLogger(AlarmHandover.class);
  private static final long RETRY_MILLIS = 3000; // each attempt pauses the clients

  private final NodeAddress self;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final Failover failover;
  private final BusyScript busy;
  private final Runnable handOver;

  public AlarmHandover(
      NodeAddress self,
      GroupMember member,
      Heartbeats heartbeats,
      Failover failover,
      BusyScript busy,
      ClusterThreads threads) {
    this.self = self;
    this.member = member;
    this.heartbeats = heartbeats;
    this.failover = failover;
    this.busy = busy;
    handOver = threads.coalescing(this::handOver);
  }

  /** Whether the alarms let this member lead now. It does not block. */
  public boolean mayLead() {
    Alarms alarms = member.alarms();
    return alarms.isEmpty() || (alarms.allowLeading() && successor().isEmpty());
  }

  /** Passes on a leadership that this member has won, and must not serve in. It waits. */
  public void passOn() {
    successor().ifPresent(member::passLeadership);
  }

  /** Begins a handover if this member leads with an alarm. For the timer. */
  public void tick() {
    if (isDue()) {
      handOver.run();
    } else if (member.leader() == null && !member.alarms().isEmpty()) {
      member.candidacyChanged(); // the other members may have become unfit meanwhile
    }
  }

  private boolean isDue() {
    return member.serving() != null && !member.alarms().isEmpty() && !busy.isRunning();
  }

  private void handOver() {
    Optional<NodeAddress> successor = successor();
    if (successor.isEmpty() || !isDue()) {
      return;
    }
    try {
      failover.handOver(successor.get());
    } catch (CommandError e) {
      LOG.warn("Could not hand over to {}: {}", successor.get().endpoint(), e.line());
    }
    ClusterThreads.await(member.alarms()::isEmpty, RETRY_MILLIS);
  }

  private Optional<NodeAddress> successor() {
    return member.members().stream()
        .filter(other -> !other.equals(self) && heartbeats.isEligible(other))
        .max(Comparator.comparingLong(other -> heartbeats.link(other).offset()));
  }
}
