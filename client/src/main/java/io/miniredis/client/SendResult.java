package io.miniredis.client;

/**
 * What has become of a value that was {@linkplain Queue#send sent} to a job.
 *
 * <p><b>Experimental:</b> flows may change in a minor release.
 */
public enum SendResult {
  /** The job has this value, from this call or from an earlier one with the same bytes. */
  ACCEPTED,
  /**
   * An earlier value counts. If the job has finished, that may be the same one: the server no
   * longer has it to compare.
   */
  ALREADY_SENT,
  /** The wait has timed out. */
  TOO_LATE,
  /** The job or its queue is unknown, or the job has finished without awaiting the value. */
  NO_SUCH_JOB
}
