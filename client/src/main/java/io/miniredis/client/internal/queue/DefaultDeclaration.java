package io.miniredis.client.internal.queue;

import io.miniredis.client.Codec;
import io.miniredis.client.Declaration;
import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueException;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.QueueShutDownException;
import io.miniredis.client.RepeatInfo;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.connection.RetryableError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the options and schedules of a queue once, and afterwards restores those that the server
 * has lost.
 */
final class DefaultDeclaration implements Declaration {
  private static final Logger LOG = LoggerFactory.getLogger(Declaration.class);

  private final RequestRouter router;
  private final String queue;
  private final byte[] key;
  private final List<Step> steps = new ArrayList<>();
  private final CompletableFuture<Void> applied = new CompletableFuture<>();
  private final Set<String> removed = ConcurrentHashMap.newKeySet(); // schedules, after a warning
  private volatile Runnable onClose = () -> {};
  private volatile boolean closed;
  private volatile @Nullable QueueException failure;
  private @Nullable CompletableFuture<Void> running;
  private @Nullable CompletableFuture<Void> following;

  /**
   * One part of a declaration, such as the options or a schedule. It is applied once, and
   * afterwards only recreated if the server has lost it.
   */
  private static final class Step {
    final String subject;
    final Supplier<CompletableFuture<?>> apply;
    final Supplier<CompletableFuture<Boolean>> restore;
    volatile boolean isApplied;
    volatile boolean hasWarned;

    /**
     * Creates one part of a declaration.
     *
     * @param apply applies the part for the first time
     * @param restore recreates the part if the server lacks it, and reports whether it did
     */
    Step(
        String subject,
        Supplier<CompletableFuture<?>> apply,
        Supplier<CompletableFuture<Boolean>> restore) {
      this.subject = subject;
      this.apply = apply;
      this.restore = restore;
    }
  }

  <T> DefaultDeclaration(
      RequestRouter router, String queue, Codec<T> codec, DefaultQueueDefinition<T> definition) {
    this.router = router;
    this.queue = queue;
    this.key = Utf8.bytes(queue);
    QueueOptions options = definition.options();
    steps.add(new Step("queue " + queue, () -> setOptions(options), () -> create(options)));
    for (Schedule<T> schedule : definition.schedules()) {
      byte[] payload = schedule.encodePayload(codec);
      steps.add(
          new Step(
              "schedule " + schedule.name() + " of queue " + queue,
              () -> send(schedule.request(key, payload, false)),
              () -> send(schedule.request(key, payload, true))));
    }
    if (!definition.schedules().isEmpty()) {
      List<String> names = definition.schedules().stream().map(Schedule::name).toList();
      steps.add(
          new Step(
              "the schedules of queue " + queue,
              () -> CompletableFuture.completedFuture(null),
              () -> warnOfRemoved(names).thenApply(nothing -> false)));
    }
    if (definition.ownsSchedules()) {
      steps.add(
          new Step(
              "the dropped schedules of queue " + queue,
              () -> removeDropped(definition),
              () -> CompletableFuture.completedFuture(false)));
    }
  }

  private CompletableFuture<Boolean> create(QueueOptions options) {
    return send(QueueCommands.createIfMissing(key, options));
  }

  /**
   * Creates the queue and sets its options. An OOM error of Q.CREATE is ignored: a full server
   * refuses that even for an existing queue, but accepts Q.ALTER.
   */
  private CompletableFuture<?> setOptions(QueueOptions options) {
    if (options.equals(QueueOptions.defaults())) {
      return create(options);
    }
    return create(options)
        .handle((created, problem) -> problem)
        .thenCompose(problem ->
            problem == null || Replies.hasCode(problem, "OOM")
                ? send(QueueCommands.alter(key, options))
                : CompletableFuture.failedFuture(problem));
  }

  private CompletableFuture<?> removeDropped(DefaultQueueDefinition<?> definition) {
    return storedSchedules()
        .thenCompose(stored ->
            Futures.allOf(stored.stream().filter(definition::hasDropped).map(this::remove)));
  }

