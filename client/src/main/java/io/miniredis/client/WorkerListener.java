package io.miniredis.client;

/**
 * Notified of a {@link Worker}'s events, for metrics and logs. It is called from the worker's
 * threads, so it must be fast and thread-safe. Its exceptions are logged and have no other effect.
 *
 * @see MicrometerListener
 */
public interface WorkerListener {
  /** A fetch returned {@code jobs} jobs. */
  default void fetched(int jobs) {}

  /**
   * A {@link BatchHandler} with a batch size above 1 was called with {@code jobs} jobs. The other
   * events are reported once for each job, even if its batch runs again in halves.
   */
  default void batchStarted(String queue, int jobs) {}

  /** A handler was called. */
  default void started(String queue, String id) {}

  /** A handler returned after {@code nanos} nanoseconds. Its job may have been released before. */
  default void succeeded(String queue, String id, long nanos) {}

  /**
   * A handler threw an exception, or its job could not be decoded. The job may have been released
   * before.
   */
  default void failed(String queue, String id, long nanos, Throwable failure) {}

  /**
   * A handler ended with a {@link RetryLaterException} or a {@link JobSuspension}, or because the
   * server was too full for its put. It is called instead of {@link #failed}.
   */
  default void postponed(String queue, String id, long nanos) {}

  /** A job is dead after its failure in this worker. Only the server sees a lease end a job. */
  default void died(String queue, String id) {}

  /** A job was returned to the queue unfinished, for example because the worker stops. */
  default void released(String queue, String id) {}

  /**
   * The lease of a job expired, or its acknowledgement may not have arrived. The job may run twice.
   */
  default void leaseLost(String queue, String id) {}
}
