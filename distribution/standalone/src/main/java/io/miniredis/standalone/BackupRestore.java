package io.miniredis.standalone;

import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.config.CommandLine;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.backup.BackupManifest;
import io.miniredis.server.persistence.backup.BackupWriter;
import io.miniredis.server.persistence.backup.PendingRestore;
import io.miniredis.server.persistence.backup.StoredBackup;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.start.AofLocation;
import io.miniredis.server.wiring.ClusterBootstrap;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The program {@code restore}: puts a backup into the directory of a stopped server.
 *
 * <p>It first makes and verifies a copy there, and changes nothing else until all checks have
 * passed. It deletes no data, but moves it aside. During those moves the copy has a name beside
 * which no server starts, so a crash never leaves a server that starts empty.
 */
final class BackupRestore {
  private static final String USAGE =
      "usage: mini-redis restore BACKUP [--replace] [--data-only] [redis.conf] [--setting value ...]";
  static final String RAFT = "raft";
  static final List<String> FLAGS = List.of("--replace", "--data-only");

  private final Disk disk = Disk.real();
  private final Consumer<String> out;
  private final boolean replaces;
  private final boolean isDataOnly;
  private final Path source;
  private final Config config;
  private final boolean isMember;
  private final Path dir;
  private final List<Closeable> locks = new ArrayList<>();

  private BackupRestore(List<String> args, Map<String, String> environment, Consumer<String> out)
      throws IOException {
    this.out = out;
    List<String> rest = new ArrayList<>(args);
    replaces = rest.remove("--replace");
    isDataOnly = rest.remove("--data-only");
    if (rest.isEmpty() || rest.get(0).startsWith("-")) {
      throw new IOException(USAGE);
    }
    source = Path.of(rest.remove(0)).toAbsolutePath().normalize();
    CommandLine line = CommandLine.parse(rest);
    if (line.action() != CommandLine.Action.SERVE) {
      throw new IOException(USAGE);
    }
    config = line.configure(System.in, environment);
    isMember = ClusterBootstrap.isWanted(config);
    dir = config.get(Settings.DIR).toAbsolutePath().normalize();
  }

  /**
   * Runs the program.
   *
   * @param args the words after {@code restore}
   * @throws IOException with one line for the operator
   */
  static void run(List<String> args, Map<String, String> environment, Consumer<String> out)
      throws IOException {
    new BackupRestore(args, environment, out).run();
  }

  private void run() throws IOException {
    Path temporary = dir.resolve("temp-restore");
    Path export = dir.resolve("temp-export");
    requireSuitableSettings();
    lock(dataPaths(config));
    try {
      StoredBackup backup = isRaftLog() ? export(export) : BackupCheck.find(disk, source);
      RestoredConfiguration configuration =
          isDataOnly ? null : new RestoredConfiguration(backup, config);
      requireFit(backup.manifest());
      if (configuration != null && isMember) {
        configuration.requireClosedBus();
      } else if (configuration != null) {
        configuration.requirePersistable();
        requireConsent(configuration.changedFiles());
      }
      requireConsent(oldData());
      String what =
          (isRaftLog() ? source : backup.directory()) + ": " + BackupCheck.describe(backup);
      install(copy(backup, temporary), configuration);
      out.accept("Restored " + what);
      if (configuration != null) {
        configuration.describe(out);
      }
      out.accept(
          isMember
              ? "Now start all members. The others must have no directory raft, or this restore too"
              : "Now start the server with the same settings");
    } finally {
      BackupWriter.delete(disk, temporary);
      BackupWriter.delete(disk, export);
      unlock();
    }
  }

  private void requireSuitableSettings() throws IOException {
    if (!config.get(Settings.PRELOAD_FILE).isEmpty() || !config.get(Settings.REPLICAOF).isEmpty()) {
      throw new IOException(
          "with preload-file or replicaof, the server would replace the restored data. Remove the"
              + " setting");
    }
    if (!isMember && disk.exists(dir.resolve(RAFT))) {
      throw new DataException(
          dir,
          "this is the directory of a member, but cluster-nodes is not set. Give restore all"
              + " settings of the server, or another dir for a single server");
    }
  }

  /** The same locks as a running server has. */
  private void lock(List<Path> paths) throws IOException {
    for (Path path : paths) {
      try {
        locks.add(disk.lock(path));
      } catch (IOException e) {
        unlock();
        throw new IOException(path + " is in use: stop the server first", e);
      }
    }
  }

  private void unlock() throws IOException {
    while (!locks.isEmpty()) {
      locks.remove(0).close();
    }
  }

