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
import io.miniredis.client.internal.connection.DelayedExecutor;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.queue.ClientState;
import io.miniredis.client.internal.queue.PendingGets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the jobs of a {@link Worker}, with one blocking Q.GET at a time, which it retries with
 * backoff until the worker stops.
 *
 * <p>The worker calls {@link #reserve}, then {@link #fetch}, and {@link #free} when it has received
 * the jobs.
 */
final class Fetcher {
  private static final Logger LOG = LoggerFactory.getLogger(Fetcher.class);

  /**
   * What one Q.GET asks for.
   *
   * @param count the jobs that the worker takes in any case; with 0, the command does not block
   * @param prefetch further jobs, if the server finds that they may wait for a slot
   * @param sentAt by {@link System#nanoTime}
   */
  record Fetch(int count, int prefetch, long sentAt) {}

  private final DelayedExecutor delayedExecutor;

  private final RequestRouter router;
  private final List<String> names;
  private final BiConsumer<Fetch, List<RawJob>> arrived;
  private final BooleanSupplier idle;
  private final Runnable drained;
  private final PendingGets pendingGets;
  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicLong fetches = new AtomicLong();
  private volatile boolean reserved;
  private volatile boolean outdated; // the reserved fetch should end, so that a new one is sent
  private boolean stopped;
  private int unfinished; // fetches whose outcome the worker has not handled yet
  private final CompletableFuture<Void> finished = new CompletableFuture<>();
  private int failures;
  private volatile @Nullable QueueException lastError; // of the last Q.GET

  /**
   * Creates a fetcher for the named queues.
   *
   * @param arrived called with the fetched jobs
   * @param idle whether the worker holds no job that could return to the queue
   * @param drained called when the queue is shut down and will have no more jobs
   */
  Fetcher(
      ClientState client,
      List<String> names,
      WorkerOptions options,
      BiConsumer<Fetch, List<RawJob>> arrived,
      BooleanSupplier idle,
      Runnable drained) {
    this.delayedExecutor = client.connections().timer();

    this.router = client.connections().router();
    this.names = names;
    this.arrived = arrived;
    this.idle = idle;
    this.drained = drained;
    this.pendingGets = client.newGet(names, options.leaseMillis(), options.name());
  }

  boolean isReserved() {
    return reserved;
  }

  /**
   * Reserves the right to fetch, which must be free; false after {@link #stop}. The worker calls
   * {@link #isReserved}, this and {@link #free} under its own lock, so that two threads never fetch
   * for the same free capacity.
   */
  boolean reserve() {
    lock.lock();
    try {
      reserved = !stopped;
      outdated = false;
      return reserved;
    } finally {
      lock.unlock();
    }
  }

  /** Sends a fetch after {@link #reserve}; does nothing for null. */
  void fetch(@Nullable Fetch fetch) {
    if (fetch == null) {
      return;
    }
    lock.lock();
    try {
      if (stopped) {
        return;
      }
      unfinished++;
    } finally {
      lock.unlock();
    }
    fetches.incrementAndGet();
    boolean wasIdle = idle.getAsBoolean(); // before the Q.GET: a later release is fetched
    CompletableFuture<List<RawJob>> jobs =
        outdated
            ? CompletableFuture.completedFuture(List.of())
            : pendingGets.take(fetch.count(), fetch.prefetch());
    if (outdated) {
      pendingGets.unblock();
    }

    jobs.handle(
            (fetched, problem) -> {
              if (problem == null) {
                arrived.accept(fetch, fetched);
              } else if (fetch.count() == 0) { // the next regular fetch reports a lasting problem
                arrived.accept(fetch, List.of());
              } else {
                onFailure(fetch, wasIdle, Futures.cause(problem));
              }
              return null;
            })
        .whenComplete(
            (nothing, error) -> {
              if (error != null) {
                LOG.error("fetching from {} has failed unexpectedly", names, Futures.cause(error));
              }
              changeAndCheckFinished(() -> unfinished--);
            });
  }

  /**
   * Ends the reserved fetch soon, if necessary without jobs. The worker then reserves another one.
   */
  void restart() {
    outdated = true;
    pendingGets.unblock();
  }

  /**
   * Returns a counter for detecting a stalled fetcher. It keeps changing as long as fetches are
   * sent, or one is blocked at the server.
   */
  long progress() {
    BlockingCommand<?> get = pendingGets.command();
    return fetches.get() + (get == null ? 0 : get.ticksWaited());
  }

  /** Allows the next fetch, once the worker has registered the jobs of this one. */
  void free() {
    lock.lock();
    try {
      reserved = false;

      failures = 0;
      lastError = null;
    } finally {
      lock.unlock();
    }
  }

  private void onFailure(Fetch fetch, boolean wasIdle, Throwable problem) {
    long pause;
    lock.lock();
    try {
      if (stopped) {
        return;
      }
      pause = DelayedExecutor.backoff(failures + 4);
      failures++;
      if (problem instanceof NoSuchQueueException) {
        LOG.warn("a queue of {} was deleted or replaced; the worker goes on", names);
        failures = 0;
      } else if (!(problem instanceof QueueShutDownException)) {
        if (lastError == null) {
          LOG.warn("cannot fetch jobs from {}, retrying: {}", names, problem.toString());
        }
        lastError = Replies.asQueueException(problem);
      }
    } finally {
      lock.unlock();
    }
    if (problem instanceof QueueShutDownException && wasIdle) {
      free();
      drained.run();
      return;
    }
    delayedExecutor.after(pause, () -> fetch(fetch));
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

  /**
   * Ends fetching. The future completes when no Q.GET waits at the server, and the jobs that were
   * on their way are back in their queues or have reached the worker.
   */
  CompletableFuture<Void> stop() {
    changeAndCheckFinished(() -> stopped = true);
    return CompletableFuture.allOf(pendingGets.close(), finished);
  }

  private void changeAndCheckFinished(Runnable change) {
    boolean isFinished;
    lock.lock();
    try {
      change.run();
      isFinished = stopped && unfinished == 0;
    } finally {
      lock.unlock();
    }
    if (isFinished) {
      finished.complete(null);
    }
  }
}
