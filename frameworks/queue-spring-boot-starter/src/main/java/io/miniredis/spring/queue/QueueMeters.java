package io.miniredis.spring.queue;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.miniredis.client.Codec;
import io.miniredis.client.MicrometerListener;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.QueueInfo;
import io.miniredis.client.internal.Futures;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/**
 * The meters of the listeners and their queues. This class is loaded only if Micrometer is there.
 *
 * <p>The server is asked only when a gauge is read, and then for all queues at once, so a scrape
 * waits for one round trip. A gauge is NaN while the server does not answer.
 */
final class QueueMeters {
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long TIMEOUT_SECONDS = 2;

  private final MeterRegistry registry;
  private final MiniRedisQueues queues;
  private final Map<String, CompletableFuture<QueueInfo>> replies = new HashMap<>();
  private long repliedAt = System.nanoTime() - MAX_AGE_NANOS;

  private QueueMeters(MeterRegistry registry, MiniRedisQueues queues) {
    this.registry = registry;
    this.queues = queues;
  }

  /** Returns null if the application has no registry. */
  static @Nullable QueueMeters of(BeanFactory beans, MiniRedisQueues queues) {
    MeterRegistry registry = beans.getBeanProvider(MeterRegistry.class).getIfUnique();
    return registry == null ? null : new QueueMeters(registry, queues);
  }

  /** Registers the gauges of the outbox, which are NaN while its table cannot be read. */
  static void register(BeanFactory beans, Outbox outbox) {
    MeterRegistry registry = beans.getBeanProvider(MeterRegistry.class).getIfUnique();
    if (registry != null) {
      gauge("rows", outbox, OutboxStatus::rows)
          .description("The rows that wait in the outbox, including the refused ones")
          .register(registry);
      gauge("refused", outbox, OutboxStatus::refused)
          .description("The rows of the outbox that the server has refused")
          .register(registry);
      gauge("age", outbox, OutboxStatus::ageSeconds)
          .description("The age of the oldest row in the outbox")
          .baseUnit("seconds")
          .register(registry);
      Gauge.builder("miniredis.outbox.pending", outbox, Outbox::pending)
          .description("The puts made after a commit that wait in memory to become rows")
          .register(registry);
    }
  }

  private static Gauge.Builder<Outbox> gauge(
      String name, Outbox outbox, ToDoubleFunction<OutboxStatus> figure) {
    return Gauge.builder(
        "miniredis.outbox." + name,
        outbox,
        source -> {
          OutboxStatus status = source.status();
          return status.isKnown() ? figure.applyAsDouble(status) : Double.NaN;
        });
  }

  void register(Listener listener) {
    String queue = listener.queue().name();
    listener.worker().listener(new MicrometerListener(registry, queue));
    watch(queue);
    backlog(queue, "ready", QueueInfo::ready);
    backlog(queue, "delayed", QueueInfo::delayed);
    backlog(queue, "leased", QueueInfo::leased);
    backlog(queue, "suspended", QueueInfo::suspended);
    Gauge.builder("miniredis.queue.dead", this, meters -> meters.dead(queue))
        .description("The dead jobs of the queue, including those in its dead-letter queue")
        .tag("queue", queue)
        .register(registry);
  }

  private synchronized void watch(String queue) {
    replies.put(queue, new CompletableFuture<>());
    repliedAt = System.nanoTime() - MAX_AGE_NANOS;
  }

  private void backlog(String queue, String state, ToLongFunction<QueueInfo> count) {
    Gauge.builder("miniredis.queue.backlog", this, meters -> meters.read(queue, count::applyAsLong))
        .description("The unfinished jobs of the queue")
        .tags("queue", queue, "state", state)
        .register(registry);
  }

  private double dead(String queue) {
    return read(queue, info -> (double) info.dead() + info.deadLetters());
  }

  private double read(String queue, ToDoubleFunction<QueueInfo> figure) {
    try {
      return figure.applyAsDouble(
          Futures.joinOrTimeOut(reply(queue), TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)));
    } catch (CompletionException e) {
      return e.getCause() instanceof NoSuchQueueException ? 0 : Double.NaN;
    }
  }

  private synchronized CompletableFuture<QueueInfo> reply(String queue) {
    if (System.nanoTime() - repliedAt >= MAX_AGE_NANOS) {
      replies.replaceAll((name, old) -> ask(name));
      Futures.awaitUninterruptibly(
          Futures.allOf(replies.values().stream()), TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
      replies.values().forEach(reply -> reply.completeExceptionally(new TimeoutException()));
      repliedAt = System.nanoTime();
    }
    return replies.computeIfAbsent(queue, this::ask);
  }

  private CompletableFuture<QueueInfo> ask(String queue) {
    return queues.queue(queue, Codec.bytes()).async().info();
  }
}
