package io.miniredis.client.internal.queue;

import io.miniredis.client.Codec;
import io.miniredis.client.Declaration;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.connection.Connections;
import io.miniredis.client.internal.connection.DelayedExecutor;
import io.miniredis.client.internal.connection.RequestRouter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a client's open {@link Declaration}s of queue options and schedules, and periodically
 * restores those that the server has lost.
 */
public final class Declarations {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final RequestRouter router;
  private final DelayedExecutor timer;
  private final RoundRobin checks;
  private final Map<String, List<DefaultDeclaration>> byQueue = new ConcurrentHashMap<>();

  Declarations(Connections connections) {
    router = connections.router();
    timer = connections.timer();
    checks = new RoundRobin(timer, PERIOD_NANOS);
  }

  <T> DefaultDeclaration add(String queue, Codec<T> codec, DefaultQueueDefinition<T> definition) {
    DefaultDeclaration added = new DefaultDeclaration(router, queue, codec, definition);
    byQueue.merge(
        queue,
        List.of(added),
        (older, newest) -> Stream.concat(newest.stream(), older.stream()).toList());
    Runnable stopChecks = checks.add(added::reconcile);
    added.onClose(() -> {
      stopChecks.run();
      byQueue.computeIfPresent(queue, (name, all) -> without(all, added));
    });
    added.reconcile();
    return added;
  }

  private static @Nullable List<DefaultDeclaration> without(
      List<DefaultDeclaration> all, DefaultDeclaration closed) {
    List<DefaultDeclaration> others = all.stream().filter(each -> each != closed).toList();
    return others.isEmpty() ? null : others;
  }

  /**
   * Handles the failure of a put with a priority, which a queue that the server has lost refuses
   * until it is declared again. The future says whether to retry the put, and never fails.
   */
  CompletableFuture<Boolean> restoreForPriority(String queue, Throwable problem) {
    return Replies.hasCode(problem, "ERR") && byQueue.containsKey(queue)
        ? timer.completeOnTimeout(
            restore(queue).thenApply(restored -> true), true, TimeUnit.SECONDS.toNanos(1))
        : CompletableFuture.completedFuture(false);
  }

  /**
   * Recreates any declared options and schedules of this queue that the server has lost, without
   * waiting for the periodic check. The future never fails.
   */
  CompletableFuture<Void> restore(String queue) {
    return all(of(queue).map(DefaultDeclaration::reconcile));
  }

  /**
   * Completes when the server has accepted or refused the declared options and schedules of these
   * queues.
   */
  public CompletableFuture<Void> whenAnswered(List<String> queues) {
    return all(queues.stream().flatMap(this::of).map(DefaultDeclaration::applied));
  }

  private Stream<DefaultDeclaration> of(String queue) {
    return byQueue.getOrDefault(queue, List.of()).stream();
  }

  private static CompletableFuture<Void> all(Stream<CompletableFuture<Void>> futures) {
    return Futures.allOf(futures).exceptionally(refused -> null);
  }
}
