package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobParent;
import io.miniredis.server.queue.value.steps.JobStep;

/** An optional attribute of a job. In files and in the change log it has a name and a text. */
public enum JobAttribute {
  /** The time in ticks at which the job is dropped, unless it was delivered before. */
  EXPIRY,

  /** The name of the job's group. */
  GROUP,

  /**
   * The name of the group, for a ready or delayed job that waits behind another job of that group.
   */
  WAITING_GROUP,

  /**
   * The queue in which a dead letter died, with its id and delivery count there: a {@link
   * JobOrigin}.
   */
  ORIGIN,
  /** The name of the consumer that holds the job. */
  CONSUMER,
  /** The percentage and message that the job's worker has last reported: a {@link JobProgress}. */
  PROGRESS,
  /** The last failed {@linkplain JobAttempt attempts}. */
  ATTEMPTS,
  /**
   * The job was delayed without having failed, and still blocks the later jobs of its ordered
   * group. A flag without a value.
   */
  THROTTLED,
  /** The packed {@link JobHeaders}. */
  HEADERS,

  /**
   * How strictly a suspected poison job is kept apart from other suspects: the name of a {@link
   * JobIsolation}.
   */
  ISOLATION,
  /**
   * The job's cost, and its own maximum of deliveries and time limit, which override those of the
   * queue: its {@link JobLimits}.
   */
  LIMITS,
  /**
   * A flag without a value that clears the job's delivery count, errors and backoff. For the
   * replacement of a leased job, it applies when the replacement takes over.
   */
  RESET,
  /**
   * A child job's reference to its parent ({@link JobParent}) and its position among its siblings,
   * serialized.
   */
  PARENT,
  /** A packed {@link JobStep}; a job has one for each of its steps, in their order. */
  STEP,
  /** The {@linkplain JobFlow#number number} of the flow that the job has begun. */
  FLOW,
  /** A value from Q.SEND that the job has not awaited yet, packed as a {@link JobStep}. */
  SENT,
  /**
   * The job's gather that is postponed until there is room for its children: a serialized {@link
   * DeferredGather}.
   */
  DEFERRED,
  /** The name of the step in which the last delivery has failed. */
  FAILED_STEP,

  /** The job is one of the {@link GuardedJobs}. A flag without a value. */
  GUARDED,
  /** The job counts for the GROUPACTIVE of its group. A flag without a value. */
  ACTIVE,
  /**
   * The virtual time since which the job's group has waited for its turn: see {@link GroupTurns}.
   */
  TURN
}
