package io.miniredis.client;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Decides about a job whose handler threw an exception. */
@FunctionalInterface
public interface RetryPolicy {
  /**
   * Returns the options for failing the job. The worker adds the exception as the error text unless
   * one is set.
   *
   * @param deliveries number of deliveries, including this one, since the job last waited or
   *     completed a step
   * @param failure the exception of the handler; for a {@link StepFailedException}, the original
   */
  FailOptions afterFailure(int deliveries, Throwable failure);

  /** Uses the backoff, the jitter and the maximum number of deliveries of the queue. */
  static RetryPolicy ofQueue() {
    return (deliveries, failure) -> FailOptions.defaults();
  }

  /** Retries after exactly this delay, without jitter, as often as the queue allows. */
  static RetryPolicy after(Duration delay) {
    return (deliveries, failure) -> FailOptions.defaults().withDelay(delay);
  }

  /**
   * Retries after exponentially growing delays. Each is shortened at random by up to a half, so
   * that jobs that failed together are not retried together.
   *
   * @param first delay before the second attempt
   * @param factor growth with each further attempt, at least 1
   * @param longest maximum delay
   */
  static RetryPolicy exponential(Duration first, double factor, Duration longest) {
    if (!(factor >= 1)) {
      throw new IllegalArgumentException("factor must be at least 1, was " + factor);
    }
    return (deliveries, failure) -> {
      double millis =
          Math.min(first.toMillis() * Math.pow(factor, deliveries - 1.0), longest.toMillis());
      double part = 1 - ThreadLocalRandom.current().nextDouble() / 2;
      return FailOptions.defaults().withDelay(Duration.ofMillis((long) (millis * part)));
    };
  }

  /** This policy with at most {@code deliveries} attempts, including the first. */
  default RetryPolicy atMost(int deliveries) {
    return (delivered, failure) ->
        delivered >= deliveries
            ? FailOptions.defaults().withoutRetry()
            : afterFailure(delivered, failure);
  }

  /** This policy without a retry after an exception of type {@code hopeless}. */
  default RetryPolicy deadOn(Class<? extends Throwable> hopeless) {
    return (deliveries, failure) ->
        hopeless.isInstance(failure)
            ? FailOptions.defaults().withoutRetry()
            : afterFailure(deliveries, failure);
  }
}
