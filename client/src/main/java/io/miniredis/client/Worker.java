package io.miniredis.client;

import io.miniredis.client.internal.worker.DefaultWorkerBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a handler for the jobs of one or more queues, several at a time.
 *
 * <pre>{@code
 * Worker worker = Worker.builder(emails, job -> send(job.payload())).concurrency(20).start();
 * ...
 * worker.close(); // finishes the running jobs
 * }</pre>
 *
 * <p>The lease, the time limit and the retries are those of each job's queue, unless the builder
 * sets others.
 *
 * <p>The leases of running jobs are extended until the handler has returned. Its thread is
 * interrupted if the job is cancelled, if its lease is lost, or if it exceeds a time limit. {@link
 * RetryPolicy} decides about failed jobs. A worker survives lost connections and restarts of the
 * server. If the server refuses a step or a result for now, the worker keeps the lease and repeats
 * the command, not the work. It ends by itself when its queue is shut down and empty, by {@link
 * #stop}, and when its client is {@linkplain MiniRedisQueues#close closed}.
 */
public interface Worker extends AutoCloseable {

  /** Returns a builder for a worker of one queue. */
  static <T> WorkerBuilder<T> builder(Queue<T> queue, Handler<T> handler) {
    return builder(List.of(queue), handler);
  }

  /**
   * Returns a builder for a worker of several queues. It takes each job from the first queue that
   * has one.
   *
   * @throws IllegalArgumentException if {@code queues} is empty, or they differ in their client or
   *     in {@link Queue#withLease}
   */
  static <T> WorkerBuilder<T> builder(List<Queue<T>> queues, Handler<T> handler) {
    return DefaultWorkerBuilder.builder(queues, handler);
  }

  /**
   * Returns a builder for a worker whose handler returns results, for {@link Queue#result} or for a
   * parent that {@linkplain Steps#gather gathers} them.
   *
   * @param results the codec of the results; one that it cannot encode makes the job dead
   */
  static <T, R> WorkerBuilder<T> builder(
      Queue<T> queue, Codec<R> results, ResultHandler<T, R> handler) {
    return DefaultWorkerBuilder.builder(queue, results, handler);
  }

  /**
   * Returns a builder for a worker whose handler gets several jobs in one call. A batch starts when
   * it is full, or when its first job has waited for {@code maxWait}. {@link
   * WorkerBuilder#concurrency} is the number of batches that run at a time.
   *
   * <p>Only first deliveries share a batch. A job that has failed or lost its lease runs alone,
   * since it may be poison. A job whose payload cannot be decoded fails without reaching the
   * handler. The handler is interrupted only when all of its jobs are cancelled, lost or out of
   * time.
   *
   * <p>The worker's time limit applies to each call. That of the queue or the job also includes the
   * wait for the batch, and repeated calls. Leases are renewed while a batch fills and runs. Job
   * groups and the queue's limits count jobs; if they keep a batch from filling, it starts after
   * {@code maxWait}. Jobs that were fetched before a pause still run, unless this client has paused
   * the queue. Without a lease, a batch that throws is not repeated.
   *
   * <p>{@link WorkerBuilder#onDead} is called for each dead job, after its batch. In the metrics,
   * each job counts once, with the duration of its batch.
   *
   * @param maxSize the maximum number of jobs in a call, from 1 to 10,000
   * @param maxWait from zero to 30 minutes; it counts toward the time limit of the queue
   * @throws IllegalStateException if the client has a {@link JobInterceptor} that is no {@link
   *     BatchInterceptor}
   */
  static <T> WorkerBuilder<T> batchBuilder(
      Queue<T> queue, int maxSize, Duration maxWait, BatchHandler<T> handler) {
    return DefaultWorkerBuilder.batchBuilder(queue, maxSize, maxWait, handler);
  }

  /**
   * Returns why the worker cannot take jobs at present, for a health check. This method sends
   * nothing and never blocks. The worker keeps trying, and logs a failure that lasts.
   *
   * <ul>
   *   <li>Within about five seconds: the server is unreachable, silent or without a leader, or it
   *       refuses to deliver jobs, or to store the finished work of about a thousand.
   *   <li>After about ten seconds: all slots are held by handlers whose jobs have timed out or
   *       ended, no handler thread starts, or a thread of the client has died or is blocked.
   * </ul>
   *
   * <p>A worker is healthy while its queue is empty, paused or at a limit, and while it is busy
   * with jobs inside their time limit. Since an outage of the server counts, this is no liveness
   * probe.
   *
   * @return empty if the worker can fetch, or has {@linkplain #terminated ended}
   */
  Optional<QueueException> fetchFailure();

  /**
   * Completes when the worker has ended: after {@link #stop} or the close of its client, or because
   * its queue is shut down and empty.
   */
  CompletableFuture<Void> terminated();

  /**
   * Waits until the worker has ended.
   *
   * @throws InterruptedException if interrupted before that; the worker continues
   */
  void join() throws InterruptedException;

  /**
   * Stops the worker. Fetched jobs that have not started are released, unless they have no lease
   * and must still run. Running handlers may finish. Handlers that exceed {@code grace} are
   * interrupted and their jobs released; the attempt does not count. If such a handler still
   * finishes, its job runs twice. A job whose step or result a full server still refuses is dead
   * instead.
   *
   * <p>If the server does not answer, the worker ends one second after the grace period. If it is
   * stopped several times, the grace period that ends first applies.
   *
   * <p>Called from the thread of a handler, a step or a callback, of any worker or client, this
   * method does not wait. The worker stops in the background with the same grace period. A handler
   * that stops its own worker has at least five seconds to finish its job. In any other thread that
   * a handler waits for, use {@link #stopAsync}.
   *
   * @param grace time limit for running handlers
   * @return whether all handlers finished in time; false if the call did not wait for them
   * @throws InterruptedException if interrupted during the wait; the handlers are then interrupted,
   *     too
   */
  boolean stop(Duration grace) throws InterruptedException;

  /**
   * Like {@link #stop} with the builder's grace period, without blocking: for many workers that are
   * to stop at the same time.
   */
  CompletableFuture<Boolean> stopAsync();

  /**
   * Like {@link #stop}, with the builder's grace period; with none if the thread is interrupted.
   */
  @Override
  void close();
}
