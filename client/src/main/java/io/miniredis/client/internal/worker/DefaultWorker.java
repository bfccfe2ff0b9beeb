package io.miniredis.client.internal.worker;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.Job;
import io.miniredis.client.QueueException;
import io.miniredis.client.Steps;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.queue.ClientState;
import io.miniredis.client.internal.queue.WorkerRegistry;
import io.miniredis.client.internal.worker.WorkerHealth.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link WorkerState}, which makes all decisions, to threads and commands. It turns the
 * calls of the API into events, and passes each action to the class that carries it out.
 */
final class DefaultWorker implements WorkerRegistry.Running {
  private final WorkerOptions options;
  private final ClientState client;
  private final List<String> names;
  private final WorkerState state;
  private final WorkerEvents events;
  private final Fetcher fetcher;
  private final LeaseRenewer leases;
  private final RetryingSender sender;
  private final DeadJobHooks hooks;
  private final OutcomeReporter outcomes;
  private final JobRunner runner;
  final WorkerHealth health;
  private final Function<LeasedJob, Steps> newSteps = this::createSteps;
  private final CompletableFuture<Void> declared = new CompletableFuture<>();
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();
  private final CompletableFuture<Void> answered = new CompletableFuture<>();

  DefaultWorker(
      ClientState client, List<String> names, WorkerOptions options, JobRunner.Body body) {
    this.options = options;
    this.names = names;
    this.client = client;
    RequestRouter router = client.connections().router();
    JobInterceptorChain interceptors = new JobInterceptorChain(client.interceptors());
    state = new WorkerState(options, new Actions());
    events = new WorkerEvents(state, client.connections().timer());
    fetcher = new Fetcher(client, names, options, events, this::onFetched);
    leases = new LeaseRenewer(router, options, events);
    sender = new RetryingSender(router, options.warnings(), events);
    hooks = new DeadJobHooks(this, options, interceptors);
    outcomes = new OutcomeReporter(client, options, events, sender, hooks);
    runner = new JobRunner(this, options, events, interceptors, outcomes, hooks, body);
    health = new WorkerHealth(this + " of " + names, this::refreshServerFailure, this::currentWait);
  }

  void start() {
    client.workers().watch(this, terminated, answered);
    for (String name : names) {
      DeathWatch watch = new DeathWatch(client.connections().router(), name, options.warnings());
      terminated.thenRun(client.workers().deathWatches().add(watch));
    }
    declared.thenRun(() -> events.send(WorkerState::onDeclared));
    client.declarations().whenAnswered(names).thenRun(() -> declared.complete(null));
  }

  private void onFetched(List<RawJob> raw) {
    long now = events.now();
    List<LeasedJob> jobs = new ArrayList<>(raw.size());
    for (RawJob each : raw) {
      LeasedJob job = new LeasedJob(each, now);
      job.newSteps = newSteps;
      jobs.add(job);
    }
    if (!jobs.isEmpty()) {
      options.listener().fetched(jobs);
    }
    List<LeasedJob> postponed = Quarantine.admit(jobs, options.warnings());
    events.send(state -> state.onFetched(jobs, postponed, outcomes.replyNanos()));
    postponed.forEach(outcomes::postponeSuspect);
  }

  /** Creates the steps of a job when its handler first calls {@link Job#steps}. */
  private Steps createSteps(LeasedJob leased) {
    if (options.batchSize() > 1) {
      throw new DoNotRetryException(
          "a handler of batches cannot use steps, since a job that waits would end it for all");
    }
    if (!leased.hasLease()) {
      throw new DoNotRetryException(
          "steps need a lease, but queue "
              + leased.queue
              + " has none: its jobs are done when they are delivered");
    }
    StepRunner stepRunner = new StepRunner(this, leased, sender, events);
    leased.stepRunner = stepRunner;
    return new DefaultSteps(client, leased, stepRunner);
  }

  @Override
  public boolean serves(String queue) {
    return names.contains(queue);
  }

  @Override
  public void beforePause(String queue, @Nullable String group, @Nullable Duration duration) {
    long nanos = duration == null ? Request.FOREVER : Request.nanos(duration);
    events.send(state -> state.onPause(queue, group, nanos));
  }

  @Override
  public void afterPause(String queue, @Nullable String group) {
    events.send(state -> state.onPauseAnswered(queue, group));
  }

  @Override
  public void afterResume(String queue, @Nullable String group) {
    events.send(state -> state.onResumed(queue, group));
  }

  @Override
  public Optional<QueueException> fetchFailure() {
    return terminated.isDone() ? Optional.empty() : Optional.ofNullable(health.failure());
  }

  @Override
  public void checkHealth() {
    health.check();
  }

  private @Nullable QueueException refreshServerFailure() {
    QueueException failure = fetcher.refreshFailure();
    if (failure == null && state.hasTooManyRetries()) {
      failure = new QueueException("the server refuses too many steps or results of " + names);
    }
    return failure == null && !declared.isDone()
        ? new QueueException("no server has answered the declaration of " + names)
        : failure;
  }

