package io.miniredis.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the options and schedules of a queue on the server; see {@link Queue#declare}.
 *
 * <p>The first time is a deployment: it changes the options, and replaces schedules. After that it
 * only restores what the server has lost, for example by a restart without persistence. So an
 * instance that is still running undoes neither a later deployment nor the change of an operator.
 */
public final class Declaration implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Declaration.class);

  private final SharedConnection link;
  private final String queue;
  private final byte[] key;
  private final List<Step> steps = new ArrayList<>();
  private final CompletableFuture<Void> applied = new CompletableFuture<>();
  private volatile Runnable onClose = () -> {};
  private volatile boolean closed;
  private volatile @Nullable QueueException failure;
  private @Nullable CompletableFuture<Void> running;
  private @Nullable CompletableFuture<Void> following;

  /** One part of the definition. A part that was applied is never applied again, only restored. */
  private static final class Step {
    final String subject;
    final Supplier<CompletableFuture<?>> apply;
    final Supplier<CompletableFuture<Boolean>> restore;
    volatile boolean isApplied;
    volatile boolean hasWarned;

    /**
     * @param restore its result says whether the part was missing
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

  <T> Declaration(AsyncQueue<T> queue, QueueDefinition<T> definition) {
    this.link = queue.pendingCalls().context().link();
    this.queue = queue.name();
    this.key = queue.key();
    QueueOptions options = definition.options();
    steps.add(new Step("queue " + queue.name(), () -> setOptions(options), () -> create(options)));
    for (Schedule<T> schedule : definition.schedules()) {
      byte[] payload = schedule.encodePayload(queue.codec());
      steps.add(
          new Step(
              "schedule " + schedule.name() + " of queue " + queue.name(),
              () -> send(schedule.request(key, payload, false)),
              () -> send(schedule.request(key, payload, true))));
    }
    if (definition.ownsSchedules()) {
      steps.add(
          new Step(
              "the dropped schedules of queue " + queue.name(),
              () -> removeDropped(definition),
              () -> CompletableFuture.completedFuture(false)));
    }
  }

  private CompletableFuture<Boolean> create(QueueOptions options) {
    return send(QueueCommands.createIfMissing(key, options));
  }

  /** A full server refuses Q.CREATE even for a queue that it has, but accepts Q.ALTER. */
  private CompletableFuture<?> setOptions(QueueOptions options) {
    if (options.equals(QueueOptions.defaults())) {
      return create(options);
    }
    return create(options)
        .handle((created, problem) -> problem)
        .thenCompose(
            problem ->
                problem == null || Replies.hasCode(problem, "OOM")
                    ? send(QueueCommands.alter(key, options))
                    : CompletableFuture.failedFuture(problem));
  }

  private CompletableFuture<?> removeDropped(QueueDefinition<?> definition) {
    return send(QueueCommands.repeats(key, Codec.bytes()))
        .thenCompose(
            stored ->
                CompletableFuture.allOf(
                    stored.stream()
                        .map(RepeatInfo::name)
                        .filter(definition::hasDropped)
                        .map(name -> send(QueueCommands.unrepeat(key, name)))
                        .toArray(CompletableFuture<?>[]::new)));
  }

  private <R> CompletableFuture<R> send(Request<R> request) {
    return link.send(request.within(Request.FOREVER));
  }

  /**
   * Completes when the definition was first applied, or a server had no room for it, in which case
   * it is applied later. Stays incomplete while no server answers. Fails with a {@link
   * QueueException} if the server refuses the definition, for example for a wrong cron expression.
   */
  public CompletableFuture<Void> applied() {
    return applied.copy();
  }

  /**
   * The reason why the server has refused the definition at the last attempt; empty if it has not.
   */
  public Optional<QueueException> failure() {
    return Optional.ofNullable(failure);
  }

  /** Stops restoring the definition. It stays on the server. */
  @Override
  public void close() {
    closed = true;
    onClose.run();
  }

  void onClose(Runnable action) {
    onClose = action;
  }

  /** Goes through the steps, after a pass that is under way. The future does not fail. */
  CompletableFuture<Void> pass() {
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

  private void run(int index, @Nullable QueueException refusal, CompletableFuture<Void> done) {
    if (closed || index == steps.size()) {
      end(refusal, done);
      return;
    }
    Step step = steps.get(index);
    CompletableFuture<?> outcome =
        step.isApplied
            ? step.restore.get().thenAccept(wasMissing -> logRestored(step, wasMissing))
            : step.apply.get();
    outcome.whenComplete(
        (nothing, problem) -> {
          QueueException refused = null;
          if (problem == null) {
            step.isApplied = true;
            step.hasWarned = false;
          } else {
            refused = failed(step, Replies.asQueueException(problem));
          }
          run(index + 1, refusal == null ? refused : refusal, done);
        });
  }

  private static void logRestored(Step step, boolean wasMissing) {
    if (wasMissing) {
      LOG.warn("the server had lost {}, which is declared again", step.subject);
    }
  }

  /** Returns the problem if it will not pass by itself. */
  private static @Nullable QueueException failed(Step step, QueueException problem) {
    boolean passes =
        problem instanceof NoSuchQueueException
            || Replies.hasCode(problem, "OOM")
            || Refusal.of(String.valueOf(problem.getMessage()), true) != null
            || (problem instanceof QueueShutDownException && step.isApplied);
    boolean isClosed = problem instanceof QueueConnectionException;
    if (!step.hasWarned && !isClosed && !(passes && step.isApplied)) {
      step.hasWarned = true;
      LOG.warn("cannot declare {}, retrying: {}", step.subject, problem.getMessage());
    }
    return passes ? null : problem;
  }

  private void end(@Nullable QueueException refusal, CompletableFuture<Void> done) {
    CompletableFuture<Void> next;
    synchronized (this) {
      next = following;
      running = next;
      following = null;
    }
    failure = refusal;
    if (refusal == null) {
      applied.complete(null);
    } else {
      applied.completeExceptionally(refusal);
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
