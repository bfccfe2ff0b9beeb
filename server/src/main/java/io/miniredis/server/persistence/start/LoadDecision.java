package io.miniredis.server.persistence.start;

import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.snapshot.SnapshotHead;

/**
 * Which of its two files a single server loads at a start, or why it loads neither. This is a pure
 * function of the {@link AppendOnlyMode} and the {@link StoredData}.
 *
 * <pre>
 * on disk                          not set             yes                 no
 * nothing                          empty               empty               empty
 * snapshot                         snapshot            snapshot            snapshot
 * append-only file                 append-only file    append-only file    FAILS
 * both, and the snapshot is
 *   the server's, with all data    append-only file    append-only file    snapshot
 *   the server's, and older        append-only file    append-only file    FAILS
 *   the server's, and newer        FAILS (1)           FAILS               snapshot
 *   replaced after a clean stop    snapshot            by age (2)          by age (3)
 *   foreign, after a crash         FAILS               by age (2)          by age (3)
 * both, of Redis                   FAILS               append-only file    snapshot
 * </pre>
 *
 * <ol>
 *   <li>The snapshot, if the append-only file was turned off before, and did not fail.
 *   <li>It fails if the snapshot is newer.
 *   <li>It fails if the append-only file is newer.
 * </ol>
 */
enum LoadDecision {
  NOTHING,
  SNAPSHOT,
  APPEND_ONLY_FILE,
  /** The snapshot replaces the append-only file, which is set aside. */
  RESTORED_SNAPSHOT,
  /** Fails: there is only an append-only file, and it is off. */
  AOF_IS_OFF,
  /** Fails: the append-only file is off, and has changes that the snapshot lacks. */
  AOF_IS_NEWER,
  /** Fails: the append-only file would hide the snapshot's data. */
  AOF_IS_EMPTY,
  /** Fails: the snapshot has changes that the append-only file lacks. */
  SNAPSHOT_IS_NEWER,
  /** Fails: either file may be meant. */
  UNCLEAR;

  static LoadDecision of(AppendOnlyMode mode, StoredData data) {
    StoredAof aof = data.aof();
    SnapshotHead snapshot = data.snapshot();
    if (aof == null || (mode == AppendOnlyMode.NO && !data.hasAppendOnlyData())) {
      return snapshot == null ? NOTHING : SNAPSHOT;
    }
    if (mode == AppendOnlyMode.NO) {
      if (snapshot == null) {
        return AOF_IS_OFF;
      }
      return data.isAofNewer() ? AOF_IS_NEWER : SNAPSHOT;
    }
    boolean isManifestDamaged = aof.parts().isEmpty(); // which the loader reports
    if (snapshot == null || isManifestDamaged || data.isSnapshotSuperseded()) {
      return APPEND_ONLY_FILE;
    }
    return mode == AppendOnlyMode.YES ? preferAof(snapshot, data) : byDefault(aof, data);
  }

  private static LoadDecision preferAof(SnapshotHead snapshot, StoredData data) {
    if (data.hasSnapshotData()
        && !data.hasAppendOnlyData()
        && snapshot.version() != data.appendOnlyVersion()) {
      return AOF_IS_EMPTY;
    }
    return data.isSnapshotNewer() ? SNAPSHOT_IS_NEWER : APPEND_ONLY_FILE;
  }

  private static LoadDecision byDefault(StoredAof aof, StoredData data) {
    if (data.isSnapshotReplaced()) {
      return RESTORED_SNAPSHOT;
    }
    if (aof.isOurs() && data.isSnapshotOfAof()) {
      return data.isSnapshotNewer() ? SNAPSHOT_IS_NEWER : APPEND_ONLY_FILE;
    }
    if (!data.hasAppendOnlyData() || data.isAofAbandoned()) {
      return RESTORED_SNAPSHOT;
    }
    if (data.isSnapshotBeforeBase()) {
      return APPEND_ONLY_FILE;
    }
    return aof.isOurs() && data.isSnapshotNewer() ? SNAPSHOT_IS_NEWER : UNCLEAR;
  }
}
