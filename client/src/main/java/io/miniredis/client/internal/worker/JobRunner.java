package io.miniredis.client.internal.worker;

import io.miniredis.client.Worker;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.RawJob;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The work of a {@link Worker}'s threads: each asks the {@link WorkerState} for jobs, calls the
 * handler, and passes the outcomes to the {@link OutcomeReporter}. It ends when no job waits, so an
 * idle worker has no thread. A handler of single jobs is treated as one with batches of one.
 */
final class JobRunner {
  private final Worker worker;
  private final WorkerOptions options;
  private final RateLimitedLog warnings;
  private final WorkerEvents events;
  private final JobInterceptorChain interceptors;
  private final OutcomeReporter outcomes;
  private final DeadJobHooks hooks;
  private final Body body;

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

  JobRunner(
      Worker worker,
      WorkerOptions options,
      WorkerEvents events,
      JobInterceptorChain interceptors,
      OutcomeReporter outcomes,
      DeadJobHooks hooks,
      Body body) {
    this.worker = worker;
    this.options = options;
    this.warnings = options.warnings();
    this.events = events;
    this.interceptors = interceptors;
    this.outcomes = outcomes;
    this.hooks = hooks;
    this.body = body;
  }

  void runJobs() {
    CurrentTask.handler(worker, List.of()).run(this::runBatches);
  }

  private void runBatches() {
    for (List<LeasedJob> batch = next(List.of()); !batch.isEmpty(); batch = next(batch)) {
      run(batch);
    }
  }

  private List<LeasedJob> next(List<LeasedJob> finished) {
    return events.ask(state -> state.onThreadFree(finished));
  }

  private void run(List<LeasedJob> batch) {
    hooks.expect(batch);
    try {
      try {
        runParts(batch);
      } finally {
        hooks.runDue(batch);
      }
    } catch (RuntimeException | Error e) {
      events.send(state -> state.onReported(batch));
      warnings.alwaysWarn("cannot report the outcome of " + batch + ", whose lease will expire", e);
    }
  }

  private void runParts(List<LeasedJob> batch) {
    Collection<List<LeasedJob>> parts = interceptors.partition(batch);
    if (parts.size() == 1) {
      start(batch);
      return;
    }
    events.send(state -> state.onBatchSplit(batch));
    parts.forEach(part -> start(events.ask(state -> state.onPartStarting(part))));
  }

  private void start(List<LeasedJob> jobs) {
    long start = 0;
    if (options.hasListener()) {
      start = System.nanoTime();
      jobs.forEach(options.listener()::started);
    }
    invokeAndReport(jobs, start);
  }

  private void invokeAndReport(List<LeasedJob> jobs, long start) {
    if (jobs.isEmpty()) {
      return;
    }
    Throwable thrown = invoke(jobs);
    if (thrown == null || !needsBisection(jobs, thrown)) {
      report(jobs, thrown, start);
      return;
    }
    List<LeasedJob> undecided = jobs.stream().filter(job -> job.failure == null).toList();
    report(jobs.stream().filter(job -> job.failure != null).toList(), thrown, start);
    if (!undecided.isEmpty()) {
      bisect(undecided, thrown, start);
    }
  }

  /** Calls the handler once. Returns its exception, if any. */
  private @Nullable Throwable invoke(List<LeasedJob> jobs) {
    if (options.batchSize() > 1) {
      options.listener().batchStarted(jobs);
    }
    List<RawJob> raw =
        jobs.size() == 1
            ? List.of(jobs.getFirst().raw)
            : jobs.stream().map(job -> job.raw).toList();
    return CurrentTask.handler(worker, raw).call(() -> callHandler(jobs));
  }

  private @Nullable Throwable callHandler(List<LeasedJob> jobs) {
    HandlerCall call = HandlerCall.enter(jobs);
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
    call.leave();
    return failure;
  }

  /**
   * Whether a failed batch should run again in halves, to find the job that has caused the failure.
   */
  private static boolean needsBisection(List<LeasedJob> jobs, Throwable thrown) {
    return jobs.size() > 1
        && OutcomeReporter.postponement(thrown) == null
        && jobs.stream().allMatch(LeasedJob::hasLease)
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
    events.send(state -> state.onBatchSplit(jobs));
    int middle = (jobs.size() + 1) / 2;
    for (List<LeasedJob> half :
        List.of(jobs.subList(0, middle), jobs.subList(middle, jobs.size()))) {
      List<LeasedJob> startable = events.ask(state -> state.onPartStarting(half));
      Set<LeasedJob> again = Set.copyOf(startable);
      half.stream()
          .filter(job -> !again.contains(job))
          .forEach(job -> notifyListener(job, thrown, start));
      invokeAndReport(startable, start);
    }
  }

  private void report(List<LeasedJob> jobs, @Nullable Throwable thrown, long start) {
    for (LeasedJob job : jobs) {
      job.failure = job.failure == null ? thrown : job.failure;
      outcomes.pauseIfAsked(job, job.failure); // first, since other threads are starting jobs
    }
    List<LeasedJob> decisive = events.ask(state -> state.onHandlerEnded(jobs));
    for (LeasedJob job : jobs) {
      notifyListener(job, job.failure, start);
    }
    for (LeasedJob job : decisive) {
      outcomes.report(job, job.failure);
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
    } else if (OutcomeReporter.postponement(failure) != null && job.hasLease()) {
      options.listener().postponed(job, elapsed);
    } else {
      options.listener().failed(job, elapsed, failure);
    }
  }
}
