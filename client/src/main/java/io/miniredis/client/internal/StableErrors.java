package io.miniredis.client.internal;

/**
 * The texts of the server's errors that this client relies on. The reference declares them stable;
 * any other wording may change.
 */
public final class StableErrors {
  public static final String OUTCOME_UNKNOWN = "the outcome is unknown";
  public static final String GROUP_FULL = "QUEUEFULL the group is full";
  public static final String BATCH_EXCEEDS_GROUP =
      "BATCHTOOLARGE the batch is larger than the queue's GROUPSIZE";
  public static final String AWAITS_REPLACEMENT =
      "TRYAGAIN a put replaces the job when its running delivery ends";
  public static final String JOB_DEAD = "JOBDEAD the job is dead";
  public static final String LEASE_EXPIRED = "lease expired";
  public static final String TIME_LIMIT_EXCEEDED = "time limit exceeded";

  private StableErrors() {}
}
