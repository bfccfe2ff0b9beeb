package io.miniredis.server.persistence;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.SnapshotAbortedException;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.disk.DataFileLocks;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.start.DataVersions;
import io.miniredis.server.persistence.start.KnownSnapshot;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs that write all data: saves and rewrites. Each records its result, and logs it in the
 * words of Redis, which alarms look for. A cancelled job has not failed, and one that was aborted
 * for lack of memory is retried.
 */
record SnapshotJobs(
    Engine engine,
    FunctionStore functions,
    DataFileLocks locks,
    Disk disk,
    SaveStatus status,
    PersistenceJobs jobs,
    MisconfGuard misconfGuard,
    DataVersions versions,
    KnownSnapshot known) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotJobs.class);

  private enum Result {
    SAVED,
    ABORTED,
    FAILED
  }

  /**
   * Writes a snapshot for a caller that waits. If it is aborted, a second attempt holds all writes
   * back, as SAVE does in Redis. Returns false if it failed, which is logged.
   */
  boolean save() {
    Result result = attempt();
    if (result == Result.ABORTED) {
      result = engine.snapshotLimiter().withoutWrites(this::attempt);
    }
    return result == Result.SAVED;
  }

  private Result attempt() {
    return attempt(() -> {});
  }

  private Result attempt(Runnable onBegin) {
    try {
      new SnapshotSaver(engine, functions, locks, disk, status, jobs, versions, known)
          .save(locks.snapshot(), onBegin);
      return Result.SAVED;
    } catch (SnapshotAbortedException e) {
      return Result.ABORTED;
    } catch (IOException e) {
      return Result.FAILED;
    } finally {
      misconfGuard.update();
    }
  }

  /** Writes a snapshot, and ends the job that the caller has reserved. */
  boolean saveAndRelease() {
    try {
      return save();
    } finally {
      jobs.release();
    }
  }

  /**
   * Writes a snapshot. A failure is recorded for {@link MisconfGuard}, since no client waits for
   * the result.
   */
  void saveInBackground(Runnable onBegin) {
    LOG.info("Background saving started");
    Result result = attempt(onBegin);
    if (result == Result.SAVED) {
      LOG.info("Background saving terminated with success");
    } else if (result == Result.ABORTED) {
      status.saveAborted();
    } else if (!jobs.isCancelled()) {
      LOG.warn("Background saving error");
      status.saveFailed();
      misconfGuard.update();
    }
  }

  /** Writes a new base of the append-only file. Returns false if it failed, which is logged. */
  boolean rewrite(AppendOnlyFile aof) {
    long begin = engine.ticker().nanos();
    try {
      LOG.info("Background append only file rewriting started");
      status.rewriteStarted();
      locks.lockAppendOnly();
      if (aof.isWanted()) {
        aof.rewrite();
      } else {
        aof.writeOnce();
      }
      LOG.info("Background AOF rewrite finished successfully: {} bytes", aof.baseSize());
      versions.baseWritten();
      status.rewritten();
      return true;
    } catch (IOException | RuntimeException | Error e) {
      if (jobs.isCancelled()) {
        LOG.info("Killing running AOF rewrite child thread: {}", e.getMessage());
      } else if (e instanceof SnapshotAbortedException) {
        status.rewriteAborted();
      } else {
        status.rewriteFailed();
        aof.rewriteFailed(e);
        LOG.warn("Background AOF rewrite terminated with error: {}", FileErrors.describe(e));
      }
      return false;
    } finally {
      status.rewriteTook(engine.ticker().nanos() - begin);
      misconfGuard.update();
    }
  }
}
