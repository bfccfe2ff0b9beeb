package io.miniredis.client;

import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * Configures and starts a {@link Worker}. Each setter returns this builder.
 *
 * @param <T> the type of the payloads
 */
public interface WorkerBuilder<T> {

  /**
   * Sets the name for {@link QueueAdmin#consumers}; by default the host, the process ID and a
   * number.
   *
   * @param name from 1 to 512 bytes
   */
  WorkerBuilder<T> name(String name);

  /**
   * Sets the maximum number of concurrent handlers; default 10. One that waits for a full server to
   * store its step does not count, and continues when a slot is free.
   */
  WorkerBuilder<T> concurrency(int concurrency);

  /**
   * Sets how many fetched jobs may wait for a free slot; 0 for none. A job that has not begun after
   * a second returns to the queue.
   *
   * <p>By default, a worker prefetches three times as many jobs as its handlers finish during a
   * fetch: at least one for each slot, and at most 250 and 2 MiB. It returns them if they wait for
   * about 100 ms. It then prefetches nothing for handlers of more than about 30 ms, for batches, or
   * under {@code MAXLEASED} or a rate limit. Nor does it prefetch a job without a lease, on one of
   * its last two attempts, or whose TTL ends within its lease. A number that you set has none of
   * these exceptions.
   *
   * <p>A prefetched job loses an attempt if the worker crashes, and may start after another client
   * has paused its queue. For ten seconds after a job was suspended, or refused by a full server,
   * nothing is prefetched, so that started jobs go first.
   */
  WorkerBuilder<T> prefetch(int jobs);

  /**
   * Sets the lease: how long the server waits for a heartbeat before it delivers a job again. By
   * default that of {@link Queue#withLease}, else the {@linkplain QueueOptions#lease() option} of
   * each job's queue; if that is zero, a job runs at most once. Handlers may take longer, because
   * leases are extended while they run.
   *
   * @param lease at least 10 ms, in whole milliseconds
   */
  WorkerBuilder<T> lease(Duration lease);

  /**
   * Sets the maximum run time of a handler; by default that of the queue, which is an hour unless
   * set otherwise and always applies. After it the handler's thread is interrupted, and the job
   * fails with a {@link java.util.concurrent.TimeoutException} that has the handler's stack trace.
   * A handler that ignores the interrupt, as a socket read does, keeps its slot among the
   * concurrent ones, and may overlap with the retry of its job.
   */
  WorkerBuilder<T> timeLimit(Duration limit);

  /** Sets the policy for failed jobs; default {@link RetryPolicy#ofQueue}. */
  WorkerBuilder<T> retry(RetryPolicy policy);

  /**
   * Sets a hook after the last failure of a job, for example to mark an order as failed. The job
   * stays dead, or in the dead-letter queue, so that it can still be {@linkplain QueueAdmin#retry
   * retried}.
   *
   * <p>The hook runs at most once for each death, after the server has confirmed it, in the slot of
   * a handler and within the client's {@linkplain JobInterceptor interceptors}. It does not run if
   * this worker crashes in between, if the job dies because its last lease expires, or if the
   * payload cannot be decoded; {@link WorkerListener#died} also gets such a payload. Its exceptions
   * are only logged. It has no time limit, and a worker whose slots are all held by hooks for ten
   * seconds {@linkplain Worker#fetchFailure is unhealthy}.
   *
   * @param hook gets the exception of the last attempt, or a {@link TimeoutException} if that has
   *     exceeded a time limit
   */
  WorkerBuilder<T> onDead(BiConsumer<Job<T>, Throwable> hook);

  /**
   * Sets how long {@link Worker#close} and {@link MiniRedisQueues#close} wait for running handlers;
   * default 25 seconds.
   */
  WorkerBuilder<T> grace(Duration grace);

  /**
   * Sets whether handlers run on virtual threads; by default they run on a pool of platform
   * threads. Virtual threads suit a concurrency of thousands. But they are not preempted: handlers
   * that calculate hold up all other virtual threads of the JVM.
   */
  WorkerBuilder<T> virtualThreads(boolean virtual);

  /**
   * Sets a factory for the handlers' threads, each of which ends when it finds no further job. The
   * factory may block or throw: running jobs keep their leases, and the others go back.
   */
  WorkerBuilder<T> threads(ThreadFactory factory);

  /** Sets the listener for metrics and logs. */
  WorkerBuilder<T> listener(WorkerListener listener);

  /**
   * Starts the worker. It keeps the JVM alive until it has ended.
   *
   * @throws QueueConnectionException if the client is closed
   */
  Worker start();
}
