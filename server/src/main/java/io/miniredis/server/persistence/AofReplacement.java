package io.miniredis.server.persistence;

import io.miniredis.server.persistence.aof.AppendOnlyFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Makes a reset or restore one step for the append-only file.
 *
 * <p>The change log cannot express such a step. So the new data becomes a new base before any
 * command sees it, and a crash leaves the old data or the new data. No other job runs meanwhile.
 */
public final class AofReplacement implements AutoCloseable {
  private final Persistence persistence;
  private final @Nullable AppendOnlyLog log; // null if the server writes no files
  private volatile @Nullable IOException failure;

  AofReplacement(Persistence persistence) {
    this.persistence = persistence;
    AppendOnlyLog own = persistence.ownLog();
    log = own != null && reserve(persistence.jobs) ? own : null;
  }

  private static boolean reserve(PersistenceJobs jobs) {
    jobs.cancel(PersistenceJobs.Kind.SAVE);
    jobs.cancel(PersistenceJobs.Kind.REWRITE);
    return jobs.await(PersistenceJobs.Kind.REWRITE);
  }

  /** Runs the change, and writes its result. The caller holds the locks of all shards. */
  public void run(Runnable change) {
    try {
      change.run();
    } finally {
      if (log != null) {
        writeBase(log);
      }
    }
  }

  private void writeBase(AppendOnlyLog own) {
    AppendOnlyFile file = own.aof;
    persistence.engine.changeLog().unit().clear(); // it has the removal of the old data only
    if (!file.isWanted()) { // the change may have restored the setting
      file.end();
    } else if (own.rewrite()) {
      persistence.jobs.unschedule(PersistenceJobs.Kind.REWRITE);
    } else {
      IOException e = new IOException("the data of a reset or restore could not be written");
      failure = e;
      file.stopUntilNewBase(e);
    }
    persistence.misconfGuard.update();
  }

  /**
   * Checks that the append-only file has the new data, if it is on.
   *
   * @throws UncheckedIOException if it still has the old data
   */
  public void requireWritten() {
    IOException failed = failure;
    if (failed != null) {
      throw new UncheckedIOException(
          "the server has the new data, but its append-only file could not be written; writes get"
              + " -MISCONF until it can. See the log for the cause",
          failed);
    }
  }

  /** Lets other jobs run again. */
  @Override
  public void close() {
    if (log != null) {
      persistence.jobs.release();
    }
  }
}