  private CompletableFuture<?> remove(String schedule) {
    LOG.warn(
        "removing schedule {} of queue {}, which this instance does not declare",
        LogText.escape(schedule),
        queue);
    return send(QueueCommands.unrepeat(key, schedule));
  }

  /** Warns once of each declared schedule that is absent although this pass has restored it. */
  private CompletableFuture<Void> warnOfRemoved(List<String> declared) {
    return storedSchedules()
        .thenAccept(stored -> {
          for (String schedule : declared) {
            if (stored.contains(schedule)) {
              removed.remove(schedule);
            } else if (removed.add(schedule)) {
              LOG.warn(
                  "schedule {} of queue {} is declared here, but is gone from the server and"
                      + " does not run. Q.UNREPEAT removes a schedule, and so does the start of"
                      + " an instance that does not declare it. If it should run, restart an"
                      + " instance that does",
                  schedule,
                  queue);
            }
          }
        });
  }

  private CompletableFuture<List<String>> storedSchedules() {
    return send(QueueCommands.repeats(key, Codec.bytes()))
        .thenApply(stored -> stored.stream().map(RepeatInfo::name).toList());
  }

  private <R> CompletableFuture<R> send(Request<R> request) {
    return router.send(request.within(Request.FOREVER));
  }

  @Override
  public CompletableFuture<Void> applied() {
    return applied.copy();
  }

  @Override
  public Optional<QueueException> failure() {
    return Optional.ofNullable(failure);
  }

  @Override
  public void close() {
    closed = true;
    onClose.run();
  }

  void onClose(Runnable action) {
    onClose = action;
  }

  /**
   * Applies the declared options and schedules, or restores those that the server has lost. If such
   * a pass is already running, this one starts after it. The future never fails.
   */
  CompletableFuture<Void> reconcile() {
    CompletableFuture<Void> done;
    synchronized (this) {
      if (running != null) {
        following = following == null ? new CompletableFuture<>() : following;
        return following;
      }
      done = new CompletableFuture<>();
      running = done;
    }
    run(0, null, done);
    return done;
  }

  private void run(int index, @Nullable QueueException firstError, CompletableFuture<Void> done) {
    if (closed || index == steps.size()) {
      end(firstError, done);
      return;
    }
    Step step = steps.get(index);
    CompletableFuture<?> outcome =
        step.isApplied
            ? step.restore.get().thenAccept(wasMissing -> logRestored(step, wasMissing))
            : step.apply.get();
    outcome.whenComplete((nothing, problem) -> {
      QueueException refused = null;
      if (problem == null) {
        step.isApplied = true;
        step.hasWarned = false;
      } else {
        refused = onFailure(step, Replies.asQueueException(problem));
      }
      run(index + 1, firstError == null ? refused : firstError, done);
    });
  }

  private static void logRestored(Step step, boolean wasMissing) {
    if (wasMissing) {
      LOG.warn("the server had lost {}, which is declared again", step.subject);
    }
  }

  /**
   * Handles the failure of a part. Returns the problem if it is permanent, or null if it is
   * transient.
   */
  private static @Nullable QueueException onFailure(Step step, QueueException problem) {
    boolean passes =
        problem instanceof NoSuchQueueException
            || Replies.hasCode(problem, "OOM")
            || RetryableError.of(String.valueOf(problem.getMessage()), true) != null
            || (problem instanceof QueueShutDownException && step.isApplied);
    boolean isClosed = problem instanceof QueueConnectionException;
    if (!step.hasWarned && !isClosed && !(passes && step.isApplied)) {
      step.hasWarned = true;
      LOG.warn("cannot declare {}, retrying: {}", step.subject, problem.getMessage());
    }
    return passes ? null : problem;
  }

  private void end(@Nullable QueueException firstError, CompletableFuture<Void> done) {
    CompletableFuture<Void> next;
    synchronized (this) {
      next = following;
      running = next;
      following = null;
    }
    failure = firstError;
    if (firstError == null) {
      applied.complete(null);
    } else {
      applied.completeExceptionally(firstError);
    }
    done.complete(null);
    if (next != null) {
      run(0, null, next);
    }
  }

  @Override
  public String toString() {
    return "declaration of queue " + queue;
  }
}
