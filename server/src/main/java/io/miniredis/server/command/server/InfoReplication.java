package io.miniredis.server.command.server;

import io.miniredis.server.command.shared.ClusterMode;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.replication.MasterLink;
import io.miniredis.server.replication.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** INFO replication and INFO cluster: the role of the server. */
final class InfoReplication {
  private static final double PERCENT = 100;

  private InfoReplication() {}

  static void write(InfoText text, Config config, Replication replication, ClusterMode cluster) {
    ReplicationRole role = cluster.role();
    ReplicationRole.Master master = role.master();
    long offset = role.offset();
    text.section("Replication").put("role", master == null ? "master" : "slave");
    if (master != null) {
      text.put("master_host", master.host())
          .put("master_port", master.port())
          .put("master_link_status", master.connected() ? "up" : "down");
      ReplicationRole.Link status = role.linkStatus();
      if (status != null) {
        writeLink(text, config, master.connected(), status, replication.link(), offset);
      }
    }
    int good = cluster.hasLog() ? role.replicas().size() : replication.feeds().goodReplicas();
    writeReplicas(text, config, good, replicas(replication, cluster));
    long first = replication.firstByteOfBacklog();
    text.put("master_failover_state", "no-failover")
        .put("master_replid", replication.id())
        .put("master_replid2", replication.previousId())
        .put("master_repl_offset", offset)
        .put("second_repl_offset", replication.previousEnd())
        .put("repl_backlog_active", first > 0 ? 1 : 0)
        .put("repl_backlog_size", config.number(Settings.REPL_BACKLOG_SIZE))
        .put("repl_backlog_first_byte_offset", first)
        .put("repl_backlog_histlen", first > 0 ? replication.offset() + 1 - first : 0);
  }

  static void writeCluster(InfoText text, ClusterMode cluster) {
    text.section("Cluster")
        .put("cluster_enabled", cluster.hasSlots() ? 1 : 0)
        .putAll(cluster.info());
  }

  /** A leader shows the replicas outside its group with the group's offset, less their lag. */
  private static List<ReplicationRole.Replica> replicas(
      Replication replication, ClusterMode cluster) {
    ReplicationRole role = cluster.role();
    if (!cluster.hasLog()) {
      return role.replicas();
    }
    List<ReplicationRole.Replica> all =
        new ArrayList<>(role.master() == null ? role.replicas() : List.of());
    for (ReplicationRole.Replica each : replication.replicas()) {
      long lag = Math.max(0, replication.feeds().writtenOffset() - each.offset());
      all.add(
          new ReplicationRole.Replica(
              each.host(),
              each.port(),
              Math.max(0, role.offset() - lag),
              each.state(),
              each.lagSeconds()));
    }
    return all;
  }

  private static void writeReplicas(
      InfoText text, Config config, int goodReplicas, List<ReplicationRole.Replica> replicas) {
    text.put("connected_slaves", replicas.size());
    if (config.integer(Settings.MIN_REPLICAS_TO_WRITE) > 0
        && config.integer(Settings.MIN_REPLICAS_MAX_LAG) > 0) {
      text.put("min_slaves_good_slaves", goodReplicas);
    }
    for (int i = 0; i < replicas.size(); i++) {
      ReplicationRole.Replica replica = replicas.get(i);
      text.put(
          "slave" + i,
          String.format(
              Locale.ROOT,
              "ip=%s,port=%s,state=%s,offset=%s,lag=%s",
              replica.host(),
              replica.port(),
              replica.state(),
              replica.offset(),
              replica.lagSeconds()));
    }
  }

  /** The fields of a replica that the metrics have too. They need no lock. */
  static InfoText writeLinkActivity(InfoText text, MasterLink link) {
    return text.put("master_last_io_seconds_ago", link.isUp() ? link.silentSeconds() : -1)
        .put("master_sync_in_progress", link.isSynchronizing() ? 1 : 0);
  }

  /**
   * @param link null on a member of a group
   */
  private static void writeLink(
      InfoText text,
      Config config,
      boolean isUp,
      ReplicationRole.Link status,
      @Nullable MasterLink link,
      long offset) {
    text.put("master_last_io_seconds_ago", isUp ? status.silent() : -1)
        .put("master_sync_in_progress", status.isSynchronizing() ? 1 : 0)
        .put("slave_read_repl_offset", offset + (link == null ? 0 : link.unappliedBytes()))
        .put("slave_repl_offset", offset)
        .put("replica_full_sync_buffer_size", 0) // no changes arrive beside a snapshot
        .put("replica_full_sync_buffer_peak", 0)
        .put("master_current_sync_attempts", status.currentAttempts())
        .put("master_total_sync_attempts", status.totalAttempts());
    if (link != null && link.isSynchronizing()) {
      long size = link.snapshotSize();
      long received = link.snapshotReceived();
      text.put("master_sync_total_bytes", size)
          .put("master_sync_read_bytes", received)
          .put("master_sync_left_bytes", size - received)
          .put("master_sync_perc", size > 0 ? PERCENT * received / size : 0, 2)
          .put("master_sync_last_io_seconds_ago", link.silentSeconds());
    }
    if (isUp) {
      text.put("master_link_up_since_seconds", status.up()).put("master_client_io_thread", 0);
    } else {
      text.put("master_link_down_since_seconds", status.down());
    }
    text.put("total_disconnect_time_sec", status.totalDown());
    text.put("slave_priority", config.integer(Settings.REPLICA_PRIORITY))
        .put("slave_read_only", link == null || config.isOn(Settings.REPLICA_READ_ONLY) ? 1 : 0)
        .put("replica_announced", config.isOn(Settings.REPLICA_ANNOUNCED) ? 1 : 0);
  }
}
