package io.miniredis.server.queue.value.jobs;

/**
 * How strictly a suspected poison job is separated from other suspects: see {@link SuspectJobs}.
 * Q.GET replies with the ordinal.
 */
public enum JobIsolation {
  NONE,

  /** The job has lost one lease. Its next delivery is spaced apart from those of other suspects. */
  SPACED,

  /**
   * The job is never leased together with another suspect: it has lost several leases in a row, or
   * has lost one and has only one delivery left.
   */
  ALONE
}
