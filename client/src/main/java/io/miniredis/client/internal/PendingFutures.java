package io.miniredis.client.internal;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The unfinished operations that the close of a client waits for. Thread-safe. */
public final class PendingFutures {
  private final Set<CompletableFuture<?>> futures = ConcurrentHashMap.newKeySet();

  @SuppressWarnings("UndefinedEquals") // a CompletableFuture equals only itself
  public void add(CompletableFuture<?> future) {
    futures.add(future);
    future.whenComplete((value, problem) -> futures.remove(future));
  }

  /** Completes when the futures that were added so far are done. */
  public CompletableFuture<Void> whenDone() {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }
}
