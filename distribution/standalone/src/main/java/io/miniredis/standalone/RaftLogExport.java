package io.miniredis.standalone;

import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.cluster.local.ReplayedLog;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.BackupCapture;
import io.miniredis.server.persistence.BackupSource;
import io.miniredis.server.persistence.backup.BackupWriter;
import io.miniredis.server.persistence.backup.StoredBackup;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;

/** Makes a backup of a stopped member: replays its Raft log in a node that has no network. */
final class RaftLogExport {
  private RaftLogExport() {}

  /**
   * @param config of that member
   */
  static StoredBackup write(Path raft, Config config, BackupWriter files) throws IOException {
    ServerParts server = AllCommands.offline(config.copy(), HeapLimits.ofWholeHeap());
    try {

      NodeAddress self = new NodeAddress("127.0.0.1", 1);
      ClusterLayout layout =
          config.isOn(Settings.CLUSTER_ENABLED)
              ? ClusterLayout.amongShards(self, List.of(List.of(self)), null)
              : ClusterLayout.withoutSlots(self, List.of(self), null);
      ClusterProvider provider = ServiceLoader.load(ClusterProvider.class).iterator().next();
      MemberMode.join(server, layout, ReplayedLog.provider(provider, raft)).enforceReplayed();
      BackupSource source = server.cluster().get().backupSource();
      if (source.origin().lineage().isEmpty()) {
        throw new DataException(raft, "this member has never received the data of its group");
      }
      return new BackupCapture(server.engine(), server.persistence(), source).writeReplayed(files);
    } finally {
      server.engine().end();
    }
  }
}
