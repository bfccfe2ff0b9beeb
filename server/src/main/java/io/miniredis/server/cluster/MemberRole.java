package io.miniredis.server.cluster;

import io.miniredis.server.cluster.gossip.Announcement;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.NodeStatus;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.GroupStatus;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.replication.LinkUptime;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Presents a group member to Redis clients and tools as a master or a replica. Thread-safe. */
record MemberRole(
    ClusterView view,
    GroupMember member,
    ReadIndex readIndex,
    Heartbeats heartbeats,
    LinkUptime uptime)
    implements ReplicationRole {

  /**
   * Whether this node is the leader, or a healthy follower with recent data; see {@link
   * ClusterNode#isCaughtUp}.
   */
  boolean isCaughtUp() {
    NodeStatus status = view.status();
    GroupStatus own = status.member();
    return readIndex.isCaughtUp()
        && status.usersAreKnown()
        && (own.serving() != null || isFitFollower(own));
  }

  private static boolean isFitFollower(GroupStatus own) {
    return own.alarms().allowServing() && !own.is(GroupStatus.Flag.LACKS_TIME) && !own.isDirty();
  }

  /**
   * Whether this node answers reads, so that Sentinel may offer it to clients. Unlike {@link
   * #isCaughtUp}, it stays true during a short election, which reads only wait for.
   */
  boolean servesReads() {
    NodeStatus status = view.status();
    GroupStatus own = status.member();
    return isFitFollower(own)
        && !own.isStarting()
        && !member.isRestoring()
        && status.usersAreKnown()
        && status.exclusion() == null
        && !status.isLeaderOverdue()
        && TimeUnit.MILLISECONDS.toNanos(readIndex.lagMillis()) < ReadIndex.MAX_LAG_NANOS;
  }

  /** Whether this node follows a leader that has not loaded its data yet. */
  boolean followsLoadingLeader() {
    NodeAddress leader = member.status().otherLeader();
    // A leader that has confirmed a read serves, whatever its last heartbeat said.
    return leader != null && !readIndex.isCaughtUp() && !heartbeats.hasLoaded(leader);
  }

  @Override
  public @Nullable Master master() {
    NodeAddress self = view.self();
    NodeStatus status = view.status();
    NodeAddress elected = status.member().electedLeader();
    NodeAddress leader = elected != null ? elected : status.topology().own().leader();
    if (elected == null
        && leader.equals(self)
        && (status.member().isStarting() || status.lacksMajority())) {
      // This node was the last leader, but cannot serve now. Report another member as the master,
      // so that a proxy's health check does not send clients here.
      leader =
          member.members().stream().filter(other -> !other.equals(self)).findFirst().orElse(leader);
    }
    if (leader.equals(self)) {
      return null;
    }
    Announcement address = announced(leader);
    return new Master(address.host(), address.port(), isCaughtUp());
  }

  void tick() {
    if (member.serving() != null) {
      uptime.promoted();
    } else if (isCaughtUp()) {
      uptime.up();
    } else {
      uptime.down();
    }
  }

  @Override
  public Link linkStatus() {
    long silent = TimeUnit.MILLISECONDS.toSeconds(readIndex.lagMillis());
    return uptime.describe(silent, member.isRestoring(), 1, Math.max(1, uptime.connections()));
  }

  @Override
  public List<Replica> replicas() {
    // The topology shows the last leader until the elected one serves.
    boolean isPending = view.self().equals(member.status().pendingLeader());
    Collection<NodeAddress> followers =
        isPending ? heartbeats.memberReports().keySet() : heartbeats.connectedReplicas();
    return followers.stream()
        .map(each -> {
          Announcement replica = announced(each);
          return new Replica(replica.host(), replica.port(), heartbeats.link(each).offset());
        })
        .toList();
  }

  /** Returns the address that a node announces to clients. */
  private Announcement announced(NodeAddress node) {
    Announcement known = view.hasSlots() ? null : heartbeats.announcement(node);
    return known != null ? known : Announcement.presumed(node);
  }

  @Override
  public long offset() {
    return member.offset();
  }

  /**
   * Returns the number of replicas that count for {@code min-replicas-to-write}. It is never less
   * than the number of followers needed for a majority, because no write commits without them. On a
   * follower it is unlimited, because a follower redirects writes.
   */
  int goodReplicas() {
    return member.serving() != null
        ? Math.max(member.members().size() / 2, heartbeats.connectedReplicas().size())
        : Integer.MAX_VALUE;
  }
}
