package io.miniredis.client;

/** The state of a job. */
public enum JobState {
  /** Waits for a consumer. */
  READY,
  /** Becomes ready after a delay. */
  DELAYED,
  /** Delivered to a consumer and not acknowledged yet. */
  LEASED,
  /** Waits in {@link Steps#gather}, {@link Steps#await} or {@link Steps#sleep}, without a lease. */
  SUSPENDED,
  /** Failed permanently: it has no attempts left, or its failure ruled out a retry. */
  DEAD,
  /** Dropped, because its queue was shut down immediately. */
  DROPPED,
  /** Finished: acknowledged by its consumer. */
  DONE,
  /** Finished: removed by {@link Queue#cancel}. */
  CANCELLED,
  /** Finished: it was not delivered within its time to live. */
  STALE,
  /** Finished: dead, and moved to the dead-letter queue. */
  MOVED,
  /** Finished: dead, and deleted for its age or for the number of dead jobs. */
  DISCARDED,
  /** Sent by a newer server, and not known to this client. */
  UNKNOWN
}
