package io.miniredis.spring.queue;

import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.QueueCommandException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The result of a health check: up if the server answers, every worker can fetch, and no queue or
 * schedule was refused.
 *
 * @param details for each queue with a listener, its number of ready and delayed jobs or its fault
 */
record QueueHealth(boolean up, Map<String, Object> details) {
  private static final int TIMEOUT_SECONDS = 5;

  static QueueHealth check(MiniRedisQueues queues, QueueWorkers workers) {
    Map<String, CompletableFuture<Long>> sizes = new LinkedHashMap<>();
    workers
        .workers()
        .forEach(
            (queue, listener) ->
                sizes.put(
                    queue,
                    fault(listener)
                        .map(CompletableFuture::<Long>failedFuture)
                        .orElseGet(() -> size(queues, queue))));
    if (sizes.isEmpty()) {
      return checkConnection(queues);
    }
    boolean up = true;
    Map<String, Object> details = new LinkedHashMap<>();
    for (Map.Entry<String, CompletableFuture<Long>> size : sizes.entrySet()) {
      try {
        details.put(size.getKey(), Map.of("size", size.getValue().join()));
      } catch (CompletionException e) {
        up = false;
        details.put(size.getKey(), error(e));
      }
    }
    return new QueueHealth(up, details);
  }

  private static Optional<? extends Exception> fault(QueueWorkers.Running listener) {
    return listener.worker().terminated().isDone()
        ? Optional.of(new IllegalStateException("the worker has stopped"))
        : listener.worker().fetchFailure().or(listener.declaration()::failure);
  }

  /** For an application that only puts jobs. NOPERM for the key is an answer too. */
  private static QueueHealth checkConnection(MiniRedisQueues queues) {
    try {
      size(queues, "health").join();
      return new QueueHealth(true, Map.of());
    } catch (CompletionException e) {
      boolean answered = e.getCause() instanceof QueueCommandException;
      return new QueueHealth(answered, answered ? Map.of() : error(e));
    }
  }

  private static CompletableFuture<Long> size(MiniRedisQueues queues, String queue) {
    return queues
        .queue(queue, Codec.bytes())
        .async()
        .size()
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static Map<String, Object> error(CompletionException failure) {
    return Map.of("error", String.valueOf(failure.getCause()));
  }
}
