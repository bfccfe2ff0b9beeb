package io.miniredis.client.internal.worker;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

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

  /**
   * The running suspects, each with a test of whether its client is closed. Static, because a crash
   * takes the whole JVM.
   */
  private static final Map<LeasedJob, BooleanSupplier> RUNNING = new HashMap<>();

  private Quarantine() {}

  /**
   * Registers a suspected poison job as running, and returns true. Returns false instead if another
   * suspect is running and either of them must run alone.
   *
   * @param abandoned tells whether the job's client has been closed, so that the job no longer
   *     counts as running
   */
  static synchronized boolean admit(LeasedJob job, BooleanSupplier abandoned) {
    RUNNING.entrySet().removeIf(other -> other.getKey().lost || other.getValue().getAsBoolean());
    for (LeasedJob other : RUNNING.keySet()) {
      if (!other.hasEnded() && Math.max(job.raw.isolation(), other.raw.isolation()) >= ALONE) {
        return false;
      }
    }
    RUNNING.put(job, abandoned);
    return true;
  }

  static synchronized void leave(LeasedJob job) {
    RUNNING.remove(job);
  }
}
