package io.miniredis.client.internal;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The outcome of a put for its caller, who can end the wait for room. */
final class PutFuture<R> extends CompletableFuture<R> {
  private volatile boolean aborted;
  private volatile Runnable endWait = () -> {};

  /** Completes with the outcome of {@code put}. */
  void follow(CompletableFuture<List<String>> put, Function<List<String>, R> result) {
    put.thenApply(result)
        .whenComplete(
            (answer, problem) -> {
              if (problem == null) {
                complete(answer);
              } else {
                completeExceptionally(Connector.cause(problem));
              }
            });
  }

  void onAbort(Runnable action) {
    endWait = action;
    if (aborted) {
      action.run();
    }
  }

  /**
   * Ends the wait. The future completes soon: with the reply if the put succeeded after all, else
   * with a {@link QueueFullException}.
   */
  void abortWait() {
    aborted = true;
    endWait.run();
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean cancelled = super.cancel(mayInterruptIfRunning);
    if (cancelled) {
      abortWait();
    }
    return cancelled;
  }
}
