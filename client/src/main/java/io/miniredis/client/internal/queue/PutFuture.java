package io.miniredis.client.internal.queue;

import io.miniredis.client.QueueException;
import io.miniredis.client.QueueFullException;
import io.miniredis.client.internal.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The future that the caller of a put gets. It also lets the caller stop waiting for a full queue.
 */
final class PutFuture<R> extends CompletableFuture<R> {
  /** True for putIfAbsent, which needs the server's reply and so cannot be deferred. */
  boolean needsReply;

  /**
   * The job ID that the server has reported as already in use, or null. Interceptors may have
   * changed it from the ID that the caller gave.
   */
  volatile @Nullable String takenId;

  /** Whether the put is sent with BYJOB: see {@link DefaultPut#nameRunningJob}. */
  volatile boolean namesRunningJob;

  private volatile boolean aborted;
  private volatile Runnable endWait = () -> {};

  /**
   * Completes this future when {@code put} completes: with its job IDs converted by {@code result},
   * or with its failure.
   */
  void follow(CompletableFuture<List<String>> put, Function<List<String>, R> result) {
    put.thenApply(result)
        .whenComplete((answer, problem) -> {
          if (problem == null) {
            complete(answer);
          } else {
            completeExceptionally(Futures.cause(problem));
          }
        });
  }

  /** Returns the ID of the job that was put, or that was there already. */
  String id(List<String> ids) {
    String id = ids.isEmpty() ? takenId : ids.get(0);
    if (id == null) {
      throw new QueueException("nothing was put: an interceptor has returned no ID");
    }
    return id;
  }

  void onAbort(Runnable action) {
    endWait = action;
    if (aborted) {
      action.run();
    }
  }

  /**
   * Stops waiting for room in the queue. The future completes soon: with the reply if the put
   * succeeded after all, or else with a {@link QueueFullException}.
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
