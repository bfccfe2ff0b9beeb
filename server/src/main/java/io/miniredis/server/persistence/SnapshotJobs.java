package io.miniredis.server.persistence;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs that write all data: saves and rewrites. Each records its result, and logs it in the
 * words of Redis, which alarms look for. A cancelled job has not failed.
 */
record SnapshotJobs(
    Engine engine,
    Supplier<FunctionStore> functions,
    DataFileLocks locks,
    Disk disk,
    SaveStatus status,
    PersistenceJobs jobs,
    MisconfGuard misconfGuard) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotJobs.class);

  /** Writes a snapshot. Returns false if it failed, which is logged. */
  boolean save() {
    try {
      new SnapshotSaver(engine, functions.get(), locks, disk, status, jobs).save(locks.snapshot());
      return true;
    } catch (IOException e) {
      return false;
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
  void saveInBackground() {
    LOG.info("Background saving started");
    if (save()) {
      LOG.info("Background saving terminated with success");
    } else if (!jobs.isCancelled()) {
      LOG.warn("Background saving error");
      status.saveFailed();
      misconfGuard.update();
    }
  }

  /** Writes a new base of the append-only file. */
  void rewrite(AppendOnlyFile aof) {
    long begin = System.nanoTime();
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
      status.rewritten();
    } catch (IOException | RuntimeException | Error e) {
      if (jobs.isCancelled()) {
        LOG.info("Killing running AOF rewrite child thread: {}", e.getMessage());
      } else {
        status.rewriteFailed();
        LOG.warn("Background AOF rewrite terminated with error: {}", e.toString());
      }
    } finally {
      status.rewriteTook(System.nanoTime() - begin);
      misconfGuard.update();
    }
  }
}
