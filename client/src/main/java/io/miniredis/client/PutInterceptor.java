package io.miniredis.client;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sees each put of a client before it is sent, and may change or defer it: to add a trace, or to
 * wait for the commit of a transaction.
 *
 * @see MiniRedisQueues#interceptPuts
 */
@FunctionalInterface
public interface PutInterceptor {
  /**
   * Called in the thread that puts. An exception reaches the caller of the put.
   *
   * @return the outcome for the caller: that of {@link Put#send}, or for a deferred put the IDs of
   *     {@link Put#withIds}
   */
  CompletableFuture<List<String>> intercept(Put put);
}
