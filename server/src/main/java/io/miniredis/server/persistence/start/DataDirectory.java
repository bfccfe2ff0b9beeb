package io.miniredis.server.persistence.start;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.aof.AofTail;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.backup.PendingRestore;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.DataFileLocks;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.DataVersions;
import io.miniredis.server.persistence.snapshot.FileOwner;
import io.miniredis.server.persistence.snapshot.SnapshotHead;
import io.miniredis.server.persistence.start.Waivers.Subject;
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
 * <p>{@link LoadDecision} chooses between the snapshot and the append-only file, for a single
 * server and for a member's first start. This class adds the other files. A Raft log stops a single
 * server, and {@link UnloadedFiles} checks the append-only files that the settings do not lead to.
 * A member bootstraps its group from a {@link PendingRestore}, if it has no other data.
 *
 * <p>{@code preload-file} is the operator's choice, and overrides all but a Raft log.
 *
 * <p>A file stops nothing if it has no data, or provably belongs to another server: a running one
 * has locked it, or it names another {@link FileOwner}. In doubt the start fails, and the message
 * has the {@linkplain Waivers waiver} with which the operator can overrule that. There is none for
 * a Raft log, a restore or a missing volume.
 */
public final class DataDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

  /** What to load. */
  public enum Source {
    NOTHING,
    SNAPSHOT,
    APPEND_ONLY_FILE,
    PRELOAD_FILE,
    RESTORE
  }

  private final Config config;
  private final Disk disk;
  private final DataFileLocks locks;
  public final Path directory;
  private final Path raft;
  private final Path aofDirectory;
  private final String aofLock;
  public final Path snapshotFile;
  public final StoredData data;
  private final List<StrayFile> strays;
  private final UnloadedFiles unloaded;
  private final Path stopFile;
  private final Waivers waivers;
  private final AppendOnlyMode mode;

  private DataDirectory(
      Config config, Disk disk, DataFileLocks locks, Waivers waivers, AppendOnlyMode mode)
      throws IOException {
    this.config = config;
    this.disk = disk;
    this.locks = locks;
    this.waivers = waivers;
    this.mode = mode;
    snapshotFile = locks.snapshot();
    directory = locks.directory();
    raft = directory.resolve("raft");
    aofDirectory = directory.resolve(config.get(Settings.APPENDDIRNAME)).normalize();
    String aofName = config.get(Settings.APPENDFILENAME);
    aofLock = DataFileLocks.appendOnlyName(config.get(Settings.APPENDDIRNAME), aofName);
    stopFile = OlderAof.stopFileOf(directory, aofLock);
    if (disk.exists(directory.resolve(PendingRestore.INCOMPLETE))) {
      throw new DataException(
          directory.resolve(PendingRestore.INCOMPLETE),
          "mini-redis restore was interrupted. Run it again");
    }
    StoredAof aof = StoredAof.find(disk, aofDirectory, aofName);
    SnapshotHead snapshot =
        disk.exists(snapshotFile) ? SnapshotHead.read(disk, snapshotFile) : null;
    // Where the snapshot was the only persistence, such a file is what is left of the data.
    boolean hasLog = mode == AppendOnlyMode.YES || (mode.appends() && aof != null) || hasRaftLog();
    boolean skipsSnapshot = snapshot != null && snapshot.isZeroLength() && hasLog;
    if (skipsSnapshot) {
      LOG.warn("Ignoring {}, which has a length of 0", snapshotFile);
    }
    data = new StoredData(disk, snapshotFile, skipsSnapshot ? null : snapshot, aof, stopFile);
    List<Path> parts = aof == null ? List.of() : aof.parts();
    Path backups = directory.resolve(config.get(Settings.BACKUPDIRNAME));
    strays = new StrayFile.Search(disk, snapshotFile, aofDirectory, aofName, backups, parts).run();
    unloaded = new UnloadedFiles(config, disk, locks, waivers, data);
  }

  /**
   * Finds the data files of a single server, and sets the waived ones aside.
   *
   * @throws DataException if the directory is a member's, or a restore was interrupted
   */
  public static DataDirectory ofServer(
      Config config, Disk disk, DataFileLocks locks, AppendOnlyMode mode) throws IOException {
    Waivers waivers = new Waivers(config, disk, locks.directory());
    DataDirectory found = new DataDirectory(config, disk, locks, waivers, mode);
    found.refuseFilesOfMember();
    return found.withoutWaivedFiles();
  }

  /** As {@link #ofServer}, for a member. */
  public static DataDirectory ofMember(
      Config config, Disk disk, DataFileLocks locks, AppendOnlyMode mode) throws IOException {
    Waivers waivers = new Waivers(config, disk, locks.directory());
    return new DataDirectory(config, disk, locks, waivers, mode).withoutWaivedFiles();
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
  public Source forServer() throws IOException {
    Source source = preloads() ? Source.PRELOAD_FILE : chooseForServer();
    waivers.reportUnused();
    return source;
  }

  private Source chooseForServer() throws IOException {
    requireLinkTargets();
    unloaded.checkStrays(strays, mode);
    StoredAof aof = data.aof();
    Source withoutAof = data.snapshot() == null ? Source.NOTHING : Source.SNAPSHOT;
    if (aof == null) {
      return withoutAof;
    }
    LoadDecision decision = LoadDecision.of(mode, data);
    return switch (decision) {
      case NOTHING, SNAPSHOT, AOF_IS_OFF, AOF_IS_NEWER -> {
        unloaded.checkAof(decision, aof, filesOf(aof), aofLock);
        yield withoutAof;
      }
      case RESTORED_SNAPSHOT -> {
        LOG.warn(
            "Loading {} instead of the append-only file {}, because it has been replaced since that"
                + " file was last written",
            snapshotFile,
            aof.path());
        yield Source.SNAPSHOT;
      }
      case APPEND_ONLY_FILE, AOF_IS_EMPTY, SNAPSHOT_IS_NEWER, UNCLEAR -> {
        refuseConflict(decision, aof);
        yield Source.APPEND_ONLY_FILE;
      }
    };
  }

  /**
   * Checks the directory of a member, whether or not its group is bootstrapped.
   *
   * @throws DataException if it has data that a bootstrap could not load
   */
  public void checkForMember() throws IOException {
    if (preloads()) {
      return;
    }
    requireLinkTargets();
    boolean isNew = !hasRaftLog();
    if (isNew || strays.stream().anyMatch(stray -> stray.kind() == StrayFile.Kind.MISPLACED)) {
      unloaded.checkStrays(strays, AppendOnlyMode.YES);
    }
    boolean isAofInUse = data.hasAppendOnlyData() && isInUse(aofLock);
    if (isNew && (isAofInUse || (data.hasSnapshotData() && isSnapshotInUse()))) {
      throw new DataException(
          isAofInUse ? aofDirectory : snapshotFile,
          "another server is still writing this. Stop it, so that its last writes are imported too");
    }
    if (isNew && !PendingRestore.isIn(disk, directory)) {
      forBootstrap();
    }
    waivers.reportUnused();
  }

  /**
   * Decides for a member whose group is not bootstrapped yet.
   *
   * @throws DataException if the snapshot and the append-only file may each have the newer data
   */
  public Source forBootstrap() throws IOException {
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
    // Other members may have a copy of the snapshot, and a member has saved its own after any
    // import.
    if ((!mode.appends() && data.haveSameData())
        || (!data.snapshot().group().isEmpty() && data.mayHaveNewerSnapshot())) {
      return Source.SNAPSHOT;
    }
    // A member has no append-only file, whatever the setting says. So it imports one that is newer.
    boolean isOff = config.isSet(Settings.APPENDONLY) && data.aof().isOurs();
    LoadDecision decision =
        LoadDecision.of(mode.appends() || isOff ? mode : AppendOnlyMode.BY_DEFAULT, data);
    if (decision == LoadDecision.SNAPSHOT || decision == LoadDecision.RESTORED_SNAPSHOT) {
      return Source.SNAPSHOT;
    }
    if (decision != LoadDecision.AOF_IS_NEWER) {
      refuseConflict(decision, data.aof());
    }
    return Source.APPEND_ONLY_FILE;
  }

  private boolean preloads() {
    return !config.get(Settings.PRELOAD_FILE).isEmpty();
  }

  /** A member that has never been admitted to its group leaves only empty directories. */
  public boolean hasRaftLog() throws IOException {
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

  /** Whether the base of the loaded append-only file names its {@link FileOwner} wrongly. */
  public boolean needsNewBase() {
    FileOwner self = FileOwner.of(config);
    FileOwner owner = data.base == null ? null : data.base.owner();
    return owner == null
        ? self.isByDefault()
        : owner.isOtherThan(self) || (self.isByDefault() && !owner.isByDefault());
  }

  /**
   * Tells the versions which data the start has loaded, and renames a snapshot with writes that
   * this data may lack, since the next save would replace their only copy.
   *
   * @return the ID of the snapshot that is now the latest, if there is one
   */
  public @Nullable String loaded(Source source, DataVersions versions, long changes)
      throws IOException {
    versions.found(data.highestVersion());
    if (source == Source.SNAPSHOT && data.snapshot != null) {
      versions.loaded(data.snapshot.version(), data.snapshotId, changes);
    } else if (source == Source.APPEND_ONLY_FILE && data.isAtVersion) {
      boolean isSame = data.relation == StoredData.Relation.LATEST && data.haveSameData();
      versions.loaded(data.record.version(), isSame ? data.snapshotId : null, changes);
    }
    if (data.snapshot == null || isSnapshotInUse()) {
      return null;
    }
    if (source != Source.APPEND_ONLY_FILE
        || data.relation == StoredData.Relation.LATEST
        || data.snapshot.isEmpty()) {
      return data.snapshotId;
    }
    setSnapshotAside(data.relation == StoredData.Relation.BEYOND_REPAIR ? ".newer" : ".ignored");
    return null;
  }

  /** Deletes what format 2 has left beside the append-only file, which now has its record. */
  public void converted() throws IOException {
    if (disk.exists(stopFile)) {
      disk.delete(stopFile);
    }
  }

  // ---- waivers

  /** A sentence, after a period, with the waiver of a source; empty if it can have none. */
  public String howToStartWithout(Source source) throws IOException {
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
  public Path pathOf(Source source) {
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
  private DataDirectory withoutWaivedFiles() throws IOException {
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
    return dropsSnapshot || dropsAof ? new DataDirectory(config, disk, locks, waivers, mode) : this;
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
    LOG.warn(
        "Keeping the snapshot, which is not loaded, as {}. To load it instead, see "
            + Docs.URL
            + "docs/guides/recovery.md",
        aside);
  }

  // ---- which file is newer

  private boolean isSnapshotInUse() {
    return isInUse(String.valueOf(snapshotFile.getFileName()));
  }

  /** Whether another running server owns a file: servers may share a directory. */
  private boolean isInUse(@Nullable String lock) {
    return lock != null && locks.isHeldByAnother(directory.resolve(lock));
  }

  /** Fails unless the append-only file may be loaded. A snapshot in use is another server's. */
  private void refuseConflict(LoadDecision decision, StoredAof stored) throws IOException {
    if (decision == LoadDecision.APPEND_ONLY_FILE || isSnapshotInUse()) {
      return;
    }
    String problem =
        switch (decision) {
          case AOF_IS_EMPTY -> "this snapshot has data, but appendonly yes would load the empty";
          case SNAPSHOT_IS_NEWER -> "this snapshot is newer than the";
          default -> "it is unclear whether to load this snapshot or the";
        };
    throw new DataException(
        snapshotFile,
        problem
            + " append-only file "
            + stored.path()
            + (decision == LoadDecision.UNCLEAR && !stored.isOurs()
                ? ", which Redis has written. If Redis ran with appendonly yes, set that here too"
                : "")
            + ". Move the one that you do not want out of "
            + directory
            + ": the snapshot, or "
            + (stored.path().startsWith(aofDirectory) ? aofDirectory : stored.path())
            + howToStartWithout(Source.SNAPSHOT)
            + howToStartWithout(Source.APPEND_ONLY_FILE));
  }
}
