package io.miniredis.server.persistence;

/**
 * The state of snapshots and the append-only file, for INFO and metrics. Times are in whole
 * seconds; -1 is never.
 *
 * @param lastSaveSeconds the time of the last snapshot, or of the start, since the epoch
 * @param unsavedChanges the changes since the last snapshot
 * @param saves the number of snapshots written
 * @param failedSaves the number of failed background snapshots since the last successful snapshot
 * @param keysLoaded the number of keys in the last load
 * @param keysExpired the number of expired keys that the last load skipped
 * @param isSaving whether a snapshot is being written
 * @param isRewriting whether the append-only file is being rewritten
 * @param working how long the running job takes already
 * @param failedRewrites the number of failures since the last successful rewrite
 * @param isAppending whether the append-only file is being written
 * @param appendingFailed whether the append-only file is on but cannot be written
 * @param appendedBytes the size of all append-only files
 * @param baseBytes the size of their base
 * @param pendingBytes bytes that are not written yet
 * @param isForcing whether an fsync is running
 * @param timesLate how often commands had to wait for a slow fsync
 * @param isDiskFull whether the append-only file has no room for writes that add data
 * @param skipsSnapshots whether save points are skipped, because the append-only file needs the
 *     room
 */
public record PersistenceInfo(
    long lastSaveSeconds,
    long unsavedChanges,
    long saves,
    long failedSaves,
    long keysLoaded,
    long keysExpired,
    boolean isSaving,
    boolean isRewriting,
    boolean isRewriteScheduled,
    long working,
    boolean lastSaveFailed,
    long lastSaveTook,
    long rewrites,
    long failedRewrites,
    long lastRewriteTook,
    boolean isAppending,
    boolean appendingFailed,
    long appendedBytes,
    long baseBytes,
    long pendingBytes,
    boolean isForcing,
    long timesLate,
    boolean isDiskFull,
    boolean skipsSnapshots) {
  /** Whether the last rewrite failed. */
  public boolean lastRewriteFailed() {
    return failedRewrites > 0;
  }
}
