package io.miniredis.server.persistence;

import io.miniredis.server.persistence.DataDirectory.Source;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.value.ValueLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot and the append-only file in a {@link DataDirectory}, and which of them is newer.
 *
 * @param base the first part of the append-only file
 * @param isSnapshotAhead whether the snapshot has changes that an append-only file of the same
 *     version lacks
 * @param isAofCut whether that is because the append-only file was truncated on purpose
 */
record StoredData(
    @Nullable SnapshotHead snapshot,
    @Nullable StoredAof aof,
    @Nullable SnapshotHead base,
    boolean isSnapshotAhead,
    boolean isAofCut) {

  /** Reads the headers of the files. */
  static StoredData read(Disk disk, Path snapshotFile, @Nullable StoredAof aof, ValueLimits limits)
      throws IOException {
    SnapshotHead snapshot =
        disk.exists(snapshotFile) ? SnapshotHead.read(disk, snapshotFile, limits) : null;
    SnapshotHead base =
        aof == null || aof.parts().isEmpty()
            ? null
            : SnapshotHead.read(disk, aof.parts().get(0), limits);
    boolean isSnapshotAhead =
        snapshot != null
            && !snapshot.isEmpty()
            && aof != null
            && base != null
            && base.version() == snapshot.version()
            && aof.appendedBytes(disk) < snapshot.appendedBytes();
    boolean isAofCut = isSnapshotAhead && aof != null && aof.showsCut(disk);
    return new StoredData(snapshot, aof, base, isSnapshotAhead, isAofCut);
  }

  StoredData withoutSnapshot() {
    return new StoredData(null, aof, base, false, false);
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

  boolean isSnapshotNewer() {
    return (isSnapshotAhead && !isAofCut)
        || (snapshot != null && versionOf(Source.SNAPSHOT) > appendOnlyVersion());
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
  long appendOnlyVersion() {
    if (base != null && base.hasVersion()) {
      return base.version();
    }
    List<Path> parts = aof == null ? List.of() : aof.parts();
    return parts.stream().mapToLong(part -> part.toFile().lastModified()).max().orElse(0);
  }
}
