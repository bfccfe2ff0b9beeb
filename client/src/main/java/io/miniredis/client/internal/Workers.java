package io.miniredis.client.internal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * What the workers of a client share: the threads of handlers, and one thread that keeps the JVM
 * alive, since all others are daemons.
 */
final class Workers {
  private static final String THREAD_PREFIX = "mini-redis-worker-";
  private static final long DEATH_WATCH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ExecutorService platformThreads =
      Executors.newCachedThreadPool(Threads.platform(THREAD_PREFIX));
  private final RoundRobin deathWatches;
  private int running;
  private boolean keeping;
  private boolean closed;

  Workers(DelayedExecutor timer) {
    deathWatches = new RoundRobin(timer, DEATH_WATCH_NANOS);
  }

  /** Returns the executor for handlers, which starts a task at once or throws. */
  Executor threads(boolean virtual) {
    return virtual && Threads.hasVirtual()
        ? threads(Threads.virtual(THREAD_PREFIX))
        : platformThreads;
  }

  static Executor threads(ThreadFactory factory) {
    return task -> factory.newThread(task).start();
  }

  RoundRobin deathWatches() {
    return deathWatches;
  }

  /** Keeps the JVM alive until a worker has ended, or the client is closed. */
  synchronized void keepJvmAlive(CompletableFuture<Void> terminated) {
    running++;
    if (!keeping) {
      Thread keeper = new Thread(this::keep, "mini-redis-workers");
      keeper.setDaemon(false);
      keeper.start();
      keeping = true;
    }
    terminated.thenRun(this::ended);
  }

  private synchronized void keep() {
    try {
      while (running > 0 && !closed) {
        wait();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    keeping = false;
  }

  private synchronized void ended() {
    running--;
    notifyAll();
  }

  synchronized void close() {
    closed = true;
    notifyAll();
    platformThreads.shutdown();
  }
}
