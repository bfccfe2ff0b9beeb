package io.miniredis.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sees each put of a client before it is sent, and may change, refuse or defer it: to add a tenant
 * or a trace, or to wait for the commit of a transaction. It also sees the {@linkplain Put#isGather
 * children of a gather}.
 *
 * <pre>{@code
 * queues.interceptPuts(put -> put.withOptions(put.options().header("tenant", tenant())).send());
 * }</pre>
 *
 * <p>The interceptors of a client form a chain, in the order in which they were added, except that
 * those that {@linkplain #defersPuts defer puts} come last.
 *
 * @see MiniRedisQueues#interceptPuts
 */
@FunctionalInterface
public interface PutInterceptor {
  /**
   * Called in the thread that puts, at the time of its call. {@link Put#send} passes the put on to
   * the rest of the chain. An exception reaches the caller of the put.
   *
   * @return the outcome for the caller: that of {@link Put#send}, or for a deferred put the IDs of
   *     {@link Put#withIds}
   */
  CompletableFuture<List<String>> intercept(Put put);

  /**
   * Whether this interceptor may send a put later, or in another thread. It then follows all
   * others, so that those still see the caller's context.
   */
  default boolean defersPuts() {
    return false;
  }
}
