package io.miniredis.server.engine.spec;

/**
 * The texts of errors that clients rely on, because the code alone does not tell them what to do.
 * They must never change: docs/reference/stability.md promises that.
 */
public final class StableErrors {
  /** Ends every error after which the command may have taken effect. */
  public static final String OUTCOME_UNKNOWN = "the outcome is unknown";

  public static final String GROUP_FULL = "QUEUEFULL the group is full";

  public static final String BATCH_EXCEEDS_GROUP =
      "BATCHTOOLARGE the batch is larger than the queue's GROUPSIZE";

  public static final String AWAITS_REPLACEMENT =
      "TRYAGAIN a put replaces the job when its running delivery ends";

  /** The IDs follow, separated by blanks. */
  public static final String NOT_LEASED = "NOTLEASED there is no such lease: ";

  /** A colon, a blank and the first line of the job's error follow, if it has one. */
  public static final String JOB_DEAD = "JOBDEAD the job is dead";

  /** The error of a job whose lease has expired. */
  public static final String LEASE_EXPIRED = "lease expired";

  /** The error of a job whose lease has ended at its time limit. */
  public static final String TIME_LIMIT_EXCEEDED = "time limit exceeded";

  private StableErrors() {}
}
