package io.miniredis.server.persistence;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.persistence.aof.AppendOnlyFile;
import io.miniredis.server.persistence.aof.BackupFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of BACKUP. A thread of its own takes it through its states, and does all the writing: it
 * waits for other snapshots, writes the base, and appends changes until the backup is sealed or
 * aborted.
 */
public final class Backup {
  private static final Logger LOG = LoggerFactory.getLogger(Backup.class);

  /** The states of BACKUP STATUS. */
  public enum State {
    IDLE,
    PENDING,
    SNAPSHOTTING,
    INCREMENTING,
    SEALED,
    FAILED
  }

  /**
   * The state of a backup. Times are milliseconds since the epoch, or 0.
   *
   * @param files those that are complete, and may be copied
   */
  public record Status(State state, String error, long started, long sealed, List<Path> files) {
    static final Status IDLE = new Status(State.IDLE, "", 0, 0, List.of());

    /** Whether the backup has started, and is neither sealed nor failed. */
    public boolean isRunning() {
      return state == State.PENDING || state == State.SNAPSHOTTING || state == State.INCREMENTING;
    }
  }

  private final Clock clock;
  private final BackupFiles files;
  private final AtomicReference<@Nullable Closeable> directoryLock;
  private final long started;
  // the reason to abort; empty to seal
  private final CompletableFuture<String> verdict = new CompletableFuture<>();
  private final CompletableFuture<Status> outcome = new CompletableFuture<>();
  private volatile Status progress;
  private volatile @Nullable String invalidated; // the reason

  Backup(Clock clock, BackupFiles files, Closeable directoryLock) {
    this.directoryLock = new AtomicReference<>(directoryLock);
    this.clock = clock;
    this.files = files;
    started = clock.millis();
    progress = new Status(State.PENDING, "", started, 0, List.of());
  }

  Status status() {
    return outcome.getNow(progress);
  }

  /** Seals the backup, unless it has ended already, and waits for that. */
  Status seal() {
    verdict.complete("");
    return outcome.join();
  }

  /** Aborts the backup, unless it has ended already, and waits until its files are deleted. */
  void abort(String reason) {
    verdict.complete(reason);
    outcome.join();
  }

  /** Makes the backup fail, even if it is being sealed. It does not wait. */
  void invalidate(String reason) {
    invalidated = reason;
    verdict.complete(reason);
  }

  /** Waits for the end of the backup, if it was {@linkplain #invalidate invalidated}. */
  void awaitIfInvalidated() {
    if (invalidated != null) {
      outcome.join();
    }
  }

  /** Runs the backup to its end, which unlocks its directory unless it is sealed. */
  void run(PersistenceJobs jobs, AppendOnlyFile.Bases bases) {
    Status last = failed("the backup could not be cleaned up");
    try {
      try {
        last = write(jobs, bases);
        LOG.info("The backup is sealed: {}", last.files().getLast());
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        String reason = verdict.getNow("");
        last = failed(reason.isEmpty() ? FileErrors.describe(e) : reason);
        LOG.warn("The backup failed: {}", last.error());
        files.delete();
      }
    } catch (IOException e) {
      LOG.warn("The files of the backup cannot be released: {}", FileErrors.describe(e));
    } finally {
      if (last.state() != State.SEALED) {
        unlock();
      }
      outcome.complete(last);
    }
  }

  /** Lets other servers use the directory. Until then they cannot delete a sealed backup. */
  void unlock() {
    Closeable lock = directoryLock.getAndSet(null);
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException e) {
      LOG.warn("The backup directory cannot be unlocked: {}", FileErrors.describe(e));
    }
  }

  private Status write(PersistenceJobs jobs, AppendOnlyFile.Bases bases) throws IOException {
    if (!jobs.await(PersistenceJobs.Kind.BACKUP, verdict)) {
      throw new IOException("the backup was cancelled");
    }
    try {
      progress = new Status(State.SNAPSHOTTING, "", started, 0, List.of());
      files.begin(bases, e -> verdict.complete(FileErrors.describe(e)));
    } finally {
      jobs.release();
    }
    progress = new Status(State.INCREMENTING, "", started, 0, files.paths().subList(0, 1));
    if (!verdict.join().isEmpty()) {
      throw new IOException(verdict.join());
    }
    files.seal();
    if (invalidated != null) { // it may have changes of the new data on top of the old data
      throw new IOException(invalidated);
    }
    return new Status(State.SEALED, "", started, clock.millis(), files.paths());
  }

  private Status failed(String error) {
    return new Status(State.FAILED, error, started, 0, List.of());
  }
}
