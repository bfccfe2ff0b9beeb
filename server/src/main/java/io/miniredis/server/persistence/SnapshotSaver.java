package io.miniredis.server.persistence;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.SnapshotAbortedException;
import io.miniredis.server.persistence.disk.DataFiles;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import io.miniredis.server.persistence.snapshot.SnapshotHead;
import io.miniredis.server.persistence.snapshot.SnapshotRefusedException;
import io.miniredis.server.persistence.snapshot.TemporarySnapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jobs that save a snapshot: each writes a temporary file, and then replaces the old one
 * atomically. It records its result, and logs it in the words of Redis, which alarms look for. A
 * cancelled job has not failed, and one that was aborted for lack of memory is retried.
 */
final class SnapshotSaver {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSaver.class);
  private static final double NANOS_PER_SECOND = 1e9;

  private enum Result {
    SAVED,
    ABORTED,
    FAILED
  }

  private final Persistence persistence;
  private final Engine engine;
  private final Disk disk;
  private final SaveStatus record;
  private final PersistenceJobs jobs;

  SnapshotSaver(Persistence persistence) {
    this.persistence = persistence;
    engine = persistence.engine;
    disk = persistence.disk();
    record = persistence.saveStatus;
    jobs = persistence.jobs;
  }

  /**
   * Writes a snapshot for a caller that waits. If it is aborted, a second attempt holds all writes
   * back, as SAVE does in Redis. Returns false if it failed, which is logged.
   */
  boolean save() {
    Result result = attempt(() -> {});
    if (result == Result.ABORTED) {
      result = engine.snapshotLimiter().withoutWrites(() -> attempt(() -> {}));
    }
    return result == Result.SAVED;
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
      record.saveAborted();
    } else if (!jobs.isCancelled()) {
      LOG.warn("Background saving error");
      record.saveFailed();
      persistence.misconfGuard.update();
    }
  }

  private Result attempt(Runnable onBegin) {
    try {
      write(persistence.file(), onBegin);
      return Result.SAVED;
    } catch (SnapshotAbortedException e) {
      return Result.ABORTED;
    } catch (IOException e) {
      return Result.FAILED;
    } finally {
      persistence.misconfGuard.update();
    }
  }

  /**
   * Writes a snapshot. It is durable when this returns.
   *
   * @param onBegin runs as soon as later writes can no longer get into the snapshot
   * @throws IOException if it failed, which is logged
   */
  private void write(Path file, Runnable onBegin) throws IOException {
    long begin = engine.ticker().nanos();
    Path fresh = TemporarySnapshots.of(file);
    AppendOnlyLog log = persistence.ownLog();
    AtomicLong position = new AtomicLong();
    Runnable moment =
        () -> {
          position.set(log == null ? 0 : log.aof.position());
          onBegin.run();
        };
    try (SnapshotFile snapshot =
        SnapshotFile.beginAsRead(engine, persistence.functionStore, moment)) {
      jobs.cancelBy(snapshot::cancel);
      persistence.versions.stamp(snapshot);
      if (log != null && log.isAppending()) {
        log.known.describe(snapshot);
      } else if (log != null) {
        persistence.versions.inheritId(snapshot);
      }
      DataFiles.refuseDirectory(file);
      persistence.locks.lockSnapshot(file);
      disk.delete(fresh);
      try (Disk.Appender out = disk.append(fresh)) {
        snapshot.write(out);
      }
      if (log == null) {
        rename(fresh, file);
      } else {
        String id = SnapshotHead.idOf(disk, fresh);
        persistence.versions.saved(id);
        log.known.announce(file, id, position.get());
        rename(fresh, file);
        log.known.confirm(file);
        log.space.snapshotSaved();
      }
      record.saved(snapshot.changes());
      LOG.info(
          "DB saved on disk: {} keys, {} seconds",
          snapshot.keys(),
          seconds(engine.ticker().nanos() - begin));
    } catch (IOException | RuntimeException | Error e) {
      if (jobs.isCancelled()) {
        LOG.info("Saving to {} was cancelled", file);
      } else if (e instanceof SnapshotRefusedException) {
        LOG.warn("The data was not saved, and {} is unchanged: {}", file, e.getMessage());
      } else if (!(e instanceof SnapshotAbortedException)) { // which is logged already
        LOG.error("Write error while saving DB to the disk, {}: {}", file, FileErrors.reason(e));
      }
      deleteQuietly(fresh);
      throw e instanceof IOException io ? io : new IOException(e);
    } finally {
      record.saveTook(engine.ticker().nanos() - begin);
    }
  }

  private void rename(Path fresh, Path file) throws IOException {
    disk.rename(fresh, file);
    disk.forceDirectory(file.resolveSibling(""));
  }

  private void deleteQuietly(Path file) {
    try {
      disk.delete(file);
    } catch (IOException e) {
      LOG.debug("{} could not be deleted", file, e);
    }
  }

  /** Formats nanoseconds as seconds. */
  static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.3f", nanos / NANOS_PER_SECOND);
  }
}
