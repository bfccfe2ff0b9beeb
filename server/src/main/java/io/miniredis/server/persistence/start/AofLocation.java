package io.miniredis.server.persistence.start;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FileOwner;
import io.miniredis.server.persistence.snapshot.SnapshotHead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Chooses the directory of a server's append-only file, so that servers which share {@code dir} and
 * differ only in {@code dbfilename} stay apart. It is {@code appenddirname}, or else one that is
 * named after the snapshot, such as {@code cache.rdb.appendonlydir}. A file that exists is found
 * again whatever {@code appendonly} says.
 */
public final class AofLocation {
  private AofLocation() {}

  /** Sets {@code appenddirname} to the {@linkplain #directoryName choice}. */
  public static void apply(Config config, Disk disk) throws IOException {
    config.put(Settings.APPENDDIRNAME, directoryName(config, disk));
  }

  /**
   * Returns the name of the directory within {@code dir}. It reads files, but locks none.
   *
   * @param config with the default of {@code appendonly} applied, if the server has one
   */
  public static String directoryName(Config config, Disk disk) throws IOException {
    String configured = config.get(Settings.APPENDDIRNAME);
    String own = config.get(Settings.DBFILENAME) + "." + configured;
    if (!filesIn(own, config, disk).isEmpty()
        || Files.isSymbolicLink(config.get(Settings.DIR).resolve(own))) {
      return own;
    }
    FileOwner self = FileOwner.of(config);
    SnapshotHead base = SnapshotHead.ofNewestBase(disk, filesIn(configured, config, disk));
    FileOwner owner = base == null ? null : base.owner();
    if (owner == null) {
      boolean isNamed =
          !config.isDefault(Settings.APPENDDIRNAME) || !config.isDefault(Settings.APPENDFILENAME);
      return self.isByDefault() && !isNamed && !config.isDefault(Settings.DBFILENAME)
          ? own
          : configured;
    }
    if (owner.snapshotName().equals(self.snapshotName())) {
      return configured;
    }
    boolean isClaimed = config.isSet(Settings.APPENDDIRNAME) && !owner.isOtherThan(self);
    return self.isByDefault() || (owner.isByDefault() && !isClaimed) ? own : configured;
  }

  private static List<Path> filesIn(String name, Config config, Disk disk) throws IOException {
    Path place = config.get(Settings.DIR).toAbsolutePath().normalize().resolve(name);
    return StrayFile.filesOf(place, config.get(Settings.APPENDFILENAME), disk.list(place));
  }
}
