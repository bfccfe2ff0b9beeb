package io.miniredis.server.persistence;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.SnapshotAbortedException;
import io.miniredis.server.persistence.disk.DataFileLocks;
import io.miniredis.server.persistence.disk.DataFiles;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import io.miniredis.server.persistence.snapshot.SnapshotRefusedException;
import io.miniredis.server.persistence.snapshot.TemporarySnapshots;
import io.miniredis.server.persistence.start.DataVersions;
import io.miniredis.server.persistence.start.KnownSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a snapshot to a temporary file, and then replaces the old one atomically. */
record SnapshotSaver(
    Engine engine,
    FunctionStore functions,
    DataFileLocks locks,
    Disk disk,
    SaveStatus record,
    PersistenceJobs jobs,
    DataVersions versions,
    KnownSnapshot known) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSaver.class);
  private static final double NANOS_PER_SECOND = 1e9;

  /**
   * Writes a snapshot. It is durable when this returns.
   *
   * @param onBegin runs as soon as later writes can no longer get into the snapshot
   * @throws IOException if it failed, which is logged
   */
  void save(Path file, Runnable onBegin) throws IOException {
    long begin = engine.ticker().nanos();
    Path fresh = TemporarySnapshots.of(file);
    try (SnapshotFile snapshot = SnapshotFile.beginAsRead(engine, functions, onBegin)) {
      jobs.cancelBy(snapshot::cancel);
      versions.stamp(snapshot);
      DataFiles.refuseDirectory(file);
      locks.lockSnapshot(file);
      disk.delete(fresh);
      try (Disk.Appender out = disk.append(fresh)) {
        snapshot.write(out);
      }
      disk.rename(fresh, file);
      known.saved(file, snapshot.changes());
      disk.forceDirectory(file.resolveSibling(""));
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
