package io.miniredis.server.persistence.start;

import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.Fingerprint;
import io.miniredis.server.persistence.snapshot.SnapshotHead;
import io.miniredis.server.persistence.start.DataDirectory.Source;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot and the append-only file in a {@link DataDirectory}, and what they show of each
 * other. Only {@link #read} looks at the disk.
 *
 * @param base the first part of the append-only file
 * @param stop the record of a clean stop, if the append-only file has not changed since
 * @param aofChangedMillis the last change of a part, by the file system
 */
public record StoredData(
    @Nullable SnapshotHead snapshot,
    String snapshotFingerprint,
    @Nullable StoredAof aof,
    @Nullable SnapshotHead base,
    @Nullable CleanStop stop,
    Progress progress,
    long aofChangedMillis) {

  /** Where the append-only file ends, compared with a snapshot of its own history. */
  enum Progress {
    /** The snapshot is of another time, or of another server. */
    UNRELATED,
    /** It lacks changes of the snapshot. */
    BEHIND,
    /** It lacks changes of the snapshot, because a repair has removed them. */
    CUT,
    LEVEL,
    /** It has changes that the snapshot lacks. */
    AHEAD
  }

  /** Reads the headers and the ends of the files. */
  static StoredData read(
      Disk disk, Path snapshotFile, @Nullable StoredAof aof, @Nullable CleanStop stop)
      throws IOException {
    SnapshotHead snapshot =
        disk.exists(snapshotFile) ? SnapshotHead.read(disk, snapshotFile) : null;
    List<Path> parts = aof == null ? List.of() : aof.parts();
    SnapshotHead base = parts.isEmpty() ? null : SnapshotHead.read(disk, parts.get(0));
    String fingerprint =
        snapshot == null ? Fingerprint.NONE : Fingerprint.of(disk, List.of(snapshotFile));
    return new StoredData(
        snapshot,
        fingerprint,
        aof,
        base,
        stop != null && stop.aof().equals(Fingerprint.of(disk, parts)) ? stop : null,
        snapshot == null || aof == null || base == null
            ? Progress.UNRELATED
            : progress(disk, snapshot, fingerprint, aof, base),
        parts.stream().mapToLong(part -> part.toFile().lastModified()).max().orElse(0));
  }

  private static Progress progress(
      Disk disk, SnapshotHead snapshot, String fingerprint, StoredAof aof, SnapshotHead base)
      throws IOException {
    if (base.repeats(fingerprint)) {
      return aof.mayHaveCommandsAfter(disk, 0) ? Progress.AHEAD : Progress.LEVEL;
    }
    boolean isRelated =
        base.hasVersion()
            ? snapshot.version() == base.version()
            : snapshot.version() == 0
                && snapshot.appendedBytes() > 0; // we continue a base of Redis
    if (!isRelated) {
      return Progress.UNRELATED;
    }
    if (base.hasVersion()
        && !snapshot.isEmpty()
        && aof.appendedBytes(disk) < snapshot.appendedBytes()) {
      return aof.showsCut(disk) ? Progress.CUT : Progress.BEHIND;
    }
    return snapshot.isOvertaken() || aof.mayHaveCommandsAfter(disk, snapshot.appendedBytes())
        ? Progress.AHEAD
        : Progress.LEVEL;
  }

  StoredData withoutSnapshot() {
    return new StoredData(
        null, Fingerprint.NONE, aof, base, stop, Progress.UNRELATED, aofChangedMillis);
  }

  /** The same files, as a start would find them after a crash. */
  StoredData afterCrash() {
    return new StoredData(
        snapshot, snapshotFingerprint, aof, base, null, progress, aofChangedMillis);
  }

  public boolean hasSnapshotData() {
    return snapshot != null && !snapshot.isEmpty();
  }

  public boolean hasAppendOnlyData() {
    if (aof == null) {
      return false;
    }
    boolean hasBaseData =
        base != null && !base.isEmpty() && aof.parts().get(0).toString().endsWith(".rdb");
    return !aof.isAsCreated() || hasBaseData;
  }

  /** Whether the snapshot has the data of the base, or of a later moment of the same file. */
  boolean isSnapshotOfAof() {
    return progress != Progress.UNRELATED;
  }

  /** Whether the snapshot has changes that an append-only file of the same version lacks. */
  boolean isSnapshotAhead() {
    return progress == Progress.BEHIND || progress == Progress.CUT;
  }

  /** Whether the clean stop, or else the base, names this very snapshot. */
  boolean isSnapshotSuperseded() {
    if (snapshot == null || snapshotFingerprint.equals(Fingerprint.NONE)) {
      return false;
    }
    return stop != null
        ? stop.snapshot().equals(snapshotFingerprint)
        : base != null && base.supersedes().equals(snapshotFingerprint);
  }

  /** Whether the snapshot has come here after a clean stop. */
  boolean isSnapshotReplaced() {
    return snapshot != null && stop != null && !isSnapshotSuperseded();
  }

  /** Whether nothing shows that the append-only file has superseded the snapshot's writes. */
  boolean isSnapshotForeign() {
    return isSnapshotReplaced()
        || (snapshot != null && !isSnapshotSuperseded() && !isSnapshotOfAof());
  }

  /** Whether a base that names no snapshot is younger than this one, which is ours too. */
  boolean isSnapshotBeforeBase() {
    return snapshot != null
        && areOnlyVersionsKnown()
        && Math.max(snapshot.version(), snapshot.createdMillis()) <= appendOnlyVersion();
  }

  /** Whether a server has saved later changes without this base, which names no snapshot. */
  boolean isAofAbandoned() {
    return areOnlyVersionsKnown() && versionOf(Source.SNAPSHOT) > appendOnlyVersion();
  }

  /** The versions that wrote such a base recorded no clean stop, so its absence means nothing. */
  private boolean areOnlyVersionsKnown() {
    return aof != null
        && aof.isOurs()
        && base != null
        && base.hasVersion()
        && base.supersedes().isEmpty()
        && snapshot != null
        && snapshot.version() > 0;
  }

  boolean isSnapshotNewer() {
    return progress == Progress.BEHIND
        || (snapshot != null && versionOf(Source.SNAPSHOT) > appendOnlyVersion());
  }

  /** Whether either file would give the same data. */
  boolean haveSameData() {
    return stop != null && isSnapshotSuperseded()
        ? stop.isSnapshotCurrent()
        : progress == Progress.LEVEL;
  }

  /** Whether an append-only file that we have written has changes that the snapshot lacks. */
  boolean isAofNewer() {
    if (snapshot == null || aof == null || !aof.isOurs() || haveSameData()) {
      return false;
    }
    if (snapshotFingerprint.equals(Fingerprint.NONE)) {
      return false; // it is unreadable, which the loader reports
    }
    if (isSnapshotSuperseded() || progress == Progress.AHEAD) {
      return true;
    }
    if (isSnapshotOfAof()) {
      return false;
    }
    return snapshot.version() > 0
        ? snapshot.version() < appendOnlyVersion()
        : snapshot.createdMillis() / 1000 < Math.max(appendOnlyVersion(), aofChangedMillis) / 1000;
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
    return isBaseOurs && !isContinuedByRedis() ? snapshot.createdMillis() : 0;
  }

  /**
   * Whether Redis has continued our append-only file and saved beside it. The version of the base
   * is then too low: without a rewrite, the next start would take that snapshot to be newer.
   */
  boolean isContinuedByRedis() {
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
  long appendOnlyVersion() {
    return base != null && base.hasVersion() ? base.version() : aofChangedMillis;
  }
}
