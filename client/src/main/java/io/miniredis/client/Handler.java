package io.miniredis.client;

/**
 * Processes the jobs of a {@link Worker}.
 *
 * @param <T> the type of the payloads
 */
@FunctionalInterface
public interface Handler<T> {
  /**
   * Processes a job. The worker acknowledges it when this returns, and fails it when this throws.
   *
   * @throws Exception if the attempt failed; {@link RetryPolicy} decides about the next one
   * @throws DoNotRetryException if the job cannot succeed
   * @throws RetryLaterException to postpone the job without using an attempt
   * @throws InterruptedException if the worker is stopped and the grace period is over: the job is
   *     released, and the attempt does not count
   */
  void handle(Job<T> job) throws Exception;
}
