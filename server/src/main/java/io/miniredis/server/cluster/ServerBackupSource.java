package io.miniredis.server.cluster;

import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.persistence.BackupSource;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a server's data may become a backup. It is stricter than a read, which settings
 * allow to be stale: backups of old or wrong data would push the good ones out.
 *
 * @param single the role of the server if it is no member of a group
 * @param member gives the server as a member, or null
 */
public record ServerBackupSource(ReplicationRole single, Supplier<@Nullable ClusterNode> member)
    implements BackupSource {

  @Override
  public @Nullable String refusal() {
    ClusterNode node = member.get();
    if (node == null) {
      ReplicationRole.Master master = single.master();
      return master == null || master.connected() ? null : "this replica has no link to its master";
    }
    if (!node.member.alarms().allowServing()) {
      return "this member has the alarm " + node.member.alarms().active().keySet();
    }
    if (!node.hasLeader() || !node.isCaughtUp()) {
      return "this member has no leader, or has not caught up with it";
    }
    Topology topology = node.topology();
    return topology.migrating().isEmpty() && topology.importing().isEmpty()
        ? null
        : "CLUSTER SETSLOT has split a slot between two shards: finish the move, or run redis-cli"
            + " --cluster fix";
  }

  @Override
  public Origin origin() {
    ClusterNode node = member.get();
    return node == null ? Origin.SINGLE_SERVER : node.bootstrap.origin();
  }

  @Override
  public List<Setting<?>> changedSettings() {
    ClusterNode node = member.get();
    return node == null ? List.of() : node.configDrift().settings();
  }
}