  private @Nullable Wait currentWait() {
    OptionalLong acknowledgement = outcomes.unansweredAcknowledgement();
    if (acknowledgement.isPresent()) {
      return new Wait(WorkerHealth.NO_ACKNOWLEDGEMENT, acknowledgement.getAsLong());
    }
    long progress = fetcher.progress();
    return events.peek(
        state -> state.currentWait(events.now(), progress),
        new Wait(WorkerHealth.NO_FETCH, progress));
  }

  @Override
  public CompletableFuture<Void> terminated() {
    return whenTerminated(() -> null);
  }

  /**
   * Returns a future for the application, whose dependents run as callbacks. That must hold in any
   * thread, since one that merely waits for {@link #terminated} may help to run its dependents.
   */
  private <T extends @Nullable Object> CompletableFuture<T> whenTerminated(Supplier<T> result) {
    CompletableFuture<T> own = new CompletableFuture<>();
    terminated.thenRun(() -> CurrentTask.runCallback(() -> own.complete(result.get())));
    return own;
  }

  private void terminate() {
    CurrentTask.runCallback(() -> terminated.complete(null));
  }

  @Override
  public void join() throws InterruptedException {
    try {
      terminated.get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @Override
  public CompletableFuture<Boolean> stopAsync() {
    beginStop(options.grace());
    return whenTerminated(state::endedInTime);
  }

  private void beginStop(Duration grace) {
    CurrentTask caller = CurrentTask.of(this);
    if (caller == null) {
      stopWithin(grace);
    } else {
      events.send(state -> state.onStopByHandler(Request.nanos(grace), caller.jobs()));
    }
  }

  @Override
  public void stopWithin(Duration grace) {
    events.send(state -> state.onStop(Request.nanos(grace)));
  }

  @Override
  public boolean stop(Duration grace) throws InterruptedException {
    beginStop(grace);
    if (!CurrentTask.exists()) {
      awaitEnd();
    }
    return terminated.isDone() && state.endedInTime();
  }

  /** This thread delivers the deadlines too, since a callback may have blocked the timer. */
  @Override
  public void awaitEnd() throws InterruptedException {
    InterruptedException interrupt = null;
    while (true) {
      long wakeAt = events.ask(state -> state.hasEnded() ? -1 : state.wakeAt());
      if (wakeAt < 0) {
        break;
      }
      try {
        terminated.get(wakeAt - events.now(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        interrupt = e;
        stopWithin(Duration.ZERO);
      } catch (TimeoutException | ExecutionException due) {
        // The next round delivers the deadline.
      }
    }
    terminate();
    if (interrupt != null) {
      throw interrupt;
    }
  }

  @Override
  public void close() {
    try {
      stop(options.grace());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return "worker " + options.name();
  }

  private final class Actions implements WorkerActions {
    @Override
    public void fetch(Fetch fetch) {
      fetcher.fetch(fetch);
    }

    @Override
    public void cancelFetch(Fetch fetch) {
      fetcher.cancel(fetch);
    }

    @Override
    public void startThread() {
      options.threads().start(runner::runJobs).exceptionally(this::onThreadNotStarted);
    }

    private @Nullable Void onThreadNotStarted(Throwable problem) {
      options.warnings().warn("cannot start a handler thread", Futures.cause(problem));
      events.send(WorkerState::onThreadNotStarted);
      return null;
    }

    @Override
    public void renew(List<LeasedJob> jobs, long sentAt) {
      leases.renew(jobs, sentAt);
    }

    @Override
    public void check(List<LeasedJob> jobs) {
      leases.check(jobs);
    }

    @Override
    public void release(List<LeasedJob> jobs) {
      outcomes.release(jobs);
    }

    @Override
    public void interrupt(LeasedJob job) {
      job.abort();
    }

    @Override
    public void interruptHooks() {
      hooks.interruptAll();
    }

    @Override
    public void abortLost(LeasedJob job) {
      leases.abortLost(job);
    }

    @Override
    public void timeOut(LeasedJob job, Limit limit) {
      TimeoutException timeout = new TimeoutException("the handler exceeded " + describe(limit));
      HandlerCall call = job.call;
      if (call != null) {
        timeout.setStackTrace(call.stackTrace());
      }
      failAndInterrupt(job, timeout);
    }

    @Override
    public void giveUp(LeasedJob job, Limit limit, boolean wasUnfinished) {
      DoNotRetryException reason = sender.reasonToGiveUp(job, describe(limit));
      if (wasUnfinished) {
        failAndInterrupt(job, reason);
      }
      sender.giveUp(job, reason);
    }

    private void failAndInterrupt(LeasedJob job, Throwable failure) {
      try {
        outcomes.report(job, failure);
      } catch (RuntimeException | Error e) {
        events.send(state -> state.onReported(List.of(job))); // its lease will expire
        throw e;
      } finally {
        job.abort();
      }
    }

    private String describe(Limit limit) {
      return switch (limit) {
        case OF_WORKER -> "its time limit of " + options.timeLimit();
        case OF_SERVER -> "the TIMELIMIT of its job or queue";
        case GRACE -> "the grace period of its worker";
      };
    }

    @Override
    public void logDiscarded(LeasedJob job) {
      String why = "it has no lease, and its worker has stopped before it could start";
      options.warnings().warn(job + " is lost: " + why, null);
    }

    @Override
    public void end() {
      terminate();
    }

    @Override
    public void allAnswered() {
      answered.complete(null);
    }
  }
}
