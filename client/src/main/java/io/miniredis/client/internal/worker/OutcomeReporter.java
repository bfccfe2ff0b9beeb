package io.miniredis.client.internal.worker;

import static java.util.Objects.requireNonNull;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.FailOptions;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.RetryLaterException;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.ApiAccess;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.queue.Acknowledgements;
import io.miniredis.client.internal.queue.ClientState;
import io.miniredis.client.internal.queue.QueueCommands;
import io.miniredis.client.internal.queue.WorkerRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports what has become of a {@link Worker}'s jobs to the server.
 *
 * <ul>
 *   <li>If the handler has returned, it sends Q.DONE, through an {@link AckBatcher} unless there is
 *       a result.
 *   <li>If the handler has thrown or exceeded its time limit, it sends Q.FAIL.
 *   <li>If a step has to wait, it sends the command that suspends the job.
 * </ul>
 *
 * <p>No caller waits for the reply; {@link RetryingSender} retries these commands. The last reply
 * for a job is the event {@link WorkerState#onReported}.
 */
final class OutcomeReporter {
  private static final Logger LOG = LoggerFactory.getLogger(OutcomeReporter.class);
  private static final CompletableFuture<Void> NOTHING = CompletableFuture.completedFuture(null);

  /**
   * How long a job is postponed when the server is full, or when {@link Quarantine} holds it back.
   */
  private static final Duration POSTPONE_DELAY = Duration.ofSeconds(1);

  private final RequestRouter router;
  private final WorkerRegistry workers;
  private final WorkerOptions options;
  private final RateLimitedLog warnings;
  private final WorkerEvents events;
  private final RetryingSender sender;
  private final DeadJobHooks hooks;
  private final ConcurrentHashMap<String, AckBatcher> ackBatchers = new ConcurrentHashMap<>();
  private final Function<String, AckBatcher> newBatcher =
      queue -> new AckBatcher((batch, attempted) -> track(batch, acknowledge(batch, attempted)));
  private volatile long replyNanos;

  OutcomeReporter(
      ClientState client,
      WorkerOptions options,
      WorkerEvents events,
      RetryingSender sender,
      DeadJobHooks hooks) {
    this.router = client.connections().router();
    this.workers = client.workers();
    this.options = options;
    this.warnings = options.warnings();
    this.events = events;
    this.sender = sender;
    this.hooks = hooks;
  }

  /** Reports a job's failure or suspension, or its success if {@code failure} is null. */
  void report(LeasedJob job, @Nullable Throwable failure) {
    if (failure instanceof Suspension suspension) {
      track(List.of(job), suspend(job, suspension));
    } else if (failure != null) {
      track(List.of(job), fail(job, failure));
    } else if (job.hasLease() && job.result != null) {
      Request<Long> request =
          Acknowledgements.done(job.raw.key(), job.raw.id(), job.raw.delivery(), job.result);
      track(
          List.of(job),
          orElse(sender.send(job, request), problem -> onStoreFailed(job, "the result", problem)));
    } else if (job.hasLease()) {
      ackBatchers.computeIfAbsent(job.queue, newBatcher).add(job);
    }
  }

  /** Returns a job that the {@link Quarantine} does not let run now. */
  void postponeSuspect(LeasedJob job) {
    track(List.of(job), sendFail(job, Acknowledgements.postpone(job.raw, POSTPONE_DELAY)));
  }

  /** Gives jobs back, to the heads of their queues and in this order. This uses up no attempt. */
  void release(List<LeasedJob> jobs) {
    Acknowledgements.releaseInOrder(
            router,
            jobs,
            job -> {
              options.listener().released(job);
              return warnIfRefused(job, Acknowledgements.release(job.raw));
            })
        .whenComplete((all, problem) -> events.send(WorkerState::onReleased));
  }

  private void track(List<LeasedJob> jobs, CompletableFuture<?> lastReply) {
    long sentAt = System.nanoTime();
    lastReply.whenComplete((reply, problem) -> {
      replyNanos = System.nanoTime() - sentAt;
      events.send(state -> state.onReported(jobs));
    });
  }

  /** How long the server has taken to answer the latest outcome; 0 before the first. */
  long replyNanos() {
    return replyNanos;
  }

  /**
   * Returns the delivery number that identifies the oldest unanswered Q.DONE batch, or empty if
   * none is in flight. Later acknowledgements wait behind that batch.
   */
  OptionalLong unansweredAcknowledgement() {
    return ackBatchers.values().stream()
        .mapToLong(AckBatcher::unansweredDelivery)
        .filter(delivery -> delivery != 0)
        .min();
  }

  /** Returns a future that completes after a reply, or after the commands that its error needs. */
  private static CompletableFuture<?> orElse(
      CompletableFuture<?> reply, Function<Throwable, CompletableFuture<?>> onError) {
    return reply
        .handle(
            (value, problem) -> problem == null ? NOTHING : onError.apply(Futures.cause(problem)))
        .thenCompose(next -> next);
  }

  private CompletableFuture<?> acknowledge(List<LeasedJob> batch, Runnable attempted) {
    return orElse(
        sender
            .send(batch, Acknowledgements.done(new AckArguments(batch)), attempted)
            .whenComplete((count, problem) -> attempted.run()),
        problem -> {
          List<CompletableFuture<?>> next = new ArrayList<>();
          AckBatcher.splitForRetry(
                  batch,
                  problem,
                  (job, why) -> next.add(onStoreFailed(job, "the acknowledgement", why)))
              .forEach(rest -> next.add(acknowledge(rest, () -> {})));
          return Futures.allOf(next.stream());
        });
  }

  /**
   * Suspends a job only now that its handler has ended, so that the next delivery cannot overlap
   * with it. Fails the job if the server refuses.
   */
  private CompletableFuture<?> suspend(LeasedJob job, Suspension suspension) {
    Request<String> request = suspension.request;
    if (request == null) {
      return NOTHING;
    }
    events.send(WorkerState::onJobSuspended);
    return orElse(
        sender
            .send(job, request)
            .thenCompose(state ->
                state.equals("leased") // its children have ended meanwhile
                    ? sendFail(job, Acknowledgements.release(job.raw))
                    : NOTHING),
        problem ->
            isLostReply(problem)
                ? NOTHING
                : onStoreFailed(job, "step " + suspension.step, problem));
  }

  /**
   * Handles a failure to store a job's outcome. If it can never be stored, the job is marked as
   * dead, so that its work is not repeated. Otherwise, or if the lease is lost, this only logs a
   * warning.
   */
  private CompletableFuture<?> onStoreFailed(LeasedJob job, String what, Throwable problem) {
    Throwable failure =
        RetryingSender.isPermanentError(problem)
            ? RetryingSender.permanentFailure(what, problem)
            : problem;
    if (job.lost || !(failure instanceof DoNotRetryException)) {
      warnUnacknowledged(job, problem);
      return NOTHING;
    }
    return fail(job, failure);
  }

  private CompletableFuture<?> fail(LeasedJob job, Throwable failure) {
    Duration delay = postponement(failure);
    String summary = ErrorText.summary(failure);
    if (!job.hasLease()) {
      warnings.alwaysWarn(
          job + " failed, and is not retried, as its queue has no lease: " + summary, failure);
      return NOTHING;
    }
    if (delay != null) {
      String message = job + " is postponed by " + delay.toMillis() + " ms: " + summary;
      if (ErrorText.verdict(failure) instanceof RetryLaterException) {
        LOG.debug(message);
      } else {
        warnings.warn(message, null);
      }
      return sendFail(job, Acknowledgements.postpone(job.raw, delay));
    }
    warnings.alwaysWarn(
        job + " failed in delivery " + job.raw.deliveries() + ": " + summary, failure);
    FailOptions how = failOptions(job, failure);
    StepRunner steps = job.stepRunner;
    String step = steps == null ? null : steps.failures.stepOf(failure);
    Request<String> request =
        Acknowledgements.fail(job.raw.key(), job.raw.id(), job.raw.delivery(), how, step);
    CompletableFuture<Boolean> died =
        request
            .result
            .exceptionallyCompose(problem ->
                isLostReply(problem) ? stateOf(job) : CompletableFuture.failedFuture(problem))
            .thenApply(state -> {
              boolean isDead = state.equals("dead") || state.equals("moved");
              if (isDead) {
                warnings.alwaysWarn(
                    job + " is dead after delivery " + job.raw.deliveries() + ": " + summary, null);
                options.listener().died(job);
              }
              return isDead;
            });
    sendFail(job, request);
    return hooks.runIf(died, job, failure);
  }

  /** Pauses a job's queue or group, if its handler has asked for that. */
  void pauseIfAsked(LeasedJob job, @Nullable Throwable failure) {
    if (failure == null
        || !(ErrorText.verdict(failure) instanceof RetryLaterException later)
        || later.delay().toMillis() == 0) {
      return;
    }
    String group = job.raw.group();
    ApiAccess.Scope scope = ApiAccess.get().scope(later);
    if (scope == ApiAccess.Scope.QUEUE) {
      pause(job, null, later);
    } else if (scope == ApiAccess.Scope.GROUP && group != null) {
      pause(job, group, later);
    } else if (scope == ApiAccess.Scope.GROUP) {
      warnings.warn(job + " has no job group to pause: " + later.getMessage(), null);
    }
  }

  private void pause(LeasedJob job, @Nullable String group, RetryLaterException later) {
    Request<String> request = QueueCommands.pause(job.raw.key(), group, later.delay());
    workers.beforePause(job.queue, group, later.delay(), request.result);
    String paused = group == null ? "its queue" : "job group " + group;
    router
        .send(request)
        .whenComplete((reply, problem) -> {
          if (problem != null) {
            warnings.warn(job + " cannot pause " + paused + ": " + problem.getMessage(), null);
          }
        });
    warnings.warn(job + " pauses " + paused + ": " + later.getMessage(), null);
  }

  /**
   * Returns the delay for a failure that uses no attempt (RetryLater or OOM), or null for any
   * other.
   */
  static @Nullable Duration postponement(Throwable failure) {
    Throwable verdict = ErrorText.verdict(failure);
    if (verdict instanceof RetryLaterException later) {
      return later.delay();
    }
    return verdict == null || verdict instanceof DoNotRetryException ? null : POSTPONE_DELAY;
  }

  private FailOptions failOptions(LeasedJob job, Throwable failure) {
    FailOptions how;
    try {
      how =
          ErrorText.verdict(failure) instanceof DoNotRetryException
              ? FailOptions.defaults().withoutRetry()
              : requireNonNull(options.retry().afterFailure(job.attempt(), failure), "its result");
    } catch (RuntimeException | Error e) {
      LOG.warn(
          "the retry policy has failed, using the queue's settings", LogText.escapeMessages(e));
      how = FailOptions.defaults();
    }
    return how.error() == null ? how.withError(ErrorText.of(failure)) : how;
  }

  /**
   * Whether a retried command has found the lease gone, most likely because its first attempt
   * succeeded and only the reply was lost.
   */
  private static boolean isLostReply(Throwable problem) {
    return Futures.cause(problem).getCause() instanceof NotLeasedException;
  }

  private CompletableFuture<String> stateOf(LeasedJob job) {
    return router
        .send(QueueCommands.job(job.raw.key(), job.raw.id(), found -> found.text("state")))
        .thenApply(state -> state.orElse(""));
  }

  /** Sends Q.FAIL. The future never fails. */
  private CompletableFuture<Void> sendFail(LeasedJob job, Request<String> request) {
    return sender.send(job, warnIfRefused(job, request)).handle((state, problem) -> null);
  }

  private Request<String> warnIfRefused(LeasedJob job, Request<String> request) {
    request.result.whenComplete((state, problem) -> {
      if (problem != null && !isLostReply(problem)) {
        warnUnacknowledged(job, problem);
      }
    });
    return request;
  }

  private void warnUnacknowledged(LeasedJob job, Throwable problem) {
    warnings.warn(job + " was not acknowledged and may run again: " + problem.getMessage(), null);
    options.listener().leaseLost(job);
  }
}
