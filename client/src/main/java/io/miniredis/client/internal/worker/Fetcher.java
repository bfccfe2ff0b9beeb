package io.miniredis.client.internal.worker;

import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.QueueException;
import io.miniredis.client.QueueShutDownException;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.BlockingCommand;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.queue.ClientState;
import io.miniredis.client.internal.queue.PendingGets;
import io.miniredis.client.internal.worker.WorkerActions.Fetch;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the Q.GET commands of a {@link Worker}, one at a time, and remembers why they fail. */
final class Fetcher {
  private static final Logger LOG = LoggerFactory.getLogger(Fetcher.class);

  private final RequestRouter router;
  private final List<String> names;
  private final WorkerEvents events;
  private final Consumer<List<RawJob>> arrived;
  private final PendingGets pendingGets;
  private final AtomicLong lastCancelled = new AtomicLong();
  private volatile long lastSent;
  private volatile @Nullable QueueException lastError; // of the last Q.GET

  Fetcher(
      ClientState client,
      List<String> names,
      WorkerOptions options,
      WorkerEvents events,
      Consumer<List<RawJob>> arrived) {
    this.router = client.connections().router();
    this.names = names;
    this.events = events;
    this.arrived = arrived;
    this.pendingGets = client.newGet(names, options.leaseMillis(), options.name());
  }

  void fetch(Fetch fetch) {
    lastSent = fetch.number();
    CompletableFuture<List<RawJob>> reply =
        isCancelled(fetch)
            ? CompletableFuture.completedFuture(List.of())
            : pendingGets.take(fetch.count(), fetch.prefetch());
    if (isCancelled(fetch)) {
      pendingGets.unblock();
    }
    reply
        .handle((jobs, problem) -> {
          if (problem != null && fetch.count() > 0 && !isCancelled(fetch)) {
            onFailure(Futures.cause(problem));
          } else { // the next regular fetch reports a lasting problem
            lastError = null;
            arrived.accept(problem == null ? jobs : List.of());
          }
          return null;
        })
        .exceptionally(error -> {
          LOG.error("fetching from {} has failed unexpectedly", names, Futures.cause(error));
          return null;
        });
  }

  /** Ends a fetch soon, even if another thread has not sent it yet. */
  void cancel(Fetch fetch) {
    lastCancelled.accumulateAndGet(fetch.number(), Math::max);
    pendingGets.unblock();
  }

  private boolean isCancelled(Fetch fetch) {
    return lastCancelled.get() >= fetch.number();
  }

  private void onFailure(Throwable problem) {
    if (problem instanceof NoSuchQueueException) {
      LOG.warn("a queue of {} was deleted or replaced; the worker goes on", names);
    } else if (!(problem instanceof QueueShutDownException)) {
      if (lastError == null) {
        LOG.warn("cannot fetch jobs from {}, retrying: {}", names, problem.toString());
      }
      lastError = Replies.asQueueException(problem);
    }
    events.send(state -> state.onFetchFailed(problem));
  }

  /**
   * Returns a counter for detecting a stalled fetcher. It keeps changing as long as fetches are
   * sent, or one is blocked at the server.
   */
  long progress() {
    BlockingCommand<?> get = pendingGets.command();
    return lastSent + (get == null ? 0 : get.ticksWaited());
  }

  /** Forgets an error that has passed, and returns why no job can be fetched, or null. */
  @Nullable QueueException refreshFailure() {
    BlockingCommand<?> get = pendingGets.command();
    if (get != null && get.isAccepted()) {
      lastError = null;
    }
    QueueException failure = get == null ? null : get.failure();
    failure = failure == null ? lastError : failure;
    return failure == null ? router.failure(Utf8.bytes(names.get(0))) : failure;
  }
}
