package io.miniredis.client.internal.worker;

import io.miniredis.client.RetryPolicy;
import io.miniredis.client.WorkerBuilder;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.queue.DefaultAsyncQueue;
import io.miniredis.client.internal.queue.WorkerRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link WorkerBuilder}.
 *
 * @param batchSize the maximum number of jobs in a call of the handler
 * @param batchWaitNanos how long a job may wait for its batch to fill
 * @param prefetch how many jobs may wait in the worker, in addition to the running ones
 * @param prefetchesAutomatically whether {@link AutoPrefetch} decides instead; {@code prefetch} is
 *     then 0
 * @param leaseMillis {@link DefaultAsyncQueue#LEASE_OF_QUEUE} for that of each queue
 * @param timeLimit the maximum run time of a handler, null for that of the queue
 * @param onDead returns the hook for the last failure of a job; null for none
 */
record WorkerOptions(
    String name,
    int concurrency,
    int batchSize,
    long batchWaitNanos,
    int prefetch,
    boolean prefetchesAutomatically,
    long leaseMillis,
    @Nullable Duration timeLimit,
    RetryPolicy retry,
    @Nullable Function<Throwable, JobRunner.Body> onDead,
    Duration grace,
    WorkerRegistry.ThreadStarter threads,
    GuardedListener listener,
    RateLimitedLog warnings) {

  boolean hasListener() {
    return listener.listener() != null;
  }

  /** How long a fetched job may wait for a handler before it returns to the queue. */
  long maxWaitNanos() {
    return batchWaitNanos + TimeUnit.SECONDS.toNanos(1);
  }

  long timeLimitNanos() {
    return timeLimit == null ? WorkerState.NEVER : Request.nanos(timeLimit);
  }

  int maxLeased() {
    return (int) Math.min((long) concurrency * batchSize + prefetch, Integer.MAX_VALUE);
  }
}
