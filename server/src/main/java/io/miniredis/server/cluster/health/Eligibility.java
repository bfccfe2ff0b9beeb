package io.miniredis.server.cluster.health;

import io.miniredis.server.cluster.bootstrap.GroupBootstrap;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.Failover;
import io.miniredis.server.cluster.group.GroupClock;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.topology.Topology;
import java.util.concurrent.CompletableFuture;

/**
 * Decides whether this member may be elected the Raft leader, and whether it may serve clients once
 * it is. That depends on its alarms, its responsiveness, its failover settings and, in a new group,
 * on which member has the initial data.
 */
public final class Eligibility {
  private final ClusterView view;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final GroupClock clock;
  private final AlarmHandover alarmHandover;
  private final LoadHandover loadHandover;
  private final ProgressWatchdog progress;
  private final Failover failover;
  private final GroupBootstrap bootstrap;

  public Eligibility(
      ClusterView view,
      GroupMember member,
      Heartbeats heartbeats,
      GroupClock clock,
      AlarmHandover alarmHandover,
      LoadHandover loadHandover,
      ProgressWatchdog progress,
      Failover failover,
      GroupBootstrap bootstrap) {
    this.view = view;
    this.member = member;
    this.heartbeats = heartbeats;
    this.clock = clock;
    this.alarmHandover = alarmHandover;
    this.loadHandover = loadHandover;
    this.progress = progress;
    this.failover = failover;
    this.bootstrap = bootstrap;
  }

  /**
   * Whether this member may be elected the leader. It may not if it has a disqualifying alarm, is
   * stalled, or would have to load its data while another member has it in memory.
   *
   * <p>Settings such as {@code cluster-replica-no-failover} also forbid it, except for a manual
   * failover, for the current master (also after a restart), and for a member that has the data
   * file from which a new group starts. If they forbid it for all members of a new group, the first
   * member leads.
   */
  public boolean mayLead() {
    if (!alarmsAllowLeading() || !progress.mayLead() || loadHandover.successor().isPresent()) {
      return false;
    }
    if (heartbeats.isPromotable(view.self()) || failover.isTakingOver() || hasDataToImport()) {
      return true;
    }
    Topology topology = view.topology();
    return topology.lastMaster().equals(view.self())
        && (!topology.own().id().isEmpty()
            || member.members().stream().noneMatch(heartbeats::isPromotable));
  }

  /**
   * Whether this elected member may serve clients now: its clock has been checked against the other
   * members' clocks, the group's initial data is agreed, and no alarm forbids it to lead.
   */
  public boolean mayServe() {
    return !clock.awaitsRound() && bootstrap.isReady() && alarmsAllowLeading();
  }

  /**
   * Prepares this elected member to serve clients, and completes with whether it may now. If an
   * alarm forbids it to lead, it transfers the leadership instead. In a new group, it first agrees
   * on the initial data with the other members.
   */
  public CompletableFuture<Boolean> prepareToServe() {
    if (clock.awaitsRound()) {
      return CompletableFuture.completedFuture(false);
    }
    if (!alarmsAllowLeading()) {
      return alarmHandover.handOverLeadership().thenApply(done -> false);
    }
    // A new group's first leader needs the memory limits of all members.
    return (view.state().isBootstrapped() ? Futures.done() : heartbeats.askMembers())
        .thenCompose(done -> bootstrap.prepare());
  }

  /**
   * Whether this member's alarms allow it to lead. A member that has the data file from which a new
   * group starts must lead first even with a full disk, and transfers the leadership afterwards.
   */
  private boolean alarmsAllowLeading() {
    return alarmHandover.mayLead() || (member.alarms().allowLeading() && hasDataToImport());
  }

  private boolean hasDataToImport() {
    return view.topology().own().id().isEmpty() && bootstrap.hasData();
  }
}
