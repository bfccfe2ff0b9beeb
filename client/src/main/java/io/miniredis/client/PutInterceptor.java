package io.miniredis.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sees each put of a client before it is sent, and may change or refuse it, for example to add a
 * tenant or a trace. It also sees the {@linkplain Put#isGather children of a gather}.
 *
 * <pre>{@code
 * queues.interceptPuts(put -> put.withOptions(put.options().header("tenant", tenant())).send());
 * }</pre>
 *
 * <p>The interceptors of a client form a chain, in the order in which they were added.
 *
 * @see MiniRedisQueues#interceptPuts
 */
@FunctionalInterface
public interface PutInterceptor {
  /**
   * Called in the thread that puts, at the time of its call. {@link Put#send} passes the put on to
   * the rest of the chain. An exception reaches the caller of the put.
   *
   * @return the outcome for the caller: that of {@link Put#send}
   */
  CompletableFuture<List<String>> intercept(Put put);
}
