package io.miniredis.client;

import org.jspecify.annotations.Nullable;

/**
 * Processes the jobs of a {@link Worker} and returns a result for each.
 *
 * @param <T> the type of the payloads
 * @param <R> the type of the results
 */
@FunctionalInterface
public interface ResultHandler<T, R> {
  /**
   * Processes a job. The worker acknowledges it when this returns, and fails it when this throws.
   *
   * @return the result for {@link Queue#result}, or for the job's parent; may be null with any
   *     codec
   * @throws Exception as for {@link Handler#handle}
   */
  @Nullable R handle(Job<T> job) throws Exception;
}
