package io.miniredis.server.persistence;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.SnapshotAbortedException;
import io.miniredis.server.persistence.aof.AofRecord;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.aof.StoredAof;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link ServerLog} of a single server with a directory: its {@link AppendOnlyFile}, the jobs
 * that rewrite and end that, the snapshots that it knows, and its disk space. It exists whether or
 * not {@code appendonly} is on.
 */
final class AppendOnlyLog implements ServerLog {
  private static final Logger LOG = LoggerFactory.getLogger(AppendOnlyLog.class);

  final AppendOnlyFile aof;
  final KnownSnapshots known;
  final LogSpace space;
  private final Persistence persistence;
  private final Engine engine;
  private final PersistenceJobs jobs;
  private volatile long baseVersion; // of the base that was begun last
  private volatile CompletableFuture<@Nullable Void> baseBegun = new CompletableFuture<>();

  AppendOnlyLog(Persistence persistence) {
    this.persistence = persistence;
    engine = persistence.engine;
    jobs = persistence.jobs;
    aof =
        new AppendOnlyFile(
            engine, persistence.disk(), bases(), new AofOwner(), persistence.locks.directory());
    known = new KnownSnapshots(persistence, aof);
    space = new LogSpace(persistence, this);
  }

  AppendOnlyFile.Bases bases() {
    return new AofBaseSnapshots(
        engine, persistence.functionStore, this::baseBegins, persistence.saveStatus::loaded);
  }

  private void baseBegins(SnapshotFile base) {
    jobs.cancelBy(base::cancel);
    baseVersion = persistence.versions.stamp(base);
    known.describe(base);
    space.baseBegins();
    baseBegun.complete(null);
  }

  @Override
  public AppendOnlyFile file() {
    return aof;
  }

  @Override
  public boolean isAppending() {
    return aof.isOn();
  }

  @Override
  public boolean isWhole() {
    return aof.isOn() && aof.isWanted() && !aof.lacksFirstBase();
  }

  @Override
  public boolean keepsAllWrites() {
    return aof.isWanted() && aof.isIntact();
  }

  @Override
  public boolean isWritingFirstBase() {
    return persistence.lifecycle.state().runsJobs()
        && !engine.loading().isOn()
        && aof.lacksFirstBase();
  }

  @Override
  public boolean displacesSnapshots() {
    return space.skipsSnapshots() && isWhole() && aof.failure() == null;
  }

  @Override
  public boolean isDurable() {
    return aof.isDurable(aof.position());
  }

  @Override
  public @Nullable IOException failure() {
    return aof.isWanted() ? aof.failure() : null;
  }

  @Override
  public void flush() {
    aof.flush();
  }

  @Override
  public boolean limitBacklog() {
    if (!aof.isStalledAtLimit()) {
      return true;
    }
    if (!jobs.reserve(PersistenceJobs.Kind.END)) {
      return false;
    }
    try {
      IOException failure = aof.failure();
      if (failure != null && aof.isStalledAtLimit()) {
        LOG.warn(
            "The append-only file in {} lacks {} bytes of the master's writes: {}. This replica"
                + " goes on in memory, and rewrites the file when the disk works; free disk space",
            persistence.locks.directory(),
            aof.pending(),
            failure.getMessage());
        aof.stopUntilNewBase(failure);
      }
      return true;
    } finally {
      jobs.release();
    }
  }

  @Override
  public void reload() throws IOException {
    if (!jobs.reserve(PersistenceJobs.Kind.LOAD)) {
      throw new IOException("a snapshot or a rewrite is running");
    }
    try {
      aof.flush();
      if (!aof.exists()) {
        throw new IOException(
            "there is no append-only file in "
                + persistence.locks.directory()
                + "; the data is unchanged");
      }
      if (aof.failure() != null) {
        throw new IOException("the append-only file lacks changes that could not be written");
      }
      persistence.replacer().replace(DataReplacer.Source.RELOAD, aof::load);
    } finally {
      jobs.release();
    }
  }

  // ---- rewrites

