package io.miniredis.server.cluster.rpc;

import io.miniredis.backport.Threads;
import io.miniredis.server.engine.spec.CommandError;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of a node: a timer that never blocks, and workers that may. */
public final class ClusterThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterThreads.class);
  private static final long TIMEOUT_SECONDS = 60;

  private final ScheduledThreadPoolExecutor timer =
      new ScheduledThreadPoolExecutor(1, Threads.daemons("mini-redis-cluster"));
  private final ExecutorService workers =
      Executors.newCachedThreadPool(Threads.daemons("mini-redis-cluster-worker"));

  public void every(long millis, Runnable task) {
    var unused =
        timer.scheduleWithFixedDelay(() -> run(task), millis, millis, TimeUnit.MILLISECONDS);
  }

  public void after(long millis, Runnable task) {
    submit(
        work -> {
          var unused = timer.schedule(work, millis, TimeUnit.MILLISECONDS);
        },
        task);
  }

  public void onTimer(Runnable task) {
    submit(timer, task);
  }

  public void onWorker(Runnable task) {
    submit(workers, task);
  }

  /** Computes a result on a worker. It fails if the node has ended. */
  public <T> CompletableFuture<T> compute(Supplier<T> task) {
    try {
      return CompletableFuture.supplyAsync(task, workers);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(CommandError.of("ERR The node has shut down"));
    }
  }

  /** Returns an executor that runs its tasks on the workers, one at a time and in order. */
  public Executor serial() {
    Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    Runnable drain =
        () -> {
          for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
          }
        };
    Runnable trigger = coalescing(drain);
    return task -> {
      tasks.add(task);
      trigger.run();
      if (workers.isShutdown()) {
        drain.run(); // the tasks fail, and their callers stop waiting
      }
    };
  }

  /** Returns a trigger for a task. Runs do not overlap; triggers during a run cause one more. */
  public Runnable coalescing(Runnable task) {
    AtomicInteger triggers = new AtomicInteger();
    Runnable drain =
        () -> {
          for (int seen = triggers.get(); seen > 0; seen = triggers.addAndGet(-seen)) {
            run(task);
          }
        };
    return () -> {
      if (triggers.getAndIncrement() == 0) {
        onWorker(drain);
      }
    };
  }

  private static void submit(Executor executor, Runnable task) {
    try {
      executor.execute(() -> run(task));
    } catch (RejectedExecutionException e) {
      LOG.trace("the node has shut down", e);
    }
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (CommandError | RejectedExecutionException e) {
      LOG.debug("A cluster task was aborted: {}", e.getMessage()); // a node is away or was deposed
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("A cluster task failed", e);
    }
  }

  /** Waits for a result; every failure is a {@link CommandError}. */
  public static <T extends @Nullable Object> T await(Future<T> result) {
    try {
      return result.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw cause instanceof CommandError error
          ? error
          : CommandError.of("ERR " + Objects.requireNonNullElse(cause.getMessage(), cause));
    } catch (TimeoutException e) {
      throw CommandError.of("ERR Timeout waiting for other nodes");
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  /** Polls a condition; returns false at the timeout. */
  public static boolean await(BooleanSupplier condition, long millis) {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      sleep(1);
    }
    return true;
  }

  public static void sleep(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static CommandError interrupted() {
    Thread.currentThread().interrupt();
    return CommandError.of("ERR Interrupted while waiting for other nodes");
  }

  @Override
  public void close() {
    timer.shutdownNow();
    workers.shutdownNow();
  }
}
