package io.miniredis.client.internal.worker;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Keeps apart the jobs that may have killed a JVM. The server delivers jobs whose lease was lost
 * one by one, but only within a queue. This class does it across the queues and clients of this
 * JVM, so that a poison job uses up no other job's last attempt.
 */
final class Quarantine {
  /**
   * The isolation level of a job that has lost one lease. It may run at the same time as other jobs
   * of this level.
   */
  static final int SUSPECT = 1;

  /**
   * The isolation level of a suspected poison job that must not run alongside any other suspect. It
   * has lost two leases in a row, or is on its last attempt.
   */
  static final int ALONE = 2;

  /** The admitted suspects, until they have ended. Static, because a crash takes the whole JVM. */
  private static final Set<LeasedJob> ADMITTED = Collections.newSetFromMap(new WeakHashMap<>());

  private Quarantine() {}

  /** Admits the suspects among fetched jobs, and returns those that must not run now. */
  static List<LeasedJob> admit(List<LeasedJob> fetched, RateLimitedLog warnings) {
    List<LeasedJob> refused = new ArrayList<>(0);
    for (LeasedJob job : fetched) {
      if (job.isSuspect() && admit(job)) {
        warnings.alwaysWarn(
            job + " runs again after a lost lease, in delivery " + job.raw.deliveries(), null);
      } else if (job.isSuspect()) {
        refused.add(job);
      }
    }
    return refused;
  }

  /** Refuses a job if another suspect has not ended, and either of them must run alone. */
  private static synchronized boolean admit(LeasedJob job) {
    ADMITTED.removeIf(LeasedJob::hasEnded);
    return ADMITTED.stream()
            .allMatch(other -> Math.max(job.raw.isolation(), other.raw.isolation()) < ALONE)
        && ADMITTED.add(job);
  }
}
