package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over some jobs of a queue, which stays valid while other commands change the queue and
 * jobs move to disk and back. It visits the jobs that qualified when it was created, and still do.
 */
public abstract sealed class JobWalk permits BackoffWalk, DeadJobWalk, LetterWalk {
  final QueueJobs jobs;

  JobWalk(QueueValue queue) {
    jobs = queue.jobs;
  }

  /**
   * Returns the next job, or null at the end. One on disk is a copy: {@link QueueValue#find} it to
   * change it. The caller must not keep a job beyond the running command.
   */
  public abstract @Nullable QueueJob next();

  /** Whether the walk cannot tell if the next job belongs before or after the last one. */
  public boolean isTied() {
    return false;
  }

  /**
   * Begins another round if one is needed, and returns whether it is. Call it after {@link #next}
   * has returned null, and the jobs so far have been changed.
   */
  public boolean repeat() {
    return false;
  }

  /** Whether this is still its queue. A new ORDER replaces all jobs, and so ends a walk. */
  public final boolean isOf(QueueValue queue) {
    return queue.jobs == jobs;
  }
}
