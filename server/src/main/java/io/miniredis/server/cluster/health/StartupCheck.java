package io.miniredis.server.cluster.health;

import io.miniredis.server.cluster.gossip.ClockSkew;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.GroupRole;
import io.miniredis.server.cluster.group.GroupStatus;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.state.GroupStateEditor;

/**
 * Keeps a member that has just started from serving until it has compared its clock with the
 * others'. If no majority decides, it is enough to have asked all of them while a majority was up.
 * Those questions may all have failed, so such a member asks again whenever it is elected. The
 * first leader of a group always asks all, for their memory limits.
 */
public final class StartupCheck {
  private static final long NOT_ELECTED = -1;

  private final ClusterView view;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final ClockSkew clocks;

  private final ClusterRpc rpc;
  private boolean awaitsEntry;
  private boolean asking;
  private volatile boolean asked;
  private volatile long askedTerm = NOT_ELECTED;

  public StartupCheck(
      ClusterView view,
      GroupMember member,
      Heartbeats heartbeats,
      ClockSkew clocks,
      GroupStateEditor editor,
      ClusterRpc rpc) {
    this.view = view;
    this.member = member;
    this.heartbeats = heartbeats;
    this.clocks = clocks;

    this.rpc = rpc;
    rpc.handleAsync(
        ClusterRpc.Request.NEXT_ENTRY,
        (in, out) -> member.commit(() -> editor.update(unchanged -> {})));
    asked = !clocks.isOwn();
    member.setChecksPending(!asked);
  }

  /** Whether this member may serve as the leader. */
  public boolean allowsLeading() {
    return !member.status().is(GroupStatus.Flag.CHECKS_PENDING)
        && (asked || view.state().isBootstrapped())
        && (!clocks.isOwn() || clocks.isDecided() || askedTerm == electedTerm());
  }

  private long electedTerm() {
    GroupRole role = member.status().role();
    if (role instanceof GroupRole.Leading leading) {
      return leading.leadership().term();
    }
    return role instanceof GroupRole.Elected elected ? elected.term() : NOT_ELECTED;
  }

  public void tick() {
    if (asked || clocks.isDecided()) {
      member.setChecksPending(false);
    } else if (member.leader() != null) {
      ask();
    }
    NodeAddress leader = member.leader();
    if (member.awaitsReload() && leader != null && !leader.equals(view.self()) && !awaitsEntry) {
      awaitsEntry = true; // the reload happens before the next entry, which an idle group lacks
      var unused =
          rpc.call(leader, ClusterRpc.Request.NEXT_ENTRY, out -> {})
              .whenComplete((in, failure) -> awaitsEntry = false);
    }
  }

  /** Asks the other members, unless it is doing so. */
  public void ask() {
    if (!asking) {
      asking = true;
      long term = electedTerm();
      var unused =
          heartbeats
              .askMembers()
              .whenComplete(
                  (done, failure) -> {
                    askedTerm = term;
                    asked = true;
                    asking = false;
                  });
    }
  }
}
