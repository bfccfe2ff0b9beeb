package io.miniredis.server.cluster.gossip;

import io.miniredis.server.acl.Users;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ClusterMetadata.Change;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.backup.BackupManifest;
import io.miniredis.server.persistence.backup.PendingRestore;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The users and shared settings with which a restored group begins. Only what differs from the
 * founder's configuration is replicated, so the rest stays a matter of the configuration files.
 */
final class RestoredState {
  private final BackupManifest manifest;
  private final boolean isInCluster;
  private final Map<String, String> configuredUsers;
  private final Map<String, String> users;
  private final Map<String, String> settings = new HashMap<>();

  /**
   * @param configured the users before the node has learned others
   */
  RestoredState(PendingRestore restore, Users configured, Config config) {
    manifest = restore.backup().manifest();
    isInCluster = config.isOn(Settings.CLUSTER_ENABLED);
    configuredUsers = PendingRestore.linesOf(configured);
    users = PendingRestore.usersAfter(restore.users(), configured);
    for (var setting : restore.settings().entrySet()) {
      if (!setting.getValue().equals(config.text(setting.getKey()))) {
        settings.put(setting.getKey().name(), setting.getValue());
      }
    }
  }

  /**
   * The metadata of the new group.
   *
   * @param known what this node has heard before the founding
   */
  ClusterMetadata of(String group, ClusterMetadata known) {
    Map<String, Change> changes = new HashMap<>();
    settings.forEach((name, value) -> changes.put(group + " " + name, new Change(1, value)));
    // shards that split the backup of a replication group would replace each other
    boolean isSplit = isInCluster && !manifest.origin().isShard();
    if (!manifest.origin().lineage().isEmpty() && !isSplit) {
      changes.put(group + ClusterMetadata.LINEAGE, new Change(0, manifest.origin().lineage()));
    }
    return new ClusterMetadata(Map.of(), Set.of(), userChanges(known), changes);
  }

  /**
   * Users count as changed at the time of the backup, so that the later changes of other shards
   * win. Those that only an old member of this group has told of do not.
   */
  private Map<String, Change> userChanges(ClusterMetadata known) {
    boolean hasOtherShards =
        known.groups().keySet().stream()
            .anyMatch(id -> !known.lineage(id).equals(manifest.origin().lineage()));
    Map<String, Change> outdated = hasOtherShards ? Map.of() : known.users();
    Set<String> names = new HashSet<>(users.keySet());
    names.addAll(configuredUsers.keySet());
    names.removeIf(name -> Objects.equals(users.get(name), configuredUsers.get(name)));
    names.addAll(outdated.keySet());
    long micros = ChronoUnit.MICROS.between(Instant.EPOCH, manifest.time());
    Map<String, Change> changes = new HashMap<>();
    for (String name : names) {
      changes.put(name, Change.after(outdated.get(name), micros, users.getOrDefault(name, "")));
    }
    return changes;
  }
}
