package io.miniredis.server.persistence;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.Waivers.Subject;
import io.miniredis.server.persistence.aof.AofImport;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a start finds in {@code dir}, and the one place that decides what it loads. A start loads
 * the data that it finds there, or fails with a line that names the file and what to do. It never
 * serves an empty or older state beside it, and it changes no file to decide, but for setting aside
 * one that the operator has waived.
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
 * <p>{@code preload-file} is the operator's choice, and overrides all but a Raft log.
 *
 * <p>A file stops nothing if it has no data, or provably belongs to another server: a running one
 * has locked it, or it names another {@link FileOwner}. In doubt the start fails, and the message
 * has the {@linkplain Waivers waiver} with which the operator can overrule that. There is none for
 * a Raft log, a restore or a missing volume.
 */
final class DataDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);
  private static final long STOP_MILLIS = 500;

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
  private final ValueLimits limits;
  private final Waivers waivers;

  private DataDirectory(
      Config config,
      Disk disk,
      DataFileLocks locks,
      ValueLimits limits,
      Waivers waivers,
      boolean appends)
      throws IOException {
    this.config = config;
    this.disk = disk;
    this.locks = locks;
    this.limits = limits;
    this.waivers = waivers;
    snapshotFile = locks.snapshot();
    directory = locks.directory();
    raft = directory.resolve("raft");
    aofDirectory = directory.resolve(config.get(Settings.APPENDDIRNAME)).normalize();
    String aofName = config.get(Settings.APPENDFILENAME);
    aofLock = DataFileLocks.appendOnlyName(config.get(Settings.APPENDDIRNAME), aofName);
    if (disk.exists(directory.resolve(PendingRestore.INCOMPLETE))) {
      throw new DataException(
          directory.resolve(PendingRestore.INCOMPLETE),
          "mini-redis restore was interrupted. Run it again");
    }
    StoredAof aof = StoredAof.find(disk, aofDirectory, aofName);
    StoredData stored = StoredData.read(disk, snapshotFile, aof, limits);
    // Where the snapshot is the only persistence, such a file is what is left of the data.
    boolean skipsSnapshot =
        stored.snapshot() != null && stored.snapshot().isZeroLength() && (appends || hasRaftLog());
    if (skipsSnapshot) {
      LOG.warn("Ignoring {}, which has a length of 0", snapshotFile);
    }
    data = skipsSnapshot ? stored.withoutSnapshot() : stored;
    List<Path> parts = aof == null ? List.of() : aof.parts();
    Path backups = directory.resolve(config.get(Settings.BACKUPDIRNAME));
    strays = new StrayFile.Search(disk, snapshotFile, aofDirectory, aofName, backups, parts).run();
  }

  /**
   * Finds the data files of a single server, and sets the waived ones aside.
   *
   * @throws DataException if the directory is a member's, or a restore was interrupted
   */
  static DataDirectory ofServer(
      Config config, Disk disk, DataFileLocks locks, ValueLimits limits, boolean appends)
      throws IOException {
    Waivers waivers = new Waivers(config, disk, locks.directory());
    DataDirectory found = new DataDirectory(config, disk, locks, limits, waivers, appends);
    found.refuseFilesOfMember();
    return found.withoutWaivedFiles(appends);
  }

  /** As {@link #ofServer}, for a member. */
  static DataDirectory ofMember(
      Config config, Disk disk, DataFileLocks locks, ValueLimits limits, boolean appends)
      throws IOException {
    Waivers waivers = new Waivers(config, disk, locks.directory());
    return new DataDirectory(config, disk, locks, limits, waivers, appends)
        .withoutWaivedFiles(appends);
  }

  private void refuseFilesOfMember() throws IOException {
    if (hasRaftLog()) {
      throw new DataException(
          raft,
          "this is the Raft log of a member of a replication group or a cluster, but cluster-nodes"
              + " is not set. Set it again. To move to a single server, take a snapshot from the"
              + " running leader, and start in a new directory: see 'Back to one server' in "
              + Docs.URL
              + "docs/guides/high-availability.md");
    }
    if (PendingRestore.isIn(disk, directory)) {
      throw new DataException(
          directory.resolve(PendingRestore.DIRECTORY),
          "this backup was restored for a member of a replication group or a cluster, but"
              + " cluster-nodes is not set. Set it, or run mini-redis restore again without it");
    }
  }

  /**
   * Decides for a single server, which may be a replica, and logs what it leaves out.
   *
   * @throws DataException if it would start without data that is in this directory
   */
  Source forServer(boolean appends) throws IOException {
    Source source = preloads() ? Source.PRELOAD_FILE : chooseForServer(appends);
    waivers.reportUnused();
    return source;
  }

  private Source chooseForServer(boolean appends) throws IOException {
    requireLinkTargets();
    checkStrays(!appends && data.snapshot() != null, appends);
    StoredAof aof = data.aof();
    if (appends && aof != null) {
      requireCurrentAppendOnlyFile(aof);
      warnOfLaterSnapshot(aof);
      return Source.APPEND_ONLY_FILE;
    }
    if (aof != null && data.hasAppendOnlyData() && !isOfAnotherServer(aofLock, filesOf(aof))) {
      if (data.snapshot() != null) {
        LOG.warn(
            "Loading {} and ignoring the append-only file {}, because appendonly is off. If that"
                + " file has the newer data, restart with appendonly yes before anything is written",
            snapshotFile,
            aof.path());
      } else if (aof.parts().isEmpty() || !areEmpty(aof.parts())) {
        requireWaiver(
            aof.path(),
            filesOf(aof),
            "this append-only file has data, but appendonly is off and there is no snapshot. To"
                + " load it, set appendonly yes; to start empty");
      }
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
    if (isNew && (isAofInUse || (data.hasSnapshotData() && isSnapshotInUse()))) {
      throw new DataException(
          isAofInUse ? aofDirectory : snapshotFile,
          "another server is still writing this. Stop it, so that its last writes are imported too");
    }
    if (isNew && !PendingRestore.isIn(disk, directory)) {
      chooseForBootstrap(appends);
    }
    waivers.reportUnused();
  }

  /**
   * Decides for a member whose group is not bootstrapped yet.
   *
   * @throws DataException if the snapshot and the append-only file may each have the newer data
   */
  Source forBootstrap(boolean appends) throws IOException {
    Source source = chooseForBootstrap(appends);
    if (source == Source.APPEND_ONLY_FILE && data.aof() != null) {
      warnOfLaterSnapshot(data.aof());
    }
    return source;
  }

  private Source chooseForBootstrap(boolean appends) throws IOException {
    if (PendingRestore.isIn(disk, directory)) {
      if (preloads() || data.hasSnapshotData() || data.hasAppendOnlyData()) {
        throw new DataException(
            directory.resolve(PendingRestore.DIRECTORY),
            "there is other data beside this restored backup. Keep only one of them in "
                + directory
                + howToStartWithout(
                    data.hasSnapshotData() ? Source.SNAPSHOT : Source.APPEND_ONLY_FILE));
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
              + directory
              + howToStartWithout(Source.APPEND_ONLY_FILE));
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
  private void checkStrays(boolean onlyWarns, boolean needsAof) throws IOException {
    boolean hasOwn = data.aof() != null || (data.snapshot() != null && !needsAof);
    for (StrayFile stray : strays) {
      boolean fails =
          !onlyWarns
              && (stray.kind() == StrayFile.Kind.MISPLACED
                  || (stray.kind() == StrayFile.Kind.OTHER_NAME && !hasOwn));
      boolean matters =
          stray.kind() != StrayFile.Kind.SET_ASIDE
              || (data.aof() == null && data.snapshot() == null);
      if (!matters || isOfAnotherServer(stray.lock(), stray.files())) {
        continue;
      }
      // Beside other data, a misplaced file without keys may be the state after FLUSHALL.
      boolean mayBeNewer =
          stray.kind() == StrayFile.Kind.MISPLACED
              && (data.aof() != null || data.hasSnapshotData());
      if (fails && (mayBeNewer || !areEmpty(stray.files()))) {
        requireWaiver(stray.path(), stray.files(), stray.problem() + "; to start without it");
      } else {
        LOG.warn("Ignoring {}: {}", stray.path(), stray.problem());
      }
    }
  }

  /** Whether an append-only file has parts, and none has a key, a function or a command. */
  private boolean areEmpty(List<Path> files) throws IOException {
    List<Path> parts = files.stream().filter(it -> !AofImport.isManifest(it.toString())).toList();
    for (Path part : parts) {
      boolean isEmpty =
          part.toString().endsWith(".rdb")
              ? SnapshotHead.read(disk, part, limits).isEmpty()
              : disk.exists(part) && !StoredAof.mayHaveCommands(disk, part);
      if (!isEmpty) {
        return false;
      }
    }
    return !parts.isEmpty();
  }

  private boolean isOfAnotherServer(@Nullable String lock, List<Path> files) {
    if (isInUse(lock)) {
      return true;
    }
    FileOwner self = FileOwner.of(config);
    for (Path file : files) {
      if (file.toString().endsWith(".base.rdb")
          && SnapshotHead.read(disk, file, limits).isOfOtherThan(self)) {
        LOG.info("Ignoring {}: it is of a server with another port and dbfilename", file);
        return true;
      }
    }
    return false;
  }

  /** Whether the append-only file must be rewritten, so that the next start judges it rightly. */
  boolean needsNewBase() {
    return data.needsNewBase()
        || (data.base() != null && data.base().isOfOtherThan(FileOwner.of(config)));
  }

  // ---- waivers

  /**
   * Fails because of a file that the settings do not load, unless it is waived.
   *
   * @param problem ends with the purpose of a waiver, such as "to start empty"
   */
  private void requireWaiver(Path path, List<Path> files, String problem) throws IOException {
    Subject subject = new Subject(path, files, Waivers.Effect.LEAVE);
    if (!waivers.covers(subject)) {
      throw new DataException(
          path,
          problem + ", move it out of " + directory + ", or set " + waivers.settingFor(subject));
    }
    LOG.warn("Ignoring {}, because of ignore-data-files", path);
  }

  /** A sentence, after a period, with the waiver of a source; empty if it can have none. */
  String howToStartWithout(Source source) throws IOException {
    Subject subject = subjectOf(source);
    if (subject == null) {
      return "";
    }
    return ". To start without the "
        + (source == Source.SNAPSHOT ? "snapshot" : "append-only file")
        + ", which is then set aside, set "
        + waivers.settingFor(subject);
  }

  /** The file that stands for the snapshot or the append-only file. */
  Path pathOf(Source source) {
    return source == Source.APPEND_ONLY_FILE && data.aof() != null
        ? data.aof().path()
        : snapshotFile;
  }

  private @Nullable Subject subjectOf(Source source) throws IOException {
    if (source == Source.SNAPSHOT && data.snapshot() != null) {
      return new Subject(snapshotFile, List.of(snapshotFile), Waivers.Effect.SET_ASIDE);
    }
    return source == Source.APPEND_ONLY_FILE && data.aof() != null
        ? new Subject(data.aof().path(), filesOf(data.aof()), Waivers.Effect.SET_ASIDE)
        : null;
  }

  private List<Path> filesOf(StoredAof aof) throws IOException {
    List<Path> named =
        StrayFile.filesOf(
            aofDirectory, config.get(Settings.APPENDFILENAME), disk.list(aofDirectory));
    return Stream.concat(named.stream(), aof.parts().stream().filter(disk::exists))
        .distinct()
        .toList();
  }

  /** Renames the waived files that this server would load, and returns what is left. */
  private DataDirectory withoutWaivedFiles(boolean appends) throws IOException {
    Subject snapshot = subjectOf(Source.SNAPSHOT);
    Subject aof = subjectOf(Source.APPEND_ONLY_FILE);
    boolean dropsSnapshot = snapshot != null && waivers.covers(snapshot) && !isSnapshotInUse();
    boolean dropsAof = aof != null && waivers.covers(aof) && !isInUse(aofLock);
    if (dropsSnapshot) {
      setSnapshotAside(".ignored");
    }
    if (aof != null && dropsAof) {
      setAside(aof.files());
    }
    return dropsSnapshot || dropsAof
        ? new DataDirectory(config, disk, locks, limits, waivers, appends)
        : this;
  }

  /** No file goes before all have their new names, so a crash leaves a complete set. */
  private void setAside(List<Path> files) throws IOException {
    Path aside =
        AofTail.unusedName(
            disk, aofDirectory.resolveSibling(aofDirectory.getFileName() + ".ignored"));
    disk.makeDirectory(aside);
    for (Path file : files) {
      disk.linkOrCopy(file, aside.resolve(file.getFileName()));
    }
    disk.forceDirectory(aside);
    for (Path file : files) {
      disk.delete(file);
      disk.forceDirectory(file.resolveSibling(""));
    }
    LOG.warn("Keeping the append-only file in {}", aside);
  }

  private void setSnapshotAside(String suffix) throws IOException {
    Path aside =
        AofTail.unusedName(disk, snapshotFile.resolveSibling(snapshotFile.getFileName() + suffix));
    disk.rename(snapshotFile, aside);
    disk.forceDirectory(directory);
    LOG.warn("Keeping the snapshot as {}", aside);
  }

  // ---- which file is newer

  private boolean isSnapshotInUse() {
    return isInUse(String.valueOf(snapshotFile.getFileName()));
  }

  /** Whether another running server owns a file: servers may share a directory. */
  private boolean isInUse(@Nullable String lock) {
    return lock != null && locks.isHeldByAnother(directory.resolve(lock));
  }

  private void requireCurrentAppendOnlyFile(StoredAof stored) throws IOException {
    if (data.snapshot() == null || stored.parts().isEmpty()) {
      return;
    }
    boolean hidesSnapshot =
        data.hasSnapshotData()
            && !data.hasAppendOnlyData()
            && data.snapshot().version() != data.appendOnlyVersion();
    if ((hidesSnapshot || data.isSnapshotNewer()) && !isSnapshotInUse()) {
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
              + (stored.path().startsWith(aofDirectory) ? aofDirectory : stored.path())
              + howToStartWithout(Source.SNAPSHOT)
              + howToStartWithout(Source.APPEND_ONLY_FILE));
    }
  }

  private void warnOfLaterSnapshot(StoredAof stored) {
    if (data.isSnapshotAhead()) {
      LOG.warn(
          "The append-only file {} has lost its end, so {} may have newer data. To load that"
              + " instead, see "
              + Docs.URL
              + "docs/guides/recovery.md",
          stored.path(),
          snapshotFile);
    }
    if (data.snapshot() != null
        && !stored.parts().isEmpty()
        && !data.snapshot().hasVersion()
        && data.snapshot().createdMillis() > data.appendOnlyVersion()
        && !isSavedAtStop(data.snapshot(), stored)) {
      LOG.warn(
          "Loading the append-only file {}, although {} was written later. That is normal after a"
              + " shutdown. Only if appendonly was off then, the snapshot has the newer data: stop the server with SHUTDOWN NOSAVE, and"
              + " move the append-only file away",
          stored.path(),
          snapshotFile);
    }
  }

  /** If its append-only file is on, Redis 8 updates the manifest just before its final snapshot. */
  private static boolean isSavedAtStop(SnapshotHead snapshot, StoredAof stored) {
    return snapshot.createdMillis() <= stored.path().toFile().lastModified() + STOP_MILLIS;
  }

  /**
   * After a repaired append-only file was loaded: renames a snapshot that has changes which the
   * repair removed, since the next save would replace it.
   */
  void keepSnapshotThatIsAhead() throws IOException {
    if (data.isSnapshotAhead()) {
      setSnapshotAside(".newer");
    }
  }
}
