package io.miniredis.spring.queue;

import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.QueueCommandException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The health check: up if the server answers, every worker can take jobs, and no queue, schedule or
 * row of the outbox was refused. It returns within five seconds, even if the client's threads have
 * died or hang.
 */
final class QueueHealth {
  private static final int TIMEOUT_SECONDS = 5;
  private static final int MAX_UNSENT_COMMANDS = 10_000;

  /**
   * @param details for each queue with a listener, its number of ready and delayed jobs or its
   *     fault
   */
  record Result(boolean up, Map<String, Object> details) {}

  private final MiniRedisQueues queues;
  private final QueueWorkers workers;
  private final @Nullable Outbox outbox;

  /** A broken client may block whoever sends a command. A discarded command times out. */
  private final Executor sender =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new LinkedBlockingQueue<>(MAX_UNSENT_COMMANDS),
          QueueHealth::newThread,
          new ThreadPoolExecutor.DiscardPolicy());

  QueueHealth(MiniRedisQueues queues, QueueWorkers workers, @Nullable Outbox outbox) {
    this.outbox = outbox;
    this.queues = queues;
    this.workers = workers;
  }

  Result check() {
    Result result = checkQueues();
    if (outbox == null) {
      return result;
    }
    OutboxStatus status = outbox.status();
    Map<String, Object> details = new LinkedHashMap<>(result.details());
    details.put("outbox", status.details());
    return new Result(result.up() && status.error() == null, details);
  }

  private Result checkQueues() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    Map<String, CompletableFuture<Long>> sizes = new LinkedHashMap<>();
    workers
        .workers()
        .forEach((queue, listener) ->
            sizes.put(
                queue,
                fault(listener)
                    .map(CompletableFuture::<Long>failedFuture)
                    .orElseGet(() -> size(queue))));
    if (sizes.isEmpty()) {
      return checkConnection(deadline);
    }
    boolean up = true;
    Map<String, Object> details = new LinkedHashMap<>();
    for (Map.Entry<String, CompletableFuture<Long>> size : sizes.entrySet()) {
      try {
        details.put(size.getKey(), Map.of("size", await(size.getValue(), deadline)));
      } catch (ExecutionException e) {
        up = false;
        details.put(size.getKey(), error(e));
      }
    }
    return new Result(up, details);
  }

  private Optional<? extends Exception> fault(QueueWorkers.Running listener) {
    return !workers.takesJobs() || listener.worker().terminated().isDone()
        ? Optional.of(new IllegalStateException("the worker has stopped"))
        : listener.worker().fetchFailure().or(listener.declaration()::failure);
  }

  /** For an application that only puts jobs. NOPERM for the key is an answer too. */
  private Result checkConnection(long deadline) {
    try {
      await(size("health"), deadline);
      return new Result(true, Map.of());
    } catch (ExecutionException e) {
      boolean answered = e.getCause() instanceof QueueCommandException;
      return new Result(answered, answered ? Map.of() : error(e));
    }
  }

  private CompletableFuture<Long> size(String queue) {
    return CompletableFuture.supplyAsync(
            () -> queues.queue(queue, Codec.bytes()).async().size(), sender)
        .thenCompose(reply -> reply.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS));
  }

  /** Waits without relying on a timer thread, which a full heap may have killed. */
  private static long await(CompletableFuture<Long> reply, long deadline)
      throws ExecutionException {
    try {
      return reply.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw new ExecutionException(
          new TimeoutException("no reply within " + TIMEOUT_SECONDS + " seconds"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ExecutionException(e);
    }
  }

  private static Map<String, Object> error(ExecutionException failure) {
    return Map.of("error", String.valueOf(failure.getCause()));
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "mini-redis-health");
    thread.setDaemon(true);
    return thread;
  }
}
