package io.miniredis.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sees each put of a client before it is sent, and may change or refuse it, for example to add a
 * tenant or a trace. It also sees the {@linkplain Put#isGather children of a gather}. For those it
 * may set the group, the priority and headers; any other option makes the parent dead. If it sets
 * the parent's own group, the children inherit that as usual, so it does not make them run one by
 * one.
 *
 * <pre>{@code
 * queues.interceptPuts(put -> put.withOptions(put.options().withHeader("tenant", tenant())).send());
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
