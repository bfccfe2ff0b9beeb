package io.miniredis.client.internal.queue;

import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.PendingFutures;
import io.miniredis.client.internal.Threads;
import io.miniredis.client.internal.connection.DelayedExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running workers of a client, and the threads that they share: a pool for handlers, and a
 * watchdog.
 *
 * <p>The watchdog checks the health of each worker. It has a thread of its own, so that it can
 * report a dead or blocked event loop. As the client's only non-daemon thread, it also keeps the
 * JVM alive.
 */
public final class WorkerRegistry {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerRegistry.class);

  private static final long CHECK_MILLIS = 1000;
  private static final String THREAD_PREFIX = "mini-redis-worker-";
  private static final long DEATH_WATCH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ExecutorService platformThreads =
      Executors.newCachedThreadPool(Threads.platform(THREAD_PREFIX));
  private final RoundRobin deathWatches;
  private final Set<Running> running = ConcurrentHashMap.newKeySet();
  private final PendingFutures unanswered = new PendingFutures();
  private boolean hasWatchdog;
  private boolean closing;

  WorkerRegistry(DelayedExecutor timer) {
    deathWatches = new RoundRobin(timer, DEATH_WATCH_NANOS);
  }

  /** What a client needs from a worker. It keeps this layer independent of the worker's. */
  public interface Running extends Worker {
    boolean serves(String queue);

    /**
     * Starts no further job of a queue or job group that is about to be paused.
     *
     * @param group null for the whole queue
     * @param duration null for a pause without an end
     */
    void beforePause(String queue, @Nullable String group, @Nullable Duration duration);

    /** Replaces the fetch that may have overtaken a Q.PAUSE, once that is answered. */
    void afterPause(String queue, @Nullable String group);

    void afterResume(String queue, @Nullable String group);

    void checkHealth();

    /** Stops the worker with one grace period for all handlers, even for one that calls this. */
    void stopWithin(Duration grace);

    /** Waits until a stopping worker has ended. An interrupt first ends its grace period. */
    void awaitEnd() throws InterruptedException;
  }

  /** Starts the threads of handlers. It never blocks, since network threads call it. */
  public interface ThreadStarter {
    /** The future completes when the task has a thread, and fails if it cannot get one. */
    CompletableFuture<Void> start(Runnable task);
  }

  public ThreadStarter threads(boolean virtual) {
    if (virtual) {
      ThreadFactory factory = Thread.ofVirtual().name(THREAD_PREFIX, 0).factory();
      return task -> startOn(each -> factory.newThread(each).start(), task);
    }
    return task -> startOn(platformThreads, task);
  }

  /** The application's factory may wait for a handler to end, so a pooled thread calls it. */
  public ThreadStarter threads(ThreadFactory factory) {
    return task -> {
      CompletableFuture<Void> started = new CompletableFuture<>();
      Runnable create = () -> factory.newThread(() -> CurrentTask.runCallback(task)).start();
      return startOn(platformThreads, () -> Futures.complete(started, create))
          .thenCompose(pooled -> started);
    };
  }

  private static CompletableFuture<Void> startOn(Executor executor, Runnable task) {
    CompletableFuture<Void> started = new CompletableFuture<>();
    Futures.complete(started, () -> executor.execute(() -> CurrentTask.runCallback(task)));
    return started;
  }

  /**
   * Calls {@link Running#beforePause} of every worker of a queue. The calling thread does not tell
   * whose handler pauses, since a handler may use other threads.
   *
   * @param answered the reply to Q.PAUSE, which the caller sends next
   * @return completes like {@code answered}, after the workers have handled the reply
   */
  public CompletableFuture<?> beforePause(
      String queue,
      @Nullable String group,
      @Nullable Duration duration,
      CompletableFuture<?> answered) {
    List<Running> workers = running.stream().filter(worker -> worker.serves(queue)).toList();
    workers.forEach(worker -> worker.beforePause(queue, group, duration));
    return answered.whenComplete(
        (reply, problem) -> workers.forEach(worker -> worker.afterPause(queue, group)));
  }

  /** Tells the workers that the server has accepted Q.RESUME. */
  void afterResume(String queue, @Nullable String group) {
    running.forEach(worker -> worker.afterResume(queue, group));
  }

  public RoundRobin deathWatches() {
    return deathWatches;
  }

  /**
   * Watches a worker, and keeps the JVM alive, until it has ended.
   *
   * @param answered completes when the server has answered its last commands, which may be later
   * @throws QueueConnectionException if the client is closed
   */
  public synchronized void watch(
      Running worker, CompletableFuture<Void> terminated, CompletableFuture<Void> answered) {
    if (closing) {
      throw new QueueConnectionException("the client is closed", null);
    }
    running.add(worker);
    unanswered.add(answered);
    if (!hasWatchdog) {
      Thread watchdog = new Thread(this::runWatchdog, "mini-redis-workers");
      watchdog.setDaemon(false);
      watchdog.start();
      hasWatchdog = true;
    }
    terminated.thenRun(() -> onEnded(worker));
  }

  private void runWatchdog() {
    while (awaitNextCheck()) {
      try {
        running.forEach(Running::checkHealth);
      } catch (OutOfMemoryError e) {
        // Logging needs memory too. Later checks report what the full heap has broken.
      } catch (RuntimeException | LinkageError e) {
        LOG.warn("cannot check the health of the workers", e);
      }
    }
  }

  /**
   * Waits until the watchdog's next check is due. Returns false if the watchdog should end: no
   * worker is running, or the thread was interrupted.
   */
  @SuppressWarnings("WaitNotInLoop") // an early check does no harm
  private synchronized boolean awaitNextCheck() {
    hasWatchdog = !running.isEmpty();
    try {
      if (hasWatchdog) {
        wait(CHECK_MILLIS);
      }
    } catch (InterruptedException e) {
      hasWatchdog = false;
    }
    return hasWatchdog;
  }

  private synchronized void onEnded(Running worker) {
    running.remove(worker);
    if (running.isEmpty()) {
      notifyAll();
    }
  }

  /** Begins to stop all workers, each with its own grace period, and accepts no new one. */
  void stopAll() {
    synchronized (this) {
      closing = true;
    }
    running.forEach(Running::stopAsync);
  }

  /**
   * Waits until all workers have ended, after {@link #stopAll}. An interrupt ends their grace
   * periods, and stays set.
   */
  void awaitAll() {
    for (Running worker : running) {
      if (Thread.currentThread().isInterrupted()) {
        running.forEach(each -> each.stopWithin(Duration.ZERO));
      }
      try {
        worker.awaitEnd();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Completes when the server has answered the last commands of the workers that have ended. */
  CompletableFuture<Void> whenAnswered() {
    return unanswered.whenDone();
  }

  void close() {
    platformThreads.shutdown();
  }
}
