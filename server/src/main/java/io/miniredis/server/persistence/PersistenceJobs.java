package io.miniredis.server.persistence;

import io.miniredis.server.engine.clock.Scheduler;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs the jobs that write or load all data, one at a time, on a thread of their own or the
 * caller's.
 */
final class PersistenceJobs {
  /** The kind of a job. */
  enum Kind {
    NONE,
    SAVE,
    REWRITE,
    /** Writes the base of a backup. */
    BACKUP,
    /** Writes a snapshot for replicas. */
    SYNC,
    /** Hashes the data for a consistency check. */
    DIGEST,
    /** Reloads the dataset. */
    LOAD,
    /** Writes the manifest, or removes a snapshot. */
    UPKEEP,
    /** Ends the append-only file. */
    END
  }

  private static final class Work {
    final Kind kind;
    final boolean inBackground;
    final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    private volatile Runnable way = () -> {};
    private volatile boolean cancelled;

    Work(Kind kind, boolean inBackground) {
      this.inBackground = inBackground;
      this.kind = kind;
    }

    void cancelBy(Runnable how) {
      way = how;
      if (cancelled) {
        how.run();
      }
    }

    void cancel() {
      cancelled = true;
      way.run();
    }
  }

  private final Scheduler scheduler;
  private final Set<Kind> scheduled = ConcurrentHashMap.newKeySet();
  private final Work none = new Work(Kind.NONE, false);
  private final Work ended = new Work(Kind.NONE, false); // after the end: no job starts any more
  private final AtomicReference<Work> current = new AtomicReference<>(none);
  private volatile long begun;

  PersistenceJobs(Scheduler scheduler) {
    this.scheduler = scheduler;
    none.done.complete(null);
    ended.done.complete(null);
  }

  /** The kind of the running job. */
  Kind current() {
    return current.get().kind;
  }

  /** How long the running job has run, in nanoseconds. */
  long elapsedNanos() {
    return scheduler.ticker().nanos() - begun;
  }

  /** Starts a job on a thread of its own. Returns false if another job is running. */
  boolean start(Kind kind, Runnable work) {
    if (!reserve(kind, true)) {
      return false;
    }
    Runnable job =
        () -> {
          try {
            work.run();
          } finally {
            release();
          }
        };
    try {
      scheduler.background("mini-redis-save").execute(job);
    } catch (OutOfMemoryError e) { // no more threads
      release();
      throw e;
    }
    return true;
  }

  /**
   * Starts a job as {@link #start} does.
   *
   * @param schedules whether to schedule it if another job is running
   */
  JobStart begin(Kind kind, Runnable work, boolean schedules) {
    if (current() == kind) {
      return JobStart.ALREADY_RUNNING;
    }
    boolean wasUnforeseen = isUnforeseen();
    if (start(kind, work)) {
      return JobStart.STARTED;
    }
    if (schedules || wasUnforeseen || isUnforeseen()) {
      schedule(kind);
      return JobStart.SCHEDULED;
    }
    return JobStart.OTHER_JOB_RUNNING;
  }

  /** Whether the running job is one of which a user does not know. */
  private boolean isUnforeseen() {
    Kind kind = current();
    return kind == Kind.DIGEST || kind == Kind.UPKEEP;
  }

  /** Schedules a job for the next tick. */
  JobStart later(Kind kind) {
    if (current() == kind) {
      return JobStart.ALREADY_RUNNING;
    }
    schedule(kind);
    return JobStart.SCHEDULED;
  }

  /**
   * Reserves the right to run a job on the caller's thread, until {@link #release}. Returns false
   * if another job is running.
   */
  boolean reserve(Kind kind) {
    return reserve(kind, false);
  }

  private boolean reserve(Kind kind, boolean inBackground) {
    if (!current.compareAndSet(none, new Work(kind, inBackground))) {
      return false;
    }
    begun = scheduler.ticker().nanos();
    scheduled.remove(kind);
    return true;
  }

  /**
   * Waits for the running job, and then reserves as {@link #reserve} does. Returns false after
   * {@link #end}. The caller must not hold locks of shards.
   */
  boolean await(Kind kind) {
    while (!hasEnded() && !reserve(kind)) {
      current.get().done.join();
    }
    return !hasEnded();
  }

  /**
   * Waits and reserves as {@link #await(Kind)} does. {@code abort} ends the wait, or cancels the
   * job.
   */
  boolean await(Kind kind, CompletableFuture<?> abort) {
    while (!hasEnded() && !abort.isDone()) {
      if (reserve(kind)) {
        Work work = current.get();
        var unused =
            abort.thenRun(() -> {
              if (!work.done.isDone()) {
                work.cancel();
              }
            });
        return true;
      }
      CompletableFuture.anyOf(current.get().done, abort).join();
    }
    return false;
  }

  /** Cancels the running job, whatever its kind. */
  void cancelAny() {
    current.get().cancel();
  }

  /** Cancels the running job, and then reserves as {@link #await} does. */
  boolean takeOver(Kind kind) {
    cancelAny();
    return await(kind);
  }

  /** Ends the running job. */
  void release() {
    current.getAndSet(none).done.complete(null);
  }

  /** Ends the running job, and prevents further ones. */
  void end() {
    current.getAndSet(ended).done.complete(null);
  }

  /** Whether {@link #end} was called. */
  boolean hasEnded() {
    return current.get() == ended;
  }

  /** Sets the action that cancels the running job. */
  void cancelBy(Runnable way) {
    Work work = current.get();
    if (work.kind != Kind.NONE) { // else the server is loading at the start
      work.cancelBy(way);
    }
  }

  /** Schedules a job for when no other is running. */
  void schedule(Kind kind) {
    scheduled.add(kind);
  }

  /** Cancels a schedule. */
  void unschedule(Kind kind) {
    scheduled.remove(kind);
  }

  /** Cancels the running job if it is of this kind, and no caller waits for it. */
  void cancel(Kind kind) {
    Work work = current.get();
    if (work.kind == kind && work.inBackground) {
      work.cancel();
    }
  }

  /** Whether the running job was cancelled. */
  boolean isCancelled() {
    return current.get().cancelled;
  }

  /** The end of the running job, if that only cleans up: it was cancelled, or ends the file. */
  @Nullable CompletableFuture<?> cleanup() {
    Work work = current.get();
    return work.kind == Kind.END || (work.kind != Kind.NONE && work.cancelled) ? work.done : null;
  }

  /** Whether a job of this kind is scheduled. */
  boolean isScheduled(Kind kind) {
    return scheduled.contains(kind);
  }

  /** The next scheduled job; NONE if there is none, or a job is running. */
  Kind nextScheduled() {
    if (current() == Kind.NONE) {
      for (Kind kind : List.of(Kind.END, Kind.REWRITE, Kind.SAVE)) {
        if (scheduled.contains(kind)) {
          return kind;
        }
      }
    }
    return Kind.NONE;
  }
}
