package io.miniredis.server.persistence;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.aof.AofTail;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.backup.PendingRestore;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.value.ValueLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a start finds in {@code dir}, and the one place that decides what it loads. A start loads
 * the data that it finds there, or fails with a line that names the file and what to do. It never
 * serves an empty or older state beside it, and it changes no file to decide.
 *
 * <pre>
 * on disk                    server or replica,  server or replica,  new member, before
 *                            appendonly no       appendonly yes      bootstrap
 * nothing                    empty               empty               empty
 * snapshot                   snapshot            snapshot            snapshot
 * append-only file           FAILS               append-only file    append-only file
 * both                       snapshot, warns     append-only file    append-only file (1)
 * both, the snapshot newer   snapshot, warns     FAILS               FAILS (2)
 * a misplaced append-only
 *   file, or no manifest     FAILS (3)           FAILS               FAILS
 * only one of other names    FAILS (3)           FAILS               FAILS
 * Raft log                   FAILS               FAILS               the log (4)
 * </pre>
 *
 * <ol>
 *   <li>With {@code appendonly no} it fails if the files do not show which is newer.
 *   <li>It takes the snapshot with {@code appendonly no}, or if a member has written it.
 *   <li>With a snapshot it loads that and warns, as Redis does.
 *   <li>{@link InitialData} has the files that the group must then know.
 * </ol>
 *
 * <p>A member bootstraps its group from a {@link PendingRestore}, if it has no other data.
 *
 * <p>{@code preload-file} is the operator's choice, and overrides all but a Raft log. Files without
 * any data do not count, nor do those that another running server has locked.
 */
