package io.miniredis.server.cluster.health;

import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.memory.BacklogLimiter;
import io.miniredis.server.engine.spec.FeatureVersion;

/**
 * Lets a replication group accept waiting jobs on disk, up to the smallest {@code queue-disk-limit}
 * that its members have last reported. A cluster accepts none, since a slot migration copies a
 * queue through the memory.
 *
 * <p>The limits are not replicated, so a member that has been down since this one started does not
 * count. It still catches up, because no setting limits what a follower stores.
 */
public final class BacklogLimits {
  private final ClusterView view;
  private final GroupMember member;
  private final Heartbeats heartbeats;
  private final Config config;
  private final BacklogLimiter limiter;
  private final boolean isPossible;

  public BacklogLimits(
      ClusterView view,
      GroupMember member,
      GroupLog log,
      Heartbeats heartbeats,
      Config config,
      BacklogLimiter limiter) {
    this.view = view;
    this.member = member;
    this.heartbeats = heartbeats;
    this.config = config;
    this.limiter = limiter;
    isPossible = log.isOnDisk() && !view.hasSlots();
    // for the load at the start, which comes before the first tick
    limiter.allow(isPossible ? config.get(Settings.QUEUE_DISK_LIMIT) : 0);
  }

  public void tick() {
    boolean isTooOld =
        view.state().isBootstrapped() && view.featureVersion() < FeatureVersion.BACKLOG_ON_DISK;
    limiter.allow(isPossible && !isTooOld ? smallestLimit() : 0);
  }

  private long smallestLimit() {
    long smallest = config.get(Settings.QUEUE_DISK_LIMIT);
    for (NodeAddress each : member.members()) {
      MemberReport report = each.equals(view.self()) ? null : heartbeats.report(each);
      if (report != null) {
        smallest = Math.min(smallest, report.queueDiskLimit());
      }
    }
    return smallest;
  }
}
