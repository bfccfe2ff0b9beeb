package io.miniredis.client;

import java.time.Duration;
import java.util.List;

/**
 * Notified of a {@link Worker}'s events, for metrics and logs. It is called from the worker's and
 * the client's network threads, so it must be thread-safe, and must not block: leases are not
 * renewed meanwhile, and a blocking call of the client fails there after five seconds. Its
 * exceptions are logged and have no other effect. Jobs come with their encoded payloads, which must
 * not be changed.
 *
 * @see MicrometerListener
 */
public interface WorkerListener {
  /** A fetch returned these jobs. */
  default void fetched(List<Job<byte[]>> jobs) {}

  /**
   * A {@link BatchHandler} with a batch size above 1 was called with these jobs. The other events
   * are reported once for each job, even if its batch runs again in halves.
   */
  default void batchStarted(List<Job<byte[]>> jobs) {}

  /** A handler was called. */
  default void started(Job<byte[]> job) {}

  /** A handler returned after the time {@code elapsed}. Its job may have been released before. */
  default void done(Job<byte[]> job, Duration elapsed) {}

  /**
   * A handler threw an exception, or its job could not be decoded. The job may have been released
   * before.
   */
  default void failed(Job<byte[]> job, Duration elapsed, Throwable failure) {}

  /**
   * A handler ended with a {@link RetryLaterException}, or because the server was too full for its
   * put. It is called instead of {@link #failed}.
   */
  default void postponed(Job<byte[]> job, Duration elapsed) {}

  /** A handler ended because its job waits in one of its {@link Steps}. */
  default void suspended(Job<byte[]> job, Duration elapsed) {}

  /** A job is dead after its failure in this worker. Only the server sees a lease end a job. */
  default void died(Job<byte[]> job) {}

  /** A job was returned to the queue unfinished, for example because the worker stops. */
  default void released(Job<byte[]> job) {}

  /**
   * The lease of a job expired, or its acknowledgement may not have arrived. The job may run twice.
   */
  default void leaseLost(Job<byte[]> job) {}
}
