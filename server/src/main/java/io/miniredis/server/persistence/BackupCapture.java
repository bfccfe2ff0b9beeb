package io.miniredis.server.persistence;

import io.miniredis.server.acl.User;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.stats.MiniRedisVersion;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import io.miniredis.server.persistence.backup.BackupWriter;
import io.miniredis.server.persistence.backup.StoredBackup;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Writes the data, the users and the shared settings of one moment as the files of a backup. */
public final class BackupCapture {
  private final Engine engine;
  private final Persistence persistence;
  private final BackupSource source;

  // the state at the snapshot's moment
  private Instant time = Instant.EPOCH;
  private Origin origin = Origin.SINGLE_SERVER;
  private List<User> users = List.of();
  private Config config;
  private List<Setting<?>> changed = List.of();
  private @Nullable String refusal;

  public BackupCapture(Engine engine, Persistence persistence, BackupSource source) {
    this.engine = engine;
    this.persistence = persistence;
    this.source = source;
    config = engine.config();
  }

  /**
   * Writes a backup of a running server, after other snapshots have ended.
   *
   * @param abort ends the wait, or the writing
   * @throws IOException also if the server does not have current data
   */
  StoredBackup write(BackupWriter files, CompletableFuture<?> abort) throws IOException {
    if (!persistence.jobs.await(PersistenceJobs.Kind.BACKUP, abort)) {
      throw new IOException("the server is shutting down");
    }
    try (SnapshotFile snapshot =
        SnapshotFile.beginAsRead(engine, persistence.functionStore, this::capture)) {
      if (refusal != null) {
        throw new IOException(refusal);
      }
      persistence.jobs.cancelBy(snapshot::cancel);
      return write(snapshot, files);
    } finally {
      persistence.jobs.release();
    }
  }

  /** Writes a backup of a node that has only replayed a log, and so may not serve reads. */
  public StoredBackup writeReplayed(BackupWriter files) throws IOException {
    try (SnapshotFile snapshot =
        SnapshotFile.begin(engine, persistence.functionStore, false, this::capture)) {
      return write(snapshot, files);
    }
  }

  private void capture() {
    time = engine.clock().instant();
    refusal = source.refusal();
    origin = source.origin();
    changed = source.changedSettings();
    users = engine.users().save();
    config = engine.config().copy();
  }

  private StoredBackup write(SnapshotFile snapshot, BackupWriter files) throws IOException {
    try (Disk.Appender out = files.snapshot()) {
      snapshot.write(out);
    }
    files.configuration(users.stream().map(User::toLine).toList(), sharedSettings());
    return files.finish(time, MiniRedisVersion.own(), snapshot.keys(), origin);
  }

  /** Those that somebody has chosen. Secrets are never shared settings. */
  private Map<Setting<?>, String> sharedSettings() {
    Config defaults = new Config();
    Map<Setting<?>, String> chosen = new LinkedHashMap<>();
    for (Setting<?> setting : Settings.all()) {
      String value = config.text(setting);
      if ((changed.contains(setting) || !value.equals(defaults.text(setting)))
          && Settings.isShared(setting)) {
        chosen.put(setting, value);
      }
    }
    return chosen;
  }
}
