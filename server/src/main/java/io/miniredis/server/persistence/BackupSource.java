package io.miniredis.server.persistence;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a backup needs to know of the server's place in replication. No method blocks. */
public interface BackupSource {
  /** Why the data of this server must not become a backup now; null if it may. */
  @Nullable String refusal();

  Origin origin();

  /** The shared settings that a command has changed in this server's group. */
  List<Setting<?>> changedSettings();
}
