package io.miniredis.client.internal.queue;

import io.miniredis.client.QueueFullException;
import io.miniredis.client.internal.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A put that may wait for room in its queue or job group. It completes with the job IDs. */
final class WaitingPut extends CompletableFuture<List<String>> {
  final DefaultPut put;
  private final Consumer<WaitingPut> onAbort;
  private volatile boolean aborted;

  WaitingPut(DefaultPut put, Consumer<WaitingPut> onAbort) {
    this.put = put;
    this.onAbort = onAbort;
  }

  boolean isAborted() {
    return aborted;
  }

  void finish(@Nullable List<String> answer, @Nullable Throwable problem) {
    if (problem != null) {
      completeExceptionally(Futures.cause(problem));
    } else {
      complete(answer);
    }
  }

  /**
   * Stops waiting for room. The future completes soon: with the reply if the put succeeded after
   * all, or else with a {@link QueueFullException}.
   */
  void abortWait() {
    aborted = true;
    onAbort.accept(this);
  }
}
