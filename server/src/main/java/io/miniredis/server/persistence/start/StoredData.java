package io.miniredis.server.persistence.start;

import io.miniredis.server.persistence.aof.AofRecord;
import io.miniredis.server.persistence.aof.AofRecord.Offset;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.Fingerprint;
import io.miniredis.server.persistence.snapshot.SnapshotHead;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot and the append-only file in a {@link DataDirectory}, compared by the {@link
 * AofRecord}. It reads only the headers and the ends of the files.
 */
public final class StoredData {
  /** What the snapshot is to the append-only file. */
  enum Relation {
    /** The file does not know it. */
    OTHER,
    LATEST,
    /** It was the latest, but the file has lost its end, and so lacks changes of it. */
    BEYOND_END,
    /** As {@link #BEYOND_END}, because a repair has removed that end. */
    BEYOND_REPAIR,
    /** It is older than a base of format 1, which names no snapshot. */
    BEFORE_BASE
  }

  final @Nullable SnapshotHead snapshot;
  final String snapshotId;
  final @Nullable StoredAof aof;

  /** The first part of the append-only file. */
  final @Nullable SnapshotHead base;

  final AofRecord record;
  final Relation relation;

  /** Whether the append-only file has no key, function or command. */
  final boolean isAofEmpty;

  /** Whether the append-only file ends with the data of the record's version. */
  final boolean isAtVersion;

  /** The entry of the record for this snapshot, under any name. */
  final AofRecord.@Nullable Snapshot known;

  private final boolean hasLaterCommands;

  /**
   * @param snapshot the head of {@code snapshotFile}; null if there is none
   * @param stopFile see {@link OlderAof#stopFileOf}
   */
  StoredData(
      Disk disk,
      Path snapshotFile,
      @Nullable SnapshotHead snapshot,
      @Nullable StoredAof aof,
      @Nullable Path stopFile)
      throws IOException {
    this.snapshot = snapshot;
    this.aof = aof;
    snapshotId = snapshot == null ? Fingerprint.NONE : SnapshotHead.idOf(disk, snapshotFile);
    base =
        aof == null || aof.parts().isEmpty() ? null : SnapshotHead.read(disk, aof.parts().get(0));
    if (aof == null || base == null) {
      record = new AofRecord(0, Offset.START, false, List.of());
      relation = Relation.OTHER;
      known = null;
      isAofEmpty = aof == null;
      isAtVersion = false;
      hasLaterCommands = aof != null;
      return;
    }
    String name = AofRecord.Snapshot.nameOf(snapshotFile);
    OlderAof older = new OlderAof(disk, aof, base, stopFile);
    record =
        aof.record() != null && !older.hasCleanStop()
            ? aof.record()
            : older.convert(snapshot, name, snapshotId);
    hasLaterCommands = aof.mayHaveCommandsAfter(disk, record.offset());
    isAtVersion = !hasLaterCommands && aof.reaches(disk, record.offset());
    isAofEmpty =
        !hasAppendOnlyData() || (base.isEmpty() && !aof.mayHaveCommandsAfter(disk, Offset.START));
    known = find(name);
    if (known != null && !aof.reaches(disk, known.offset())) {
      relation = aof.showsCut(disk) ? Relation.BEYOND_REPAIR : Relation.BEYOND_END;
    } else if (known == null
        && !record.isEnded()
        && aof.record() == null
        && snapshot != null
        && older.hasBaseAfter(snapshot)) {
      relation = Relation.BEFORE_BASE;
    } else {
      // Under another name it may be an export, which is being restored.
      boolean isLatest = known != null && (known.name().equals(name) || haveSameData());
      relation = isLatest ? Relation.LATEST : Relation.OTHER;
    }
  }

  private AofRecord.@Nullable Snapshot find(String name) {
    AofRecord.Snapshot found = null;
    for (AofRecord.Snapshot each : record.snapshots()) {
      if (each.id().equals(snapshotId) && (found == null || each.name().equals(name))) {
        found = each;
      }
    }
    return snapshotId.equals(Fingerprint.NONE) ? null : found;
  }

  public @Nullable SnapshotHead snapshot() {
    return snapshot;
  }

  public @Nullable StoredAof aof() {
    return aof;
  }

  public boolean hasSnapshotData() {
    return snapshot != null && !snapshot.isEmpty();
  }

  /** Whether the append-only file has ever had data. */
  public boolean hasAppendOnlyData() {
    if (aof == null) {
      return false;
    }
    boolean hasBaseData =
        base != null && !base.isEmpty() && aof.parts().get(0).toString().endsWith(".rdb");
    return !aof.isAsCreated() || hasBaseData;
  }

  /** Whether a clean stop has ended the append-only file, or it was turned off. */
  boolean isAofEnded() {
    return record.isEnded() && isAtVersion;
  }

  /** Whether either file would give the same data. */
  boolean haveSameData() {
    return snapshot != null
        && isAtVersion
        && snapshot.version() == record.version()
        && (known != null || record.version() > 0);
  }

  /** Whether the snapshot is ours, and may have later changes than the append-only file. */
  boolean mayHaveNewerSnapshot() {
    return snapshot != null
        && (relation == Relation.BEYOND_END || snapshot.version() > record.version());
  }

  /** Whether an append-only file that we have written has changes that the snapshot lacks. */
  boolean isAofNewer() {
    if (snapshot == null || aof == null || !aof.isOurs() || snapshotId.equals(Fingerprint.NONE)) {
      return false; // an unreadable snapshot is for the loader to report
    }
    if (mayHaveNewerSnapshot() || relation == Relation.BEYOND_REPAIR || haveSameData()) {
      return false;
    }
    boolean isLaterFileOfRedis =
        snapshot.version() == 0 && known == null && snapshot.createdMillis() > record.version();
    return hasLaterCommands || !isLaterFileOfRedis;
  }

  /** The highest version that a file here has, or may be taken to have. */
  long highestVersion() {
    long ofSnapshot = snapshot == null ? 0 : Math.max(snapshot.version(), snapshot.createdMillis());
    return Math.max(ofSnapshot, Math.max(record.version(), base == null ? 0 : base.version()));
  }
}
