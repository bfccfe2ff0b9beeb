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
 * the data that lies there, or fails with a line that names the file and what to do. It never
 * serves an empty or older state beside it, and it changes no file to decide.
 *
 * <pre>
 * on disk                    server or replica,  server or replica,  member without
 *                            appendonly no       appendonly yes      a founded group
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
 * <p>A member founds its group with a {@link PendingRestore}, if it has no other data.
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
  final @Nullable SnapshotHead snapshot;
  final @Nullable StoredAof aof;
  private final @Nullable SnapshotHead base;
  private final List<StrayFile> strays;
  private final boolean isSnapshotAhead; // of an append-only file of the same version
  private final boolean isAofCut;

  DataDirectory(Config config, Disk disk, DataFileLocks locks, ValueLimits limits)
      throws IOException {
    this.config = config;
    this.disk = disk;
    this.locks = locks;
    snapshotFile = locks.snapshot();
    directory = locks.directory();
    raft = directory.resolve("raft");
    if (disk.exists(directory.resolve(PendingRestore.INCOMPLETE))) {
      throw new DataException(
          directory.resolve(PendingRestore.INCOMPLETE),
          "mini-redis restore was interrupted. Run it again");
    }
    aofDirectory = directory.resolve(config.get(Settings.APPENDDIRNAME)).normalize();
    String aofName = config.get(Settings.APPENDFILENAME);
    aofLock = DataFileLocks.appendOnlyName(config.get(Settings.APPENDDIRNAME), aofName);
    snapshot = disk.exists(snapshotFile) ? SnapshotHead.read(disk, snapshotFile, limits) : null;
    aof = StoredAof.find(disk, aofDirectory, aofName);
    List<Path> parts = aof == null ? List.of() : aof.parts();
    base = parts.isEmpty() ? null : SnapshotHead.read(disk, parts.get(0), limits);
    isSnapshotAhead =
        snapshot != null
            && !snapshot.isEmpty()
            && aof != null
            && base != null
            && base.version() == snapshot.version()
            && aof.appendedBytes(disk) < snapshot.appendedBytes();
    isAofCut = isSnapshotAhead && aof != null && aof.showsCut(disk);
    Path backups = directory.resolve(config.get(Settings.BACKUPDIRNAME));
    strays = new StrayFile.Search(disk, snapshotFile, aofDirectory, aofName, backups, parts).run();
  }

  /**
   * Decides for a single server, which may be a replica, and logs what it leaves out.
   *
   * @throws DataException if it would start without data that lies here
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
    checkStrays(!appends && snapshot != null, appends);
    if (appends && aof != null) {
      requireCurrentAppendOnlyFile(aof);
      warnOfLaterSnapshot(aof);
      return Source.APPEND_ONLY_FILE;
    }
    if (aof != null && hasAppendOnlyData() && !isInUse(aofLock)) {
      if (snapshot == null) {
        throw new DataException(
            aof.path(),
            "this append-only file has data, but appendonly is off and there is no snapshot. To"
                + " load it, set appendonly yes; to start empty, move it out of "
                + directory);
      }
      LOG.warn(
          "Loading {} and ignoring the append-only file {}, because appendonly is off. If that file"
              + " has the newer data, restart with appendonly yes before anything is written",
          snapshotFile,
          aof.path());
    }
    return snapshot == null ? Source.NOTHING : Source.SNAPSHOT;
  }

  /**
   * Checks the directory of a member, whether or not its group is founded.
   *
   * @throws DataException if it has data that no founder could load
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
    boolean isAofInUse = hasAppendOnlyData() && isInUse(aofLock);
    if (isNew
        && (isAofInUse
            || (hasSnapshotData() && isInUse(String.valueOf(snapshotFile.getFileName()))))) {
      throw new DataException(
          isAofInUse ? aofDirectory : snapshotFile,
          "another server is still writing this. Stop it, so that its last writes are imported too");
    }
    if (isNew && !PendingRestore.isIn(disk, directory)) {
      chooseForFounder(appends);
    }
  }

  /**
   * Decides for a member whose group is not founded yet.
   *
   * @throws DataException if the snapshot and the append-only file may each have the newer data
   */
  Source forFounder(boolean appends) throws DataException {
    Source source = chooseForFounder(appends);
    if (source == Source.APPEND_ONLY_FILE && aof != null) {
      warnOfLaterSnapshot(aof);
    }
    return source;
  }

  private Source chooseForFounder(boolean appends) throws DataException {
    if (PendingRestore.isIn(disk, directory)) {
      if (preloads() || hasSnapshotData() || hasAppendOnlyData()) {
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
    if (aof == null || !hasAppendOnlyData()) {
      return hasSnapshotData() ? Source.SNAPSHOT : Source.NOTHING;
    }
    if (snapshot == null || snapshot.isEmpty()) {
      return Source.APPEND_ONLY_FILE;
    }
    if (isSnapshotNewer() && (!appends || !snapshot.group().isEmpty())) {
      return Source.SNAPSHOT;
    }
    requireCurrentAppendOnlyFile(aof);
    if (!appends && !snapshot.hasVersion()) {
      throw new DataException(
          aof.path(),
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

  boolean hasSnapshotData() {
    return snapshot != null && !snapshot.isEmpty();
  }

  boolean hasAppendOnlyData() {
    if (aof == null) {
      return false;
    }
    boolean hasBaseData =
        base != null && !base.isEmpty() && aof.parts().get(0).toString().endsWith(".rdb");
    return !aof.isAsCreated() || hasBaseData;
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
    boolean hasOwn = aof != null || (snapshot != null && !needsAof);
    for (StrayFile stray : strays) {
      boolean fails =
          !onlyWarns
              && (stray.kind() == StrayFile.Kind.MISPLACED
                  || (stray.kind() == StrayFile.Kind.OTHER_NAME && !hasOwn));
      boolean matters =
          stray.kind() != StrayFile.Kind.SET_ASIDE || (aof == null && snapshot == null);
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
    if (snapshot == null || stored.parts().isEmpty()) {
      return;
    }
    boolean hidesSnapshot =
        hasSnapshotData() && !hasAppendOnlyData() && snapshot.version() != appendOnlyVersion();
    if (hidesSnapshot || isSnapshotNewer()) {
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
    if (isSnapshotAhead) {
      LOG.warn(
          "The append-only file {} has lost its end, so {} may have newer data. To load that"
              + " instead, see docs/guides/recovery.md",
          stored.path(),
          snapshotFile);
    }
    if (snapshot != null
        && !stored.parts().isEmpty()
        && !snapshot.hasVersion()
        && snapshot.createdMillis() > appendOnlyVersion()) {
      LOG.warn(
          "Loading the append-only file {}, although {} was written later. If appendonly was off"
              + " then, the snapshot has the newer data: stop the server with SHUTDOWN NOSAVE, and"
              + " move the append-only file away",
          stored.path(),
          snapshotFile);
    }
  }

  private boolean isSnapshotNewer() {
    return (isSnapshotAhead && !isAofCut)
        || (snapshot != null && versionOf(Source.SNAPSHOT) > appendOnlyVersion());
  }

  /**
   * After a repaired append-only file was loaded: renames a snapshot that has changes which the
   * repair removed, since the next save would replace it.
   */
  void keepSnapshotThatIsAhead() throws IOException {
    if (isSnapshotAhead) {
      Path aside =
          AofTail.unusedName(
              disk, snapshotFile.resolveSibling(snapshotFile.getFileName() + ".newer"));
      disk.rename(snapshotFile, aside);
      disk.forceDirectory(directory);
      LOG.warn("Keeping the snapshot as {}", aside);
    }
  }

  /** The {@linkplain DataVersions version} of a source; 0 if it is unknown. */
  long versionOf(Source source) {
    boolean isBaseOurs = base != null && base.hasVersion();
    if (source == Source.APPEND_ONLY_FILE && base != null && isBaseOurs) {
      return base.version();
    }
    if (source != Source.SNAPSHOT || snapshot == null) {
      return 0;
    }
    if (snapshot.hasVersion()) {
      return snapshot.version();
    }
    // Redis also saves beside its own append-only file, so the time counts only against ours.
    return isBaseOurs && !needsNewBase() ? snapshot.createdMillis() : 0;
  }

  /**
   * Whether Redis has continued our append-only file and saved beside it. The version of the base
   * is then too low: without a rewrite, the next start would take that snapshot to be newer.
   */
  boolean needsNewBase() {
    return aof != null
        && !aof.isOurs()
        && base != null
        && base.hasVersion()
        && snapshot != null
        && !snapshot.hasVersion();
  }

  /** The highest version that a file here has, or may be taken to have. */
  long highestVersion() {
    long ofSnapshot = snapshot == null ? 0 : Math.max(snapshot.version(), snapshot.createdMillis());
    return Math.max(ofSnapshot, appendOnlyVersion());
  }

  /** A file of Redis has no version, so the time of its last change stands in. */
  private long appendOnlyVersion() {
    if (base != null && base.hasVersion()) {
      return base.version();
    }
    List<Path> parts = aof == null ? List.of() : aof.parts();
    return parts.stream().mapToLong(part -> part.toFile().lastModified()).max().orElse(0);
  }
}
