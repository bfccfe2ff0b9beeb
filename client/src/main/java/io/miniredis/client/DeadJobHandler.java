package io.miniredis.client;

/**
 * A hook after the last failure of a job, for example to mark an order as failed. The job stays
 * dead, or in the dead-letter queue, so that it can still be {@linkplain QueueAdmin#retry retried}.
 *
 * <p>It is called at most once for each death, by the worker whose handler has failed, after the
 * server has confirmed the death. It is not called if that worker crashes in between, or if the job
 * dies because its last lease expires.
 *
 * @param <T> the type of the payloads
 * @see WorkerBuilder#onDead
 */
@FunctionalInterface
public interface DeadJobHandler<T> {
  /**
   * Called in the handler's thread, within the client's {@linkplain JobInterceptor interceptors}.
   *
   * @param failure the exception of the last attempt, or a {@link
   *     java.util.concurrent.TimeoutException} if that has exceeded a time limit
   * @throws Exception which is logged, and has no other effect
   */
  void handle(Job<T> job, Throwable failure) throws Exception;
}
