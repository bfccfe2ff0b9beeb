package io.miniredis.client;

/**
 * Processes several jobs of a {@link Worker} in one call, as for a bulk insert.
 *
 * @param <T> the type of the payloads
 * @see Worker#batchBuilder
 */
@FunctionalInterface
public interface BatchHandler<T> {
  /**
   * Processes a batch. When this returns, the worker acknowledges all jobs that were not
   * {@linkplain Batch#fail failed}.
   *
   * @throws Exception if the batch failed as a whole. The worker then calls the handler with each
   *     half of it, and so on, so that only a job that fails alone uses an attempt. The handler may
   *     therefore see a job several times in one delivery
   * @throws RetryLaterException to postpone all jobs without using an attempt
   */
  void handle(Batch<T> batch) throws Exception;
}
