package io.miniredis.server.persistence;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.start.AofLocation;
import io.miniredis.server.persistence.start.AppendOnlyMode;
import io.miniredis.server.persistence.start.DataDirectory;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start of a member of a group, whose Raft log replaces the files. It saves only on request.
 */
final class MemberStart {
  private static final Logger LOG = LoggerFactory.getLogger(MemberStart.class);

  private MemberStart() {}

  static void run(Persistence persistence, boolean hasDirectory) {
    Config config = persistence.engine.config();
    reportUnusedSettings(config, persistence.modeAtStart, hasDirectory);
    if (hasDirectory) {
      persistence.cacheDirectory.placeIn(persistence.locks.directory());
    } else {
      persistence.useTemporaryDirectory(() -> {});
    }
    persistence.engine.serverCron().alsoAtEachTick(persistence.cron::saveIfScheduled);
    config.put(Settings.APPENDONLY, false);
    config.put(Settings.SAVE, List.of());
    config.onChange(Settings.SAVE, points -> refuseFiles(!points.isEmpty()));
    config.onChange(Settings.APPENDONLY, MemberStart::refuseFiles);
  }

  static InitialData findData(Persistence persistence) throws IOException {
    Config config = persistence.engine.config();
    Disk disk = persistence.disk();
    AofLocation.apply(config, disk);
    DataDirectory found =
        DataDirectory.ofMember(config, disk, persistence.locks, persistence.modeAtStart);
    return new InitialData(persistence.engine, persistence, disk, found);
  }

  private static void reportUnusedSettings(
      Config config, AppendOnlyMode mode, boolean hasDirectory) {
    if (mode.appends()) {
      LOG.warn(
          "appendonly yes writes no append-only file on a member of a replication group or a"
              + " cluster: the Raft log has every write. Remove the setting once the data is"
              + " imported");
    }
    if (hasDirectory && !config.get(Settings.SAVE).isEmpty()) {
      String message =
          "save {} writes no snapshots on a member of a replication group or a cluster: the"
              + " Raft log has every write. For backups, set backup-interval";
      if (config
          .get(Settings.SAVE)
          .equals(Settings.SAVE.defaultValue())) { // not atLevel: the program may bring SLF4J 1.7
        LOG.info(message, config.text(Settings.SAVE));
      } else {
        LOG.warn(message, config.text(Settings.SAVE));
      }
    }
  }

  private static void refuseFiles(boolean wanted) {
    if (wanted) {
      throw new ConfigException(
          "a node of a cluster or a replication group keeps its data in the Raft log");
    }
  }
}