  /**
   * Writes a new base, as the job that the caller has reserved. It logs in the words of Redis,
   * which alarms look for. A cancelled rewrite has not failed, and one that lacked memory is
   * retried.
   *
   * @return false if it failed, which is logged
   */
  boolean rewrite() {
    SaveStatus status = persistence.saveStatus;
    long begin = engine.ticker().nanos();
    try {
      LOG.info("Background append only file rewriting started");
      status.rewriteStarted();
      persistence.locks.lockAppendOnly();
      space.takeFromSnapshot();
      if (aof.isWanted()) {
        aof.rewrite();
      } else {
        aof.writeOnce();
      }
      LOG.info("Background AOF rewrite finished successfully: {} bytes", aof.baseSize());
      status.rewritten();
      known.baseWritten();
      space.baseWritten();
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
      persistence.misconfGuard.update();
    }
  }

  /** Rewrites in the background, or later if another job is running. */
  JobStart rewriteInBackground() {
    return jobs.begin(PersistenceJobs.Kind.REWRITE, this::rewrite, true);
  }

  /**
   * As {@link #rewriteInBackground}, and waits until changes are appended, but not for the new
   * base. The caller must not hold locks of shards.
   */
  void resumeAppending() {
    CompletableFuture<@Nullable Void> begun = new CompletableFuture<>();
    baseBegun = begun;
    Runnable rewrite =
        () -> {
          try {
            rewrite();
          } finally {
            begun.complete(null);
          }
        };
    if (jobs.begin(PersistenceJobs.Kind.REWRITE, rewrite, true) == JobStart.STARTED) {
      begun.join();
    }
  }

  /** Whether the operator allows rewrites that nobody has asked for. */
  boolean rewritesByItself() {
    return engine.config().integer(Settings.AUTO_AOF_REWRITE_PERCENTAGE) != 0;
  }

  /**
   * Whether FLUSHALL and a clean stop drop the history of the data. An operator who has asked for
   * the file may want to recover to a point in time.
   */
  boolean dropsHistory() {
    return engine.config().appendsByDefault()
        && !engine.config().get(Settings.AOF_TIMESTAMP_ENABLED)
        && rewritesByItself();
  }

  // ---- the end

  /** Ends the file between two jobs, when one that is on has its base. */
  void turnOff() {
    endAndRecord();
    persistence.misconfGuard.update();
  }

  private boolean endAndRecord() {
    boolean wasIntact = aof.isIntact();
    long changes = engine.changes();
    return aof.end() && wasIntact && known.recordEnd(changes);
  }

  /** Without its first base, the next start would find an older file or none. */
  boolean completeFirstBase() {
    return !aof.lacksFirstBase() || engine.loading().isOn() || rewrite();
  }

  /**
   * Ends the file with the server. No job runs any more, unless the disk is stuck.
   *
   * @param hasFinalSnapshot whether the server has saved one
   * @return whether all changes are written
   */
  boolean close(boolean isStuck, boolean hasFinalSnapshot) {
    aof.reserve().closeAfterRefill(); // the next server may soon own the directory
    aof.close(); // the last attempt at a failed write
    boolean isWritten = aof.failure() == null;
    Path snapshot = hasFinalSnapshot && dropsHistory() ? known.withAllChanges() : null;
    if (isStuck) {
      aof.end();
    } else if (endAndRecord() && snapshot != null) {
      makeBase(snapshot);
    }
    return isWritten;
  }

  /** Deleted data then leaves the disk, and the next start replays nothing. */
  private void makeBase(Path snapshot) {
    try {
      StoredAof stored = aof.stored();
      if (stored != null
          && stored.mayHaveCommandsAfter(persistence.disk(), AofRecord.Offset.START)
          && space.fits(snapshot)) {
        baseVersion = persistence.versions.at(engine.changes());
        aof.replaceBy(snapshot);
      }
    } catch (IOException e) {
      LOG.warn(
          "The final snapshot cannot become the base of the append-only file, which keeps all data"
              + " as it is: {}",
          FileErrors.describe(e));
    }
  }

  private final class AofOwner implements AppendOnlyFile.Owner {
    @Override
    public boolean isSaving() {
      return jobs.current() != PersistenceJobs.Kind.NONE;
    }

    @Override
    public void failed(IOException e, boolean always) {
      if (always) {
        LOG.error(
            "Can't recover from AOF write error when the AOF fsync policy is 'always'. Exiting...");
        engine.serverControl().fail();
      } else {
        persistence.misconfGuard.update();
      }
    }

    @Override
    public void recovered() {
      persistence.misconfGuard.update();
    }

    @Override
    public AofRecord recordOfBase(boolean isEnded) {
      return known.recordOfBase(baseVersion, isEnded);
    }
  }
}
