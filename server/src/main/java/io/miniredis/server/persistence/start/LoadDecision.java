package io.miniredis.server.persistence.start;

/**
 * Which of its two files a server loads at a start, or why it loads neither. This is a pure
 * function of the {@link AppendOnlyMode} and the {@link StoredData}. The log is the append-only
 * file.
 *
 * <pre>
 * no log, or one that never had data     the snapshot, if any
 * a log, and no snapshot or its latest   the log
 * an ended log, and another snapshot     the snapshot
 * any other log, and another snapshot    FAILS
 * </pre>
 *
 * <p>With {@code appendonly yes} the log wins, unless it is empty or the snapshot may be newer.
 * With the log off the snapshot wins, unless our log has changes that it lacks.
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
  /** Fails: the snapshot may have changes that the append-only file lacks. */
  SNAPSHOT_IS_NEWER,
  /** Fails: either file may be meant. */
  UNCLEAR;

  static LoadDecision of(AppendOnlyMode mode, StoredData data) {
    boolean hasSnapshot = data.snapshot != null;
    if (data.aof == null || (mode == AppendOnlyMode.NO && !data.hasAppendOnlyData())) {
      return hasSnapshot ? SNAPSHOT : NOTHING;
    }
    if (mode == AppendOnlyMode.NO) {
      return !hasSnapshot ? AOF_IS_OFF : data.isAofNewer() ? AOF_IS_NEWER : SNAPSHOT;
    }
    boolean isManifestDamaged = data.base == null; // which the loader reports
    if (!hasSnapshot
        || isManifestDamaged
        || data.relation == StoredData.Relation.LATEST
        || data.relation == StoredData.Relation.BEYOND_REPAIR
        || data.relation == StoredData.Relation.BEFORE_BASE) {
      return APPEND_ONLY_FILE;
    }
    if (mode == AppendOnlyMode.YES) {
      if (data.isAofEmpty && data.hasSnapshotData()) {
        return AOF_IS_EMPTY;
      }
      return data.mayHaveNewerSnapshot() ? SNAPSHOT_IS_NEWER : APPEND_ONLY_FILE;
    }
    if (data.isAofEnded() || !data.hasAppendOnlyData()) {
      return RESTORED_SNAPSHOT;
    }
    return data.aof.isOurs() && data.mayHaveNewerSnapshot() ? SNAPSHOT_IS_NEWER : UNCLEAR;
  }
}
