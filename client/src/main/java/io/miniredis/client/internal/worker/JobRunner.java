package io.miniredis.client.internal.worker;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.FailOptions;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.RetryLaterException;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.ApiAccess;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.connection.CommandName;
import io.miniredis.client.internal.connection.Connections;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.queue.Acknowledgements;
import io.miniredis.client.internal.queue.ClientState;
import io.miniredis.client.internal.queue.QueueCommands;
import io.miniredis.client.internal.queue.WorkerRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the handler of a {@link Worker}, and reports each job's outcome to the server.
 *
 * <ul>
 *   <li>If the handler returns, it sends Q.DONE, through an {@link AckBatcher} unless there is a
 *       result.
 *   <li>If the handler throws or exceeds its time limit, it sends Q.FAIL.
 *   <li>If a step has to wait, it sends the command that suspends the job.
 * </ul>
 *
 * <p>The handler's thread does not wait for the reply; {@link RetryingSender} retries these
 * commands. A handler of single jobs is treated as one with batches of one.
 */
final class JobRunner {
  private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);

  /**
   * How long a job is postponed when the server is full, or when {@link Quarantine} holds it back.
   */
  private static final Duration POSTPONE_DELAY = Duration.ofSeconds(1);

  private final RequestRouter router;
  private final Connections connections;
  private final LeaseRenewer leases;
  private final RetryingSender sender;
  private final Runnable suspended;
  private final WorkerOptions options;
  private final RateLimitedLog warnings;
  private final JobInterceptorChain interceptors;
  private final WorkerRegistry workers;
  private final Body body;
  private final ConcurrentHashMap<String, AckBatcher> ackBatchers = new ConcurrentHashMap<>();
  private final Function<String, AckBatcher> newBatcher;

  /**
   * The number of commands reporting job outcomes, such as Q.DONE and Q.FAIL, that await a reply.
   * If a reply triggers another command, that one is counted first, so the number does not drop to
   * 0 in between.
   */
  private int pending;

  private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);
  private volatile long replyNanos;

  /** The threads that run an {@code onDead} hook. Guarded by its own monitor. */
  private final Set<Thread> hooks = new HashSet<>();

  /**
   * Wraps the application's handler: decodes the payloads, calls the handler, and encodes its
   * results.
   */
  interface Body {
    /**
     * Runs the handler, and sets {@link LeasedJob#result} or {@link LeasedJob#failure} of each job
     * that has one.
     */
    void run(List<LeasedJob> jobs) throws Exception;
  }

  /**
   * Creates the runner for a worker's handler, {@code body}.
   *
   * @param sender sends the outcomes of jobs, with retries
   * @param suspended called before a job is suspended
   */
  JobRunner(
      ClientState client,
      LeaseRenewer leases,
      RetryingSender sender,
      Runnable suspended,
      WorkerOptions options,
      Body body) {
    this.connections = client.connections();
    this.workers = client.workers();
    this.router = connections.router();

    this.leases = leases;
    this.sender = sender;
    this.suspended = suspended;
    this.options = options;
    this.warnings = options.warnings();
    this.interceptors = new JobInterceptorChain(client.interceptors());
    this.body = body;
    this.newBatcher = queue -> new AckBatcher(this::acknowledge);
  }

  /**
   * Checks a job whose earlier lease expired, and which may therefore crash this JVM. If the {@link
   * Quarantine} does not let it run now, postpones it and returns false.
   */
  boolean admitSuspect(LeasedJob job) {
    if (Quarantine.admit(job, connections::isClosed)) {
      warnings.alwaysWarn(
          job + " runs again after a lost lease, in delivery " + job.raw.deliveries(), null);
      return true;
    }
    if (job.end()) {
      sendFail(job, Acknowledgements.postpone(job.raw, POSTPONE_DELAY));
    }
    leases.remove(job);
    return false;
  }

  /**
   * Runs the handler in the calling thread and reports the outcomes. Does not throw the handler's
   * exceptions.
   */
  void run(List<LeasedJob> batch) {
    try {
      batch.forEach(job -> job.hasThread = true);
      runHandlerAndHooks(batch);
    } catch (RuntimeException | Error e) {
      for (int i = 0; i < batch.size(); i++) { // without an iterator, since the heap may be full
        batch.get(i).hasThread = false;
        leases.remove(batch.get(i));
      }
      warnings.alwaysWarn("cannot report the outcome of " + batch + ", whose lease will expire", e);
    }
  }

  private void runHandlerAndHooks(List<LeasedJob> batch) {
    for (List<LeasedJob> part : interceptors.partition(batch)) {
      long start = System.nanoTime();
      List<LeasedJob> jobs = releaseUnlessStartable(part, start, job -> {});
      for (LeasedJob job : jobs) {
        options.listener().started(job);
      }
      invokeAndReport(jobs, start);
    }
    Function<Throwable, Body> onDead = options.onDead();
    for (LeasedJob job : batch) {
      if (onDead != null) {
        job.awaitDeath().map(onDead).ifPresent(hook -> runHook(job, hook));
      }
      leases.remove(job); // after sending the outcome: until then the job is unfinished
    }
  }

  /**
   * Returns the jobs that may still start, and releases the others: those that were cancelled or
   * timed out while waiting, those that a pause or a stop withholds, and those whose leases may
   * have expired during a pause of this JVM.
   */
  private List<LeasedJob> releaseUnlessStartable(
      List<LeasedJob> jobs, long now, Consumer<LeasedJob> dropped) {
    List<LeasedJob> leased = new ArrayList<>(jobs.size());
    List<LeasedJob> others = new ArrayList<>();
    for (LeasedJob job : jobs) {
      (job.hasEnded() || job.withheld || leases.mayHaveExpired(job, now) ? others : leased)
          .add(job);
    }
    if (!others.isEmpty()) {
      others.forEach(dropped);
      release(others);
    }
    return leased;
  }

  private void invokeAndReport(List<LeasedJob> jobs, long start) {
    if (jobs.isEmpty()) {
      return;
    }
    Throwable thrown = invoke(jobs);
    if (thrown == null || !needsBisection(jobs, thrown)) {
      for (LeasedJob job : jobs) {
        report(job, job.failure == null ? thrown : job.failure, start);
      }
      return;
    }
    List<LeasedJob> undecided = new ArrayList<>();
    for (LeasedJob job : jobs) {
      if (job.failure == null) {
        undecided.add(job);
      } else {
        report(job, job.failure, start);
      }
    }
    if (!undecided.isEmpty()) {
      bisect(undecided, thrown, start);
    }
  }

  /** Calls the handler once. Returns its exception, if any. */
  private @Nullable Throwable invoke(List<LeasedJob> jobs) {
    if (options.batchSize() > 1) {
      options.listener().batchStarted(jobs);
    }
    HandlerCall call = HandlerCall.enter(jobs);
    Runnable stopTimer = startTimeLimit(jobs);
    Throwable failure = null;
    try {
      interceptors.run(jobs, body);
    } catch (Throwable thrown) {
      failure = thrown;
    }
    StepRunner steps = options.batchSize() > 1 ? null : jobs.get(0).endSteps();
    if (steps != null) {
      failure = steps.finish(failure);
    }
    stopTimer.run();
    call.leave();
    return failure;
  }

  /**
   * Whether a failed batch should run again in halves, to find the job that has caused the failure.
   */
  private static boolean needsBisection(List<LeasedJob> jobs, Throwable thrown) {
    return jobs.size() > 1
        && postponement(thrown) == null
        && jobs.stream().noneMatch(job -> job.raw.isAtMostOnce())
        && !jobs.stream().allMatch(LeasedJob::isAborted);
  }

  /** Runs each half of a failed batch again, until the jobs that fail are alone. */
  private void bisect(List<LeasedJob> jobs, Throwable thrown, long start) {
    warnings.warn(
        "a batch of queue "
            + jobs.get(0).queue
            + " failed, and its "
            + jobs.size()
            + " jobs run again in halves: "
            + ErrorText.summary(thrown),
        thrown);
    int middle = (jobs.size() + 1) / 2;
    for (List<LeasedJob> half :
        List.of(jobs.subList(0, middle), jobs.subList(middle, jobs.size()))) {
      invokeAndReport(
          releaseUnlessStartable(
              half, System.nanoTime(), job -> notifyListener(job, thrown, start)),
          start);
    }
  }

  private void report(LeasedJob job, @Nullable Throwable failure, long start) {
    if (failure != null && ErrorText.verdict(failure) instanceof RetryLaterException later) {
      pauseIfAsked(job, later); // first, since other threads are starting jobs
    }
    notifyListener(job, failure, start);
    if (failure == null ? !succeed(job, job.result) : !fail(job, failure)) {
      LOG.debug("{} had ended before its handler", job);
    }
  }

  private void runHook(LeasedJob job, Body hook) {
    synchronized (hooks) {
      hooks.add(Thread.currentThread());
    }
    try {
      interceptors.run(List.of(job), hook);
    } catch (Throwable thrown) {
      warnings.alwaysWarn(
          "the hook for the dead " + job + " failed: " + ErrorText.summary(thrown), thrown);
    }
    synchronized (hooks) {
      hooks.remove(Thread.currentThread());
    }
    Thread.interrupted(); // for the thread's next job
  }

  /**
   * Interrupts the running {@code onDead} hooks, at the end of a stopping worker's grace period.
   */
  void interruptHooks() {
    synchronized (hooks) {
      hooks.forEach(Thread::interrupt);
    }
  }

  /** Acknowledges a job. Returns false if it has ended already. */
  private boolean succeed(LeasedJob job, byte @Nullable [] result) {
    boolean isFirst = job.end();
    if (isFirst) {
      reportSuccess(job, result);
    }
    return isFirst;
  }

  /** Fails a job. Returns false if it has ended already. */
  private boolean fail(LeasedJob job, Throwable failure) {
    CompletableFuture<Optional<Throwable>> death = job.endWithFailure();
    if (death != null && failure instanceof Suspension suspension) {
      death.complete(Optional.empty());
      suspend(job, suspension);
    } else if (death != null) {
      fail(job, failure, death);
    }
    return death != null;
  }

  private void fail(
      LeasedJob job, Throwable failure, CompletableFuture<Optional<Throwable>> death) {
    reportFailure(job, failure)
        .whenComplete(
            (died, problem) ->
                death.complete(problem == null && died ? Optional.of(failure) : Optional.empty()));
  }

  /**
   * Suspends a job only now that its handler has ended, so that the next delivery cannot overlap
   * with it. Fails the job if the server refuses.
   */
  private void suspend(LeasedJob job, Suspension suspension) {
    Request<String> request = suspension.request;
    if (request == null || job.lost) {
      return;
    }
    suspended.run();
    track(
        sender
            .send(job, request)
            .whenComplete(
                (state, problem) -> {
                  if (problem == null
                      && state.equals("leased")) { // its children have ended meanwhile
                    sendFail(job, Acknowledgements.release(job.raw));
                  } else if (problem != null && !isLostReply(problem)) {
                    onStoreFailed(job, "step " + suspension.step, problem);
                  }
                }));
  }

  /**
   * Handles a failure to store a job's outcome. If it can never be stored, the job is marked as
   * dead, so that its work is not repeated. Otherwise, or if the lease is lost, this only logs a
   * warning.
   */
  private void onStoreFailed(LeasedJob job, String what, Throwable problem) {
    Throwable failure =
        RetryingSender.isPermanentError(problem)
            ? RetryingSender.permanentFailure(what, problem)
            : problem;
    if (job.lost || !(failure instanceof DoNotRetryException)) {
      warnUnacknowledged(job, problem);
      return;
    }
    Function<Throwable, Body> onDead = options.onDead();
    track(
        reportFailure(job, failure)
            .thenCompose(
                died ->
                    died && onDead != null
                        ? runHookInNewThread(job, onDead.apply(failure))
                        : CompletableFuture.completedFuture(null)));
  }

  /** For a job whose handler's thread has gone on to other jobs. */
  private CompletableFuture<Void> runHookInNewThread(LeasedJob job, Body hook) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    return options
        .threads()
        .start(() -> Futures.complete(ended, () -> runHook(job, hook)))
        .thenCompose(started -> ended);
  }

  private Runnable startTimeLimit(List<LeasedJob> jobs) {
    Duration limit = options.timeLimit();
    return limit == null
        ? () -> {}
        : connections
            .timer()
            .after(
                Request.nanos(limit),
                () -> jobs.forEach(job -> timeOut(job, "its time limit of " + limit)));
  }

  /**
   * Fails a job with its handler's stack trace, and interrupts the handler. It does not wait for
   * the handler, which may ignore the interrupt.
   */
  void timeOut(LeasedJob job, String limit) {
    sender.giveUp(
        job, limit, request -> request.command != CommandName.FAIL, why -> abort(job, why));
    TimeoutException timeout = new TimeoutException("the handler exceeded " + limit);
    HandlerCall call = job.call;
    if (call != null && !job.hasEnded()) {
      timeout.setStackTrace(call.stackTrace());
    }
    abort(job, timeout);
  }

  /**
   * Stops retrying the steps and results that the server still refuses for lack of memory, and
   * marks their jobs as dead. Called when a stopping worker's grace period ends; releasing the jobs
   * would repeat finished work.
   */
  void giveUpRetries() {
    for (LeasedJob job : sender.waitingJobs()) {
      sender.giveUp(
          job,
          "the grace period of its worker",
          request ->
              request.waitsForMemory()
                  && (request.command == CommandName.STEP || request.command == CommandName.DONE),
          why -> abort(job, why));
    }
  }

  private void abort(LeasedJob job, Throwable failure) {
    if (fail(job, failure)) {
      job.abort();
    }
  }

  private void notifyListener(LeasedJob job, @Nullable Throwable failure, long start) {
    if (!options.hasListener()) {
      return;
    }
    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
    if (failure == null) {
      options.listener().done(job, elapsed);
    } else if (failure instanceof Suspension) {
      options.listener().suspended(job, elapsed);
    } else if (postponement(failure) != null && !job.raw.isAtMostOnce()) {
      options.listener().postponed(job, elapsed);
    } else {
      options.listener().failed(job, elapsed, failure);
    }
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

  /**
   * Whether the server has answered all commands that report job outcomes, such as Q.DONE and
   * Q.FAIL.
   */
  synchronized boolean isIdle() {
    return pending == 0;
  }

  /** How long the server has taken to answer the latest of those commands; 0 before the first. */
  long replyNanos() {
    return replyNanos;
  }

  private void reportSuccess(LeasedJob job, byte @Nullable [] result) {
    if (job.lost || job.raw.isAtMostOnce()) {
      return;
    }
    if (result == null) {
      ackBatchers.computeIfAbsent(job.queue, newBatcher).add(job);
    } else {
      Request<Long> request =
          Acknowledgements.done(job.raw.key(), job.raw.id(), job.raw.delivery(), result);
      track(sender.send(job, request), problem -> onStoreFailed(job, "the result", problem));
    }
  }

  private void acknowledge(List<LeasedJob> batch, Runnable attempted) {
    track(
        sender
            .send(batch, Acknowledgements.done(new AckArguments(batch)), attempted)
            .whenComplete((count, problem) -> attempted.run()),
        problem ->
            AckBatcher.splitForRetry(
                    batch, problem, (job, why) -> onStoreFailed(job, "the acknowledgement", why))
                .forEach(rest -> acknowledge(rest, () -> {})));
  }

  /** Sends Q.FAIL for a failed or postponed job. The future says whether the job is now dead. */
  private CompletableFuture<Boolean> reportFailure(LeasedJob job, Throwable failure) {
    if (job.lost) {
      LOG.debug("{} failed after its lease was lost", job, LogText.escapeMessages(failure));
      return CompletableFuture.completedFuture(false);
    }
    String summary = ErrorText.summary(failure);
    if (job.raw.isAtMostOnce()) {
      warnings.alwaysWarn(
          job + " failed, and is not retried, as its queue has no lease: " + summary, failure);
      return CompletableFuture.completedFuture(false);
    }
    Duration delay = postponement(failure);
    if (delay != null) {
      String message = job + " is postponed by " + delay.toMillis() + " ms: " + summary;
      if (ErrorText.verdict(failure) instanceof RetryLaterException) {
        LOG.debug(message);
      } else {
        warnings.warn(message, null);
      }
      sendFail(job, Acknowledgements.postpone(job.raw, delay));
      return CompletableFuture.completedFuture(false);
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
            .exceptionallyCompose(
                problem ->
                    isLostReply(problem) ? stateOf(job) : CompletableFuture.failedFuture(problem))
            .thenApply(
                state -> {
                  boolean isDead = state.equals("dead") || state.equals("moved");
                  if (isDead) {
                    warnings.alwaysWarn(
                        job + " is dead after delivery " + job.raw.deliveries() + ": " + summary,
                        null);
                    options.listener().died(job);
                  }
                  return isDead;
                });
    sendFail(job, request);
    return died;
  }

  private void pauseIfAsked(LeasedJob job, RetryLaterException later) {
    if (later.delay().toMillis() == 0) {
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
    track(
        router.send(request),
        problem ->
            warnings.warn(job + " cannot pause " + paused + ": " + problem.getMessage(), null));
    warnings.warn(job + " pauses " + paused + ": " + later.getMessage(), null);
  }

  /**
   * Returns the delay for a failure that uses no attempt (RetryLater or OOM), or null for any
   * other.
   */
  private static @Nullable Duration postponement(Throwable failure) {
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
              : options.retry().afterFailure(job.attempt(), failure);
    } catch (RuntimeException e) {
      LOG.warn(
          "the retry policy threw an exception, using the queue's settings",
          LogText.escapeMessages(e));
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

  /**
   * Gives unfinished jobs back to the server, at the head of their queues and in the original
   * order. This uses up no attempt. The future completes when the server has answered.
   */
  CompletableFuture<?> release(List<LeasedJob> jobs) {
    addPending(); // else the worker could end between the end of a job and its Q.FAIL
    try {
      return Acknowledgements.releaseInOrder(router, jobs, this::prepareRelease);
    } finally {
      removePending();
    }
  }

  /** Ends a job, and returns the request that gives it back; null if it needs none. */
  private @Nullable Request<String> prepareRelease(LeasedJob job) {
    leases.remove(job);
    if (!job.end() || job.lost || job.raw.isAtMostOnce()) {
      return null;
    }
    options.listener().released(job);
    Request<String> request = Acknowledgements.release(job.raw);
    trackFail(job, request);
    return request;
  }

  private void sendFail(LeasedJob job, Request<String> request) {
    trackFail(job, request);
    sender.send(job, request);
  }

  private void trackFail(LeasedJob job, Request<String> request) {
    track(
        request.result,
        problem -> {
          if (!isLostReply(problem)) {
            warnUnacknowledged(job, problem);
          }
        });
  }

  private void track(CompletableFuture<?> outcome, Consumer<Throwable> onFailure) {
    track(
        outcome.whenComplete(
            (reply, problem) -> {
              if (problem != null) {
                onFailure.accept(Futures.cause(problem));
              }
            }));
  }

  private void track(CompletableFuture<?> outcome) {
    addPending();
    long sentAt = System.nanoTime();
    outcome.whenComplete(
        (reply, problem) -> {
          replyNanos = System.nanoTime() - sentAt;
          removePending();
        });
  }

  private synchronized void addPending() {
    if (pending++ == 0) {
      idle = new CompletableFuture<>();
    }
  }

  private void removePending() {
    CompletableFuture<Void> reached;
    synchronized (this) {
      if (--pending > 0) {
        return;
      }
      reached = idle;
    }
    reached.complete(null);
  }

  private void warnUnacknowledged(LeasedJob job, Throwable problem) {
    warnings.warn(job + " was not acknowledged and may run again: " + problem.getMessage(), null);
    options.listener().leaseLost(job);
  }

  /**
   * Returns a future that completes when the server has answered all commands that report job
   * outcomes, including any follow-up commands.
   */
  synchronized CompletableFuture<Void> whenIdle() {
    return idle;
  }
}