  private boolean isRaftLog() {
    return Files.isRegularFile(source.resolve("member"));
  }

  private StoredBackup export(Path to) throws IOException {
    if (!source.toRealPath().equals(dir.toRealPath().resolve(RAFT))) {
      lock(List.of(source));
    }
    requireConsent(oldData()); // before the replay, which may take long
    return RaftLogExport.write(source, config, new BackupWriter(disk, to, written -> {}));
  }

  private void requireFit(BackupManifest backup) throws IOException {
    if (backup.origin().isShard()
        && !config.isOn(Settings.CLUSTER_ENABLED)
        && !SlotSet.parse(backup.origin().slots()).equals(SlotSet.ALL)) {
      throw new DataException(
          source,
          "this is the backup of one shard, with the slots "
              + backup.origin().slots()
              + ", but cluster-enabled is not set. Give restore all settings of the server");
    }
  }

  /** The files and directories in which a server with these settings may keep its data. */
  static List<Path> dataPaths(Config config) throws IOException {
    String aofDirectory =
        AofLocation.directoryName(StartupChecks.withDefaults(config), Disk.real());
    Path dir = config.get(Settings.DIR).toAbsolutePath().normalize();
    return Stream.of(
            RAFT,
            config.get(Settings.DBFILENAME),
            aofDirectory,
            config.get(Settings.APPENDFILENAME),
            aofDirectory + "-" + config.get(Settings.APPENDFILENAME),
            PendingRestore.DIRECTORY)
        .map(dir::resolve)
        .distinct()
        .toList();
  }

  private List<Path> oldData() throws IOException {
    return dataPaths(config).stream().filter(disk::exists).toList();
  }

  private void requireConsent(List<Path> replaced) throws IOException {
    if (!replaced.isEmpty() && !replaces) {
      throw new IOException(
          "the restore would replace "
              + replaced
              + ". Add --replace, which keeps the old files under another name");
    }
  }

  private StoredBackup copy(StoredBackup backup, Path to) throws IOException {
    BackupWriter files = new BackupWriter(disk, to, written -> {});
    files.copySnapshot(backup);
    files.configuration(
        isDataOnly ? List.of() : backup.users().values(),
        isDataOnly ? Map.of() : backup.settings());
    PendingRestore.mark(files);
    BackupManifest manifest = backup.manifest();
    StoredBackup copy =
        files.finish(manifest.time(), manifest.release(), manifest.keys(), manifest.origin());
    int needed = BackupCheck.decode(copy);
    int databases = config.isOn(Settings.CLUSTER_ENABLED) ? 1 : config.integer(Settings.DATABASES);
    if (needed > databases) {
      throw new DataException(
          source,
          "the backup has keys in database "
              + (needed - 1)
              + ", but this server's last is "
              + (databases - 1));
    }
    return copy;
  }

  private void install(StoredBackup copy, @Nullable RestoredConfiguration configuration)
      throws IOException {
    Path incomplete = dir.resolve(PendingRestore.INCOMPLETE);
    for (String name : disk.list(incomplete)) { // of an earlier run; the name itself must stay
      disk.delete(incomplete.resolve(name));
    }
    disk.rename(copy.directory(), incomplete);
    disk.forceDirectory(dir);
    String aside = unusedName(configuration);
    moveAside(oldData(), dir.resolve(aside));
    if (isMember) {
      disk.rename(incomplete, dir.resolve(PendingRestore.DIRECTORY));
    } else {
      if (configuration != null) {
        configuration.write(aside, out);
      }
      disk.rename(
          incomplete.resolve(StoredBackup.SNAPSHOT), dir.resolve(config.get(Settings.DBFILENAME)));
      disk.forceDirectory(dir);
      BackupWriter.delete(disk, incomplete);
    }
    disk.forceDirectory(dir);
  }

  private String unusedName(@Nullable RestoredConfiguration configuration) {
    List<Path> files = configuration == null ? List.of() : configuration.changedFiles();
    for (int number = 1; ; number++) {
      String name = "before-restore-" + number;
      if (!disk.exists(dir.resolve(name))
          && files.stream().noneMatch(file -> disk.exists(Path.of(file + "." + name)))) {
        return name;
      }
    }
  }

  private void moveAside(List<Path> paths, Path aside) throws IOException {
    if (paths.isEmpty()) {
      return;
    }
    disk.makeDirectory(aside);
    for (Path path : paths) {
      disk.rename(path, aside.resolve(path.getFileName()));
    }
    disk.forceDirectory(aside);
    disk.forceDirectory(dir);
    out.accept("Moved the old data to " + aside);
  }
}
