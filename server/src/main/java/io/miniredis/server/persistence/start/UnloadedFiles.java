package io.miniredis.server.persistence.start;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.persistence.aof.AofImport;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.disk.DataException;
import io.miniredis.server.persistence.disk.DataFileLocks;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FileOwner;
import io.miniredis.server.persistence.snapshot.SnapshotHead;
import io.miniredis.server.persistence.start.Waivers.Subject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the files of a {@link DataDirectory} that the settings do not load. Such a file stops the
 * start unless it has no newer data, belongs to another server, or is waived.
 *
 * @param data the files that the settings lead to
 */
record UnloadedFiles(
    Config config, Disk disk, DataFileLocks locks, Waivers waivers, StoredData data) {
  private static final Logger LOG = LoggerFactory.getLogger(UnloadedFiles.class);

  /** Fails if the append-only file, which is off, has data that the start would lack. */
  void checkAof(LoadDecision decision, StoredAof aof, List<Path> files, String lock)
      throws IOException {
    if (!data.hasAppendOnlyData() || isOfAnotherServer(lock, files, data)) {
      return;
    }
    if (decision == LoadDecision.AOF_IS_NEWER) {
      requireWaiver(
          aof.path(),
          files,
          "this append-only file is newer than the snapshot "
              + locks.snapshot()
              + ", but appendonly is off. To load it, set appendonly yes; to load the snapshot");
    } else if (decision == LoadDecision.AOF_IS_OFF) {
      if (aof.parts().isEmpty() || !areEmpty(aof.parts())) {
        requireWaiver(
            aof.path(),
            files,
            "this append-only file has data, but appendonly is off and there is no snapshot. To"
                + " load it, set appendonly yes; to start empty");
      }
    } else if (!aof.isOurs()) {
      LOG.warn(
          "Loading {} and ignoring the append-only file {}, because appendonly is off. If that"
              + " file has the newer data, restart with appendonly yes before anything is written",
          locks.snapshot(),
          aof.path());
    }
  }

  /** Fails if a stray file may have data that the start would lack, and logs the others. */
  void checkStrays(List<StrayFile> strays, AppendOnlyMode as) throws IOException {
    for (StrayFile stray : strays) {
      boolean matters =
          stray.kind() != StrayFile.Kind.SET_ASIDE
              || (data.aof() == null && data.snapshot() == null);
      if (!matters) {
        continue;
      }
      StoredData compared =
          new StoredData(disk, locks.snapshot(), data.snapshot, stray.aof(disk), null);
      if (isOfAnotherServer(stray.lock(), stray.files(), compared)) {
        continue;
      }
      boolean fails = stopsStart(stray, as, compared);
      // Beside other data, a misplaced file without keys may be the state after FLUSHALL.
      boolean mayBeNewer =
          stray.kind() == StrayFile.Kind.MISPLACED
              && (data.aof() != null || data.hasSnapshotData());
      if (fails && (mayBeNewer || !areEmpty(stray.files()))) {
        String without =
            data.snapshot() != null && data.aof() == null
                ? "from " + locks.snapshot() + " instead"
                : "without it";
        requireWaiver(stray.path(), stray.files(), stray.problem() + "; to start " + without);
      } else {
        LOG.warn("Ignoring {}: {}", stray.path(), stray.problem());
      }
    }
  }

  /**
   * @param compared the stray file beside this server's snapshot; without it if it has no manifest
   */
  private boolean stopsStart(StrayFile stray, AppendOnlyMode as, StoredData compared) {
    StrayFile.Kind kind = stray.kind();
    boolean isMisplaced = kind == StrayFile.Kind.MISPLACED;
    if (!isMisplaced && (kind != StrayFile.Kind.OTHER_NAME || data.aof() != null)) {
      return false;
    }
    if (data.snapshot() == null || as == AppendOnlyMode.YES || (isMisplaced && as.appends())) {
      return true;
    }
    SnapshotHead base = SnapshotHead.ofNewestBase(disk, stray.files());
    if (base == null || !base.hasVersion()) {
      return as.appends(); // it is of Redis
    }
    return (compared.aof == null || compared.isAofNewer())
        && !isOfOtherSnapshot(base.owner(), compared);
  }

  /** Whether an append-only file has parts, and none has a key, a function or a command. */
  private boolean areEmpty(List<Path> files) throws IOException {
    List<Path> parts = files.stream().filter(it -> !AofImport.isManifest(it.toString())).toList();
    for (Path part : parts) {
      boolean isEmpty =
          part.toString().endsWith(".rdb")
              ? SnapshotHead.read(disk, part).isEmpty()
              : disk.exists(part) && !StoredAof.mayHaveCommands(disk, part);
      if (!isEmpty) {
        return false;
      }
    }
    return !parts.isEmpty();
  }

  /**
   * @param compared the append-only file beside this server's snapshot
   */
  private boolean isOfAnotherServer(@Nullable String lock, List<Path> files, StoredData compared) {
    SnapshotHead base = SnapshotHead.ofNewestBase(disk, files);
    FileOwner owner = base == null ? null : base.owner();
    if (owner != null
        && (owner.isOtherThan(FileOwner.of(config))
            || (owner.isByDefault() && isOfOtherSnapshot(owner, compared)))) {
      LOG.info("Ignoring {}: it is of the server of {}", files.get(0), owner.snapshotName());
      return true;
    }
    return lock != null && locks.isHeldByAnother(locks.directory().resolve(lock));
  }

  /** A file that continues our snapshot is ours, although {@code dbfilename} has changed. */
  private boolean isOfOtherSnapshot(@Nullable FileOwner owner, StoredData compared) {
    return owner != null
        && !owner.snapshotName().equals(config.get(Settings.DBFILENAME))
        && (compared.known == null || compared.haveSameData());
  }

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
          problem
              + ", move it out of "
              + locks.directory()
              + ", or set "
              + waivers.settingFor(subject));
    }
    LOG.warn("Ignoring {}, because of ignore-data-files", path);
  }
}
