package io.miniredis.server.cluster.health;

import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.cluster.group.DiskAlarm;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReadIndex;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.metrics.DurationHistogram;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports the health of this member and its group, for monitoring. No method waits for a lock or
 * for the disk, so the metrics stay available when the node is stuck.
 */
public final class GroupHealth {
  private final NodeAddress self;
  private final GroupMember member;
  private final ReadIndex readIndex;
  private final Heartbeats heartbeats;
  private final GroupLog log;
  private final DiskAlarm diskAlarm;
  private final ProgressWatchdog progress;
  private final Reachability reachability;

  public GroupHealth(
      NodeAddress self,
      GroupMember member,
      ReadIndex readIndex,
      Heartbeats heartbeats,
      GroupLog log,
      ProgressWatchdog progress,
      Reachability reachability,
      Config config,
      Ticker ticker) {
    this.self = self;
    this.member = member;
    this.readIndex = readIndex;
    this.heartbeats = heartbeats;
    this.log = log;
    this.progress = progress;
    this.reachability = reachability;
    diskAlarm = new DiskAlarm(log, member, config, ticker);
  }

  /**
   * Runs the periodic checks for a stalled disk, stalled commands or commits, and unreachable
   * client ports, on the control loop.
   */
  public void tick() {
    diskAlarm.tick();
    progress.tick();
    reachability.tick();
  }

  /** Returns the alarms that prevent this member from serving, as a map from name to reason. */
  public Map<String, String> alarms() {
    Map<String, String> alarms = new LinkedHashMap<>();
    member.alarms().active().forEach((alarm, reason) -> alarms.put(alarm.toString(), reason));
    alarms.keySet().removeIf(Alarm::allowsServingByName);
    return alarms;
  }

  /**
   * Returns why this member cannot serve clients, even if no alarm is raised yet; null if it can.
   */
  public @Nullable String whyNotReady() {
    String stall = progress.whyNotReady();
    return stall != null ? stall : reachability.whyNotReady();
  }

  /** The followers that have answered their last heartbeat. There are none without a leader. */
  public long connectedFollowers() {
    return member.status().electedLeader() == null
        ? 0
        : heartbeats.connectedReplicas().stream()
            .filter(follower -> heartbeats.report(follower) != null)
            .count();
  }

  /** Adds the health fields of CLUSTER INFO, such as {@code cluster_members_healthy}. */
  public void addStatistics(Map<String, Long> fields) {
    List<NodeAddress> members = member.members();
    long healthy = members.stream().filter(this::isHealthy).count();
    fields.put("cluster_has_leader", member.status().electedLeader() == null ? 0L : 1L);
    fields.put("cluster_members", (long) members.size());
    fields.put("cluster_members_healthy", healthy);
    fields.put("cluster_failure_tolerance", Math.max(0, healthy - (members.size() / 2 + 1)));
    fields.put("cluster_lag_ms", readIndex.lagMillis());
    fields.put("cluster_stalled_ms", progress.stalledMillis());
    fields.put("cluster_resignations", progress.resignations());
    reachability.addStatistics(fields);
    fields.put("cluster_disk_stalls", diskAlarm.stalls());
    fields.put("cluster_snapshot_threshold_bytes", member.snapshotThreshold());
  }

  /**
   * Returns the fields that appear only in the metrics: histograms, and one field for each alarm
   * and each member.
   */
  public Map<String, String> details() {
    Map<String, String> fields = new LinkedHashMap<>();
    for (Alarm alarm : Alarm.values()) {
      fields.put("cluster_alarm_" + alarm, "active=" + (member.alarms().isActive(alarm) ? 1 : 0));
    }
    fields.put("cluster_commit_duration", member.commitTimes().toInfo());
    DurationHistogram fsyncs = log.fsyncTimes();
    if (fsyncs != null) {
      fields.put("cluster_fsync_duration", fsyncs.toInfo());
    }
    if (member.serving() != null) {
      int number = 0;
      for (NodeAddress each : member.members()) {
        long lag = each.equals(self) ? 0 : heartbeats.lagBytes(each);
        fields.put(
            "cluster_member" + number++,
            "healthy=" + (isHealthy(each) ? 1 : 0) + ",lag=" + lag + ",address=" + each.endpoint());
      }
    }
    return fields;
  }

  /**
   * Whether a member answers, keeps up with the leader, and has no alarm that prevents serving.
   * Without a leader none is healthy, because an answer alone does not show that a node has the
   * data.
   */
  private boolean isHealthy(NodeAddress node) {
    MemberReport report = heartbeats.currentReport(node);
    if (report == null || !report.isFit() || member.leader() == null) {
      return false;
    }
    // If the leader has stalled, its followers cannot keep up, and only the leader is at fault.
    boolean hasStalled = member.serving() != null && progress.whyNotReady() != null;
    return hasStalled ? !node.equals(self) : report.caughtUpMillis() > 0;
  }
}
