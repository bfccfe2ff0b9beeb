package io.miniredis.client;

/**
 * Runs around the handlers of all workers of a client, in the handler's thread: for example, to
 * restore the tenant or the security context from the job's headers.
 *
 * <pre>{@code
 * queues.interceptJobs((job, chain) -> {
 *   TENANT.set(job.headers().get("tenant"));
 *   try {
 *     chain.proceed();
 *   } finally {
 *     TENANT.remove();
 *   }
 * });
 * }</pre>
 *
 * @see MiniRedisQueues#interceptJobs
 * @see BatchInterceptor
 */
@FunctionalInterface
public interface JobInterceptor {
  /**
   * Intercepts one delivery. Its outcome counts as that of the {@link Handler}: the job is done if
   * this method returns, even if it has not proceeded or has caught the handler's exception.
   *
   * @param job with its encoded payload, which must not be changed
   */
  void intercept(Job<byte[]> job, Chain chain) throws Exception;

  /** The interceptors that were added later, and the handler. */
  @FunctionalInterface
  interface Chain {
    /**
     * Runs them, and returns when the handler has.
     *
     * @throws Exception that of the handler, or a {@link QueueCodecException} for the payload
     */
    void proceed() throws Exception;
  }
}
