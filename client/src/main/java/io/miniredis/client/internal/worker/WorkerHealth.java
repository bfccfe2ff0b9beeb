package io.miniredis.client.internal.worker;

import io.miniredis.client.QueueException;
import io.miniredis.client.internal.queue.WorkerRegistry;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a worker can take no job, and logs when that begins and ends.
 *
 * <p>A thread that has died or hangs reports nothing, so the {@linkplain WorkerRegistry watchdog}
 * looks for progress instead. Each second it asks what the worker is waiting for. Ten equal answers
 * in a row are a stall. It counts checks rather than time, so that a pause of the JVM is no stall.
 */
final class WorkerHealth {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerHealth.class);

  static final int CHECKS_UNTIL_REPORT = 10;

  private static final String BROKEN_CLIENT =
      ", because a thread of the client has died or is blocked: look for an OutOfMemoryError or a"
          + " callback that blocks, and restart the process";

  static final String NO_FETCH = "fetching has stopped" + BROKEN_CLIENT;
  static final String NO_ACKNOWLEDGEMENT = "jobs are no longer acknowledged" + BROKEN_CLIENT;
  static final String NO_THREAD =
      "no handler thread can be started: check the limits on threads and memory, and look for"
          + " virtual threads that never yield";
  static final String NO_SLOT =
      "all slots are held by handlers that have not returned, although their jobs have timed out"
          + " or ended, or by onDead hooks, which have no time limit: give their socket calls a"
          + " timeout, and restart the process if this lasts";

  /**
   * What the worker is waiting for, such as a fetch or a handler thread. If it stays equal for
   * {@link #CHECKS_UNTIL_REPORT} checks, the worker has stalled.
   *
   * @param problem the error message for that stall
   * @param progress a counter that changes when the awaited activity advances
   */
  record Wait(String problem, long progress) {}

  private final String worker;
  private final Supplier<@Nullable QueueException> serverFailure;
  private final Supplier<@Nullable Wait> currentWait;
  private volatile @Nullable QueueException stall;
  private @Nullable Wait lastWait;
  private int checksWithoutProgress;
  private int failedChecks;
  private boolean hasLogged;

  /**
   * Creates the health check of the named worker.
   *
   * @param serverFailure returns why the server delivers no jobs, or null; must not block
   * @param currentWait returns what the worker waits for, or null if it is busy with jobs or
   *     stopping; must not block
   */
  WorkerHealth(
      String worker,
      Supplier<@Nullable QueueException> serverFailure,
      Supplier<@Nullable Wait> currentWait) {
    this.worker = worker;
    this.serverFailure = serverFailure;
    this.currentWait = currentWait;
  }

  /** Returns why the worker can take no job, or null if it can. Never blocks. */
  @Nullable QueueException failure() {
    QueueException failure = serverFailure.get();
    return failure == null ? stall : failure;
  }

  /** Runs one check of the watchdog. */
  synchronized void check() {
    // Waiting for a server that is away is no stall, and must not look like one when it returns.
    Wait wait = serverFailure.get() == null ? currentWait.get() : null;
    checksWithoutProgress = wait != null && wait.equals(lastWait) ? checksWithoutProgress + 1 : 0;
    lastWait = wait;
    stall =
        wait != null && checksWithoutProgress >= CHECKS_UNTIL_REPORT
            ? new QueueException(wait.problem)
            : null;

    QueueException failure = failure();
    failedChecks = failure == null ? 0 : failedChecks + 1;
    if (failure == null && hasLogged) {
      LOG.info("{} takes jobs again", worker);
      hasLogged = false;
    } else if (failure != null
        && !hasLogged
        && (stall != null || failedChecks >= CHECKS_UNTIL_REPORT)) {
      LOG.warn("{} cannot take jobs: {}", worker, failure.getMessage());
      hasLogged = true;
    }
  }
}