final class DataDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  /** What to load. */
  enum Source {
    NOTHING,
    SNAPSHOT,
    APPEND_ONLY_FILE,
    PRELOAD_FILE,
    RESTORE
  }

  private final Config config;
  private final Disk disk;
  private final DataFileLocks locks;
  final Path directory;
  private final Path raft;
  private final Path aofDirectory;
  private final String aofLock;
  final Path snapshotFile;
  final StoredData data;
  private final List<StrayFile> strays;

  private DataDirectory(
      Config config, Disk disk, DataFileLocks locks, StoredData data, List<StrayFile> strays) {
    this.config = config;
    this.disk = disk;
    this.locks = locks;
    this.data = data;
    this.strays = strays;
    snapshotFile = locks.snapshot();
    directory = locks.directory();
    raft = directory.resolve("raft");
    aofDirectory = aofDirectory(config, directory);
    aofLock =
        DataFileLocks.appendOnlyName(
            config.get(Settings.APPENDDIRNAME), config.get(Settings.APPENDFILENAME));
  }

  /**
   * Finds the data files, and reads their headers.
   *
   * @throws DataException if a restore was interrupted
   */
  static DataDirectory scan(Config config, Disk disk, DataFileLocks locks, ValueLimits limits)
      throws IOException {
    Path directory = locks.directory();
    if (disk.exists(directory.resolve(PendingRestore.INCOMPLETE))) {
      throw new DataException(
          directory.resolve(PendingRestore.INCOMPLETE),
          "mini-redis restore was interrupted. Run it again");
    }
    Path aofDirectory = aofDirectory(config, directory);
    String aofName = config.get(Settings.APPENDFILENAME);
    StoredAof aof = StoredAof.find(disk, aofDirectory, aofName);
    StoredData data = StoredData.read(disk, locks.snapshot(), aof, limits);
    List<Path> parts = aof == null ? List.of() : aof.parts();
    Path backups = directory.resolve(config.get(Settings.BACKUPDIRNAME));
    List<StrayFile> strays =
        new StrayFile.Search(disk, locks.snapshot(), aofDirectory, aofName, backups, parts).run();
    return new DataDirectory(config, disk, locks, data, strays);
  }

  private static Path aofDirectory(Config config, Path directory) {
    return directory.resolve(config.get(Settings.APPENDDIRNAME)).normalize();
  }

  /**
   * Decides for a single server, which may be a replica, and logs what it leaves out.
   *
   * @throws DataException if it would start without data that is in this directory
   */
  Source forServer(boolean appends) throws IOException {
    if (hasRaftLog()) {
      throw new DataException(
          raft,
          "this is the Raft log of a member of a replication group or a cluster, but cluster-nodes"
              + " is not set. Set it again. To move to a single server, take a snapshot from the"
              + " running leader, and start in a new directory: see 'Back to one server' in"
              + " docs/guides/high-availability.md");
    }
    if (PendingRestore.isIn(disk, directory)) {
      throw new DataException(
          directory.resolve(PendingRestore.DIRECTORY),
          "this backup was restored for a member of a replication group or a cluster, but"
              + " cluster-nodes is not set. Set it, or run mini-redis restore again without it");
    }
    if (preloads()) {
      return Source.PRELOAD_FILE;
    }
    requireLinkTargets();
    checkStrays(!appends && data.snapshot() != null, appends);
    if (appends && data.aof() != null) {
      requireCurrentAppendOnlyFile(data.aof());
      warnOfLaterSnapshot(data.aof());
      return Source.APPEND_ONLY_FILE;
    }
    if (data.aof() != null && data.hasAppendOnlyData() && !isInUse(aofLock)) {
      if (data.snapshot() == null) {
        throw new DataException(
            data.aof().path(),
            "this append-only file has data, but appendonly is off and there is no snapshot. To"
                + " load it, set appendonly yes; to start empty, move it out of "
                + directory);
      }
      LOG.warn(
          "Loading {} and ignoring the append-only file {}, because appendonly is off. If that file"
              + " has the newer data, restart with appendonly yes before anything is written",
          snapshotFile,
          data.aof().path());
    }
    return data.snapshot() == null ? Source.NOTHING : Source.SNAPSHOT;
  }

  /**
   * Checks the directory of a member, whether or not its group is bootstrapped.
   *
   * @throws DataException if it has data that a bootstrap could not load
   */
  void checkForMember(boolean appends) throws IOException {
    if (preloads()) {
      return;
    }
    requireLinkTargets();
    boolean isNew = !hasRaftLog();
    if (isNew || strays.stream().anyMatch(stray -> stray.kind() == StrayFile.Kind.MISPLACED)) {
      checkStrays(false, true);
    }
    boolean isAofInUse = data.hasAppendOnlyData() && isInUse(aofLock);
    if (isNew
        && (isAofInUse
            || (data.hasSnapshotData() && isInUse(String.valueOf(snapshotFile.getFileName()))))) {
      throw new DataException(
          isAofInUse ? aofDirectory : snapshotFile,
          "another server is still writing this. Stop it, so that its last writes are imported too");
    }
    if (isNew && !PendingRestore.isIn(disk, directory)) {
      chooseForBootstrap(appends);
    }
  }

  /**
   * Decides for a member whose group is not bootstrapped yet.
   *
   * @throws DataException if the snapshot and the append-only file may each have the newer data
   */
  Source forBootstrap(boolean appends) throws DataException {
    Source source = chooseForBootstrap(appends);
    if (source == Source.APPEND_ONLY_FILE && data.aof() != null) {
      warnOfLaterSnapshot(data.aof());
    }
    return source;
  }

  private Source chooseForBootstrap(boolean appends) throws DataException {
    if (PendingRestore.isIn(disk, directory)) {
      if (preloads() || data.hasSnapshotData() || data.hasAppendOnlyData()) {
        throw new DataException(
            directory.resolve(PendingRestore.DIRECTORY),
            "there is other data beside this restored backup. Keep only one of them in "
                + directory);
      }
      return Source.RESTORE;
    }
    if (preloads()) {
      return Source.PRELOAD_FILE;
    }
    if (data.aof() == null || !data.hasAppendOnlyData()) {
      return data.hasSnapshotData() ? Source.SNAPSHOT : Source.NOTHING;
    }
    if (data.snapshot() == null || data.snapshot().isEmpty()) {
      return Source.APPEND_ONLY_FILE;
    }
    if (data.isSnapshotNewer() && (!appends || !data.snapshot().group().isEmpty())) {
      return Source.SNAPSHOT;
    }
    requireCurrentAppendOnlyFile(data.aof());
    if (!appends && !data.snapshot().hasVersion()) {
      throw new DataException(
          data.aof().path(),
          "either this append-only file or "
              + snapshotFile
              + " may have the newer data. To import the append-only file, set appendonly yes; to"
              + " import the snapshot, move the append-only file out of "
              + directory);
    }
    return Source.APPEND_ONLY_FILE;
  }

  private boolean preloads() {
    return !config.get(Settings.PRELOAD_FILE).isEmpty();
  }

  /** A member that has never been admitted to its group leaves only empty directories. */
  boolean hasRaftLog() throws IOException {
    return disk.exists(raft.resolve("member"))
        || !disk.list(raft.resolve("log")).isEmpty()
        || !disk.list(raft.resolve("snapshots")).isEmpty();
  }

  /** A link to a volume that is not mounted looks like a missing file. */
  private void requireLinkTargets() throws DataException {
    for (Path path : List.of(snapshotFile, aofDirectory, raft)) {
      if (Files.isSymbolicLink(path) && !disk.exists(path)) {
        throw new DataException(
            path, "this symbolic link leads nowhere. Restore its target, or delete the link");
      }
    }
  }

  /**
   * @param onlyWarns whether the server loads a snapshot and has no use for append-only files
   * @param needsAof whether a snapshot is no substitute for an append-only file
   */
  private void checkStrays(boolean onlyWarns, boolean needsAof) throws DataException {
    boolean hasOwn = data.aof() != null || (data.snapshot() != null && !needsAof);
    for (StrayFile stray : strays) {
      boolean fails =
          !onlyWarns
              && (stray.kind() == StrayFile.Kind.MISPLACED
                  || (stray.kind() == StrayFile.Kind.OTHER_NAME && !hasOwn));
      boolean matters =
          stray.kind() != StrayFile.Kind.SET_ASIDE
              || (data.aof() == null && data.snapshot() == null);
      if (!matters || isInUse(stray.lock())) {
        continue;
      }
      if (fails) {
        throw new DataException(
            stray.path(), stray.problem() + "; to start without it, move it out of " + directory);
      }
      LOG.warn("Ignoring {}: {}", stray.path(), stray.problem());
    }
  }

  /** Whether another running server owns a file: servers may share a directory. */
  private boolean isInUse(@Nullable String lock) {
    return lock != null && locks.isHeldByAnother(directory.resolve(lock));
  }

  private void requireCurrentAppendOnlyFile(StoredAof stored) throws DataException {
    if (data.snapshot() == null || stored.parts().isEmpty()) {
      return;
    }
    boolean hidesSnapshot =
        data.hasSnapshotData()
            && !data.hasAppendOnlyData()
            && data.snapshot().version() != data.appendOnlyVersion();
    if (hidesSnapshot || data.isSnapshotNewer()) {
      throw new DataException(
          snapshotFile,
          (hidesSnapshot
                  ? "this snapshot has data, but appendonly yes would load the empty"
                  : "this snapshot is newer than the")
              + " append-only file "
              + stored.path()
              + ". Move the one that you do not want out of "
              + directory
              + ": the snapshot, or "
              + (stored.path().startsWith(aofDirectory) ? aofDirectory : stored.path()));
    }
  }

  private void warnOfLaterSnapshot(StoredAof stored) {
    if (data.isSnapshotAhead()) {
      LOG.warn(
          "The append-only file {} has lost its end, so {} may have newer data. To load that"
              + " instead, see docs/guides/recovery.md",
          stored.path(),
          snapshotFile);
    }
    if (data.snapshot() != null
        && !stored.parts().isEmpty()
        && !data.snapshot().hasVersion()
        && data.snapshot().createdMillis() > data.appendOnlyVersion()) {
      LOG.warn(
          "Loading the append-only file {}, although {} was written later. If appendonly was off"
              + " then, the snapshot has the newer data: stop the server with SHUTDOWN NOSAVE, and"
              + " move the append-only file away",
          stored.path(),
          snapshotFile);
    }
  }

  /**
   * After a repaired append-only file was loaded: renames a snapshot that has changes which the
   * repair removed, since the next save would replace it.
   */
  void keepSnapshotThatIsAhead() throws IOException {
    if (data.isSnapshotAhead()) {
      Path aside =
          AofTail.unusedName(
              disk, snapshotFile.resolveSibling(snapshotFile.getFileName() + ".newer"));
      disk.rename(snapshotFile, aside);
      disk.forceDirectory(directory);
      LOG.warn("Keeping the snapshot as {}", aside);
    }
  }
}
