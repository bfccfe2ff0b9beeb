package io.miniredis.async;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/** The thread pools of one loop, created on first use. Only the loop may call it. */
final class LoopExecutors {
  /** As in asyncio. */
  static final Duration MAX_SHUTDOWN_TIME = Duration.ofMinutes(5);

  private static final int IDLE_SECONDS = 10;

  private @Nullable ExecutorService ownBlocking;
  private @Nullable ExecutorService computing;
  private @Nullable Executor given;
  private boolean shutDown;

  /** The pool for blocking calls. As in asyncio, it has processors + 4 threads, at most 32. */
  Executor forBlocking() {
    if (shutDown) {
      throw new RuntimeError(
          "the default executor was shut down: give runInExecutor one of your own");
    }
    Executor pool = given;
    if (pool != null) {
      return pool;
    }
    ExecutorService own = ownBlocking;
    if (own == null) {
      own = pool(Math.min(32, Runtime.getRuntime().availableProcessors() + 4), "async-blocking");
      ownBlocking = own;
    }
    return own;
  }

  /** The pool for calculations: one thread for each processor. */
  Executor forComputing() {
    if (shutDown) {
      throw new RuntimeError("the loop's pools were shut down: give runInExecutor one of your own");
    }
    ExecutorService pool = computing;
    if (pool == null) {
      pool = pool(Runtime.getRuntime().availableProcessors(), "async-computing");
      computing = pool;
    }
    return pool;
  }

  void useForBlocking(Executor pool) {
    given = pool;
  }

  /**
   * Refuses new work, and suspends the calling coroutine until the pools' threads have ended, at
   * most for {@code limit}.
   */
  void shutdown(EventLoop loop, Duration limit) {
    shutDown = true;
    long end = System.nanoTime() + Durations.nanos(limit);
    for (ExecutorService pool : new @Nullable ExecutorService[] {ownBlocking, computing}) {
      if (pool != null) {
        pool.shutdown();
        boolean ended =
            loop.runInExecutor(
                    task -> Thread.ofPlatform().daemon().name("async-shutdown").start(task),
                    () -> pool.awaitTermination(end - System.nanoTime(), NANOSECONDS))
                .await();
        if (!ended) {
          loop.errorReporter.warn(
              "threads of the event loop are still running after "
                  + limit.toSeconds()
                  + " s and are abandoned: "
                  + pool);
        }
      }
    }
  }

  /** Lets the threads end after their current work, without waiting for them. */
  void close() {
    if (ownBlocking != null) {
      ownBlocking.shutdown();
    }
    if (computing != null) {
      computing.shutdown();
    }
  }

  private static ExecutorService pool(int threads, String name) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            SECONDS,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name(name + "-", 0).daemon().factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
