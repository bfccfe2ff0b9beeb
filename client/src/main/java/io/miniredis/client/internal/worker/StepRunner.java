package io.miniredis.client.internal.worker;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.QueueException;
import io.miniredis.client.Steps;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.connection.Request;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the {@link Steps} of one delivery, which may run in any threads, and decides how the
 * delivery ends.
 *
 * <ul>
 *   <li>Once a step has to wait, or has failed without a stored outcome, no further step begins:
 *       each throws a {@link Suspension}, and runs in a later delivery.
 *   <li>The delivery ends only when the steps that have begun are stored.
 *   <li>A step that can never be stored makes the job dead, whatever the handler catches.
 * </ul>
 */
final class StepRunner {
  private record RunningStep(String name, InterruptWatch watch) {}

  /** The transient failure of a step, or its interruption by the handler. */
  private record Failure(String step, Throwable cause, boolean isInterruption) {
    Suspension signal() {
      return new Suspension(step, null, cause);
    }
  }

  final StepFailures failures = new StepFailures();

  /** Whether this delivery has stored a step's outcome, which resets the attempt count to 1. */
  volatile boolean hasRenewedAttempts;

  private final LeasedJob job;
  private final RetryingSender sender;
  private final Worker worker;
  private final WorkerEvents events;
  private final CompletableFuture<Void> aborted = new CompletableFuture<>();
  private final CompletableFuture<Void> allStored = new CompletableFuture<>();
  private final AtomicInteger waitingForMemory = new AtomicInteger(); // threads
  private final List<RunningStep> running = new ArrayList<>();
  private @Nullable Suspension suspension;
  private @Nullable Thread suspender;
  private @Nullable Failure failure;
  private @Nullable DoNotRetryException fatal;
  private boolean handlerEnded;

  /**
   * The threads in which a step has failed or was refused. Any outer step still running in such a
   * thread counts as incomplete.
   */
  private final Set<Thread> unwinding = new HashSet<>();

  StepRunner(Worker worker, LeasedJob job, RetryingSender sender, WorkerEvents events) {
    this.job = job;
    this.sender = sender;
    this.worker = worker;
    this.events = events;
  }

  /**
   * Throws if no new step may begin, because the delivery has failed, was suspended, or has lost
   * its lease. A step nested in a running one may still begin, so that the outer one can finish.
   */
  synchronized void checkOpen() {
    if (fatal != null) {
      throw new DoNotRetryException(String.valueOf(fatal.getMessage()), fatal.getCause());
    }
    if (job.lost || job.isAborted()) {
      throw job.notLeased();
    }
    if (isInsideStep()) {
      checkWorkComplete();
      return;
    }
    running.forEach(this::failIfInterrupted);
    checkNotFailed();
    if (suspension != null) {
      throw suspension.again();
    }
    if (handlerEnded) {
      throw new IllegalStateException("the handler of " + job + " has ended");
    }
  }

  private void failIfInterrupted(RunningStep step) {
    if (step.watch.wasInterrupted()) { // its work may notice that late, or never
      recordFailure(
          new Failure(
              step.name,
              new CancellationException(
                  "step "
                      + LogText.escape(step.name)
                      + " was interrupted: put timeouts inside its work"),
              true));
    }
  }

  /** Runs the body of the named step, or throws if no new step may begin. */
  <T extends @Nullable Object> T call(String name, Supplier<T> body) {
    return within(begin(name), body);
  }

  /**
   * Runs a step that only stores a cursor (checkpoint). Unlike {@link #call}, it is allowed even if
   * another thread has suspended the delivery, since the work is already done.
   */
  void runStore(String name, Runnable body) {
    this.<@Nullable Void>within(
        beginStore(name),
        () -> {
          body.run();
          return null;
        });
  }

  private <T extends @Nullable Object> T within(RunningStep step, Supplier<T> body) {
    try {
      return CurrentTask.step(worker, job.raw).call(body::get);
    } finally {
      end(step);
    }
  }

  private synchronized RunningStep begin(String name) {
    checkOpen();
    return register(name);
  }

  private synchronized RunningStep beginStore(String name) {
    if (handlerEnded || failure != null || !isSuspendedByAnotherThread()) {
      checkOpen();
    }
    return register(name);
  }

  private RunningStep register(String name) {
    RunningStep step = new RunningStep(name, new InterruptWatch());
    running.add(step);
    return step;
  }

  private synchronized void end(RunningStep step) {
    // A handler that has cancelled this step's task never sees the outcome, even if it is stored.
    if (!CurrentTask.runs(CurrentTask.Kind.HANDLER, job.raw)) {
      failIfInterrupted(step);
    }
    step.watch.stop();
    running.remove(step);
    if (handlerEnded && running.isEmpty()) {
      allStored.complete(null);
    }
  }

  private boolean isInsideStep() {
    return CurrentTask.runs(CurrentTask.Kind.STEP, job.raw);
  }

  /** Throws if a step has ended the delivery with a transient failure. */
  synchronized void checkNotFailed() {
    if (failure != null) {
      unwinding.add(Thread.currentThread());
      throw failure.signal();
    }
  }

  /**
   * Throws if a nested step has failed transiently in this thread, and the enclosing step's code
   * has swallowed the exception. The enclosing step must then not count as complete.
   */
  synchronized void checkWorkComplete() {
    if (failure != null && unwinding.contains(Thread.currentThread())) {
      throw failure.signal();
    }
  }

  /**
   * Records that a step's code has thrown, so that this delivery of the job fails. Returns the
   * {@code Suspension} that the caller must throw to unwind the handler.
   */
  synchronized Suspension fail(String name, Throwable thrown) {
    Suspension nested = ErrorText.find(thrown, Suspension.class);
    if (nested != null) {
      return nested.again();
    }
    if (thrown instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    boolean isInterruption =
        Thread.currentThread().isInterrupted()
            || ErrorText.find(thrown, InterruptedException.class) != null;
    Failure failed = new Failure(name, thrown, isInterruption);
    recordFailure(failed);
    unwinding.add(Thread.currentThread());
    return failed.signal();
  }

  /**
   * Records a step's failure as the outcome of the delivery, unless one is already recorded. An
   * interruption yields to any other failure or suspension, since a task scope interrupts its other
   * tasks whenever one fails or waits.
   */
  private void recordFailure(Failure next) {
    if (next.isInterruption
        ? failure == null && suspension == null
        : failure == null || failure.isInterruption) {
      failure = next;
    }
  }

  private boolean isSuspendedByAnotherThread() {
    return suspender != null && !suspender.equals(Thread.currentThread());
  }

  /**
   * Throws if the job cannot be suspended here: inside another step's work, or while another thread
   * already waits in a step.
   */
  synchronized void checkMayWait(String name) {
    if (isInsideStep()) {
      throw recordFatal(
          new DoNotRetryException(
              "step "
                  + LogText.escape(name)
                  + " waits inside the work of another step, which would run twice: move it out"));
    }
    if (suspension != null && isSuspendedByAnotherThread()) {
      throw recordFatal(
          new DoNotRetryException(
              "the steps "
                  + LogText.escape(suspension.step)
                  + " and "
                  + LogText.escape(name)
                  + " wait at the same time, but a job waits in one step at a time:"
                  + " call them one after the other, or pass all children to one gather"));
    }
    checkOpen();
  }

  /**
   * Marks the delivery as suspended, and returns the error to throw to unwind the handler. Once
   * that has ended, the worker sends {@code request}, if any.
   */
  synchronized Suspension suspend(String name, @Nullable Request<String> request) {
    checkMayWait(name);
    suspender = Thread.currentThread();
    suspension = new Suspension(name, request, null);
    return suspension;
  }

  /**
   * Records a fatal error, and returns it for the caller to throw. The job becomes dead when its
   * handler ends, even if the handler catches the exception.
   */
  synchronized DoNotRetryException recordFatal(DoNotRetryException reason) {
    if (fatal == null) {
      fatal = reason;
    }
    return reason;
  }

  /**
   * Sends a command for the named step, and blocks until its reply arrives, retrying after
   * transient errors. Throws if the job is aborted meanwhile. Ignores interrupts.
   */
  <R> R send(String name, Request<R> request) {
    CompletableFuture<Void> serverFull = new CompletableFuture<>();
    CompletableFuture<R> reply =
        sender.send(
            List.of(job),
            request,
            () -> {
              if (request.waitsForMemory()) {
                serverFull.complete(null);
              }
            });
    waitFor(CompletableFuture.anyOf(reply, serverFull));
    if (serverFull.isDone()) {
      waitWithoutSlot(reply);
    }
    if (!reply.isDone()) {
      request.abandon(job.notLeased());
      throw job.notLeased();
    }
    try {
      return Futures.await(reply);
    } catch (QueueException e) {
      if (e instanceof NotLeasedException
          || e.getCause() instanceof NotLeasedException
          || e instanceof NoSuchQueueException) {
        events.send(state -> state.onLeaseLost(job));
      }
      throw RetryingSender.isPermanentError(e)
          ? recordFatal(RetryingSender.permanentFailure("step " + name, e))
          : e;
    }
  }

  /**
   * Waits for the reply to a command that the server keeps refusing for lack of memory. Gives up
   * the handler's slot meanwhile, since only finishing other jobs frees memory.
   */
  private void waitWithoutSlot(CompletableFuture<?> reply) {
    if (waitingForMemory.getAndIncrement() == 0) {
      events.send(WorkerState::onParked);
    }
    waitFor(reply);
    if (waitingForMemory.decrementAndGet() == 0) {
      CompletableFuture<Void> slot = new CompletableFuture<>();
      events.send(state -> state.onUnparking(() -> slot.complete(null)));
      waitFor(slot);
    }
  }

  private void waitFor(CompletableFuture<?> event) {
    if (!job.isAborted()) {
      CompletableFuture.anyOf(event, aborted).exceptionally(problem -> null).join();
    }
  }

  /** Ends all waits, since the job is cancelled, lost or out of time. */
  void abort() {
    aborted.complete(null);
  }

  /**
   * Waits for the steps that still run in other threads.
   *
   * @param thrown what the handler has thrown, if anything
   * @return the outcome of the delivery: a failure, a {@link Suspension}, or null for success
   */
  @Nullable Throwable finish(@Nullable Throwable thrown) {
    boolean hasWork;
    synchronized (this) {
      handlerEnded = true;
      hasWork = !running.isEmpty();
    }
    if (hasWork) {
      waitFor(allStored);
    }
    Throwable outcome = decideOutcome(thrown);
    return outcome == null ? null : failures.prepareReport(outcome);
  }

  private synchronized @Nullable Throwable decideOutcome(@Nullable Throwable thrown) {
    if (fatal != null) {
      return fatal;
    }
    boolean handlerFailed = thrown != null && !Suspension.isIn(thrown);
    if (failure != null && !(failure.isInterruption && handlerFailed)) {
      return failures.blame(failure.cause, failure.step, false);
    }
    if (suspension == null) {
      return thrown;
    }
    if (thrown == null) {
      return new DoNotRetryException(
          "the handler returned although its job has to wait in step "
              + LogText.escape(suspension.step)
              + ": the JobSuspension of that step must reach the worker, also from another thread");
    }
    return handlerFailed ? thrown : suspension;
  }
}
