package io.miniredis.client.internal;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.QueueException;
import io.miniredis.client.Steps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link Steps} of one delivery, in any threads, so that no finished work is lost.
 *
 * <ul>
 *   <li>The delivery ends only when the steps that have begun are stored.
 *   <li>Once the job has to wait, no further step begins: it throws the suspension again, and runs
 *       in a later delivery.
 *   <li>A step that can never be stored makes the job dead, whatever the handler catches.
 *   <li>So does going on from a step that the handler has interrupted. The interrupted thread may
 *       notice that late, so the end of a delivery that would be replayed checks again.
 * </ul>
 */
final class StepRunner {
  /** The places of a worker's concurrent handlers. */
  interface Places {
    /** Lets another handler run in the caller's place. */
    void leave();

    /** Completes when the caller has a place again. */
    CompletableFuture<Void> reenter();
  }

  final StepFailures failures;

  /** Whether a step has succeeded, which makes this delivery the first attempt at the next. */
  volatile boolean hasRenewedAttempts;

  private final LeasedJob job;
  private final RetryingSender stores;
  private final Places places;
  private final Runnable loseLease;
  private final CompletableFuture<Void> aborted = new CompletableFuture<>();
  private final CompletableFuture<Void> allStored = new CompletableFuture<>();
  private final AtomicInteger waitingForMemory = new AtomicInteger(); // threads
  private final List<Thread> working = new ArrayList<>(); // once for each running step
  private @Nullable Suspension suspension;
  private @Nullable Thread suspender;
  private boolean isSuspendedByTask; // a task scope then interrupts its other tasks
  private @Nullable DoNotRetryException fatal;
  private boolean handlerEnded;
  private boolean hasPassedInterruption;

  StepRunner(
      LeasedJob job, Thread handler, RetryingSender stores, Places places, Runnable loseLease) {
    this.job = job;
    this.failures = new StepFailures(handler);
    this.stores = stores;
    this.places = places;
    this.loseLease = loseLease;
  }

  /** Throws unless a step may begin. One inside a running step is part of that step's work. */
  synchronized void checkOpen() {
    if (fatal != null) {
      throw new DoNotRetryException(String.valueOf(fatal.getMessage()), fatal.getCause());
    }
    if (job.lost || job.isAborted()) {
      throw job.notLeased();
    }
    if (working.contains(Thread.currentThread())) {
      return;
    }
    if (suspension != null) {
      throw suspension.again();
    }
    if (handlerEnded) {
      throw new IllegalStateException("the handler of " + job + " has ended");
    }
  }

  /** Begins the work of a step, which {@link #end} must follow. */
  synchronized void begin() {
    checkOpen();
    working.add(Thread.currentThread());
  }

  /** Like {@link #begin}, for work that is done: another thread's suspension does not refuse it. */
  synchronized void beginStore() {
    if (handlerEnded || !isSuspendedByAnotherThread()) {
      checkOpen();
    }
    working.add(Thread.currentThread());
  }

  synchronized void end() {
    working.remove(Thread.currentThread());
    if (handlerEnded && working.isEmpty()) {
      allStored.complete(null);
    }
  }

  /** Whether the step that this thread has begun is inside the work of another. */
  synchronized boolean isNested() {
    return Collections.frequency(working, Thread.currentThread()) > 1;
  }

  /**
   * Returns what a step throws for an exception of its work. One that only tells of the end of the
   * delivery, or of a cancellation, is no outcome of the step.
   */
  synchronized RuntimeException failed(String name, Exception thrown, int passedAtStart) {
    List<Throwable> chain = ErrorText.chain(thrown);
    boolean isOpen = fatal == null && !job.lost && !job.hasEnded() && !job.isAborted();
    if (isOpen && chain.stream().noneMatch(Suspension.class::isInstance)) {
      if (chain.stream().noneMatch(InterruptedException.class::isInstance)) {
        return failures.add(name, thrown, Set.copyOf(working));
      }
      if (!isNested() && !isSuspendedByTask) {
        failures.addInterrupted(name, passedAtStart, Set.copyOf(working));
      }
    }
    if (thrown instanceof RuntimeException unchecked) {
      return unchecked;
    }
    if (thrown instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    CancellationException cancelled =
        new CancellationException("step " + name + " was interrupted");
    cancelled.initCause(thrown);
    return cancelled;
  }

  /** Throws if this thread goes on from a step that the handler has interrupted. */
  synchronized void checkNotInterrupted() {
    String step = failures.interruptedBefore(false, isNested());
    if (step != null) {
      throw fatal(wentOnFrom(step));
    }
  }

  /** Notes that this thread has stored the value of a step. */
  synchronized void succeeded() {
    hasRenewedAttempts = true;
    hasPassedInterruption |= failures.interruptedBefore(false, isNested()) != null;
  }

  private static DoNotRetryException wentOnFrom(String step) {
    return new DoNotRetryException(
        "the handler has gone on after it interrupted step "
            + step
            + ", which a replay would run again: let the step finish, or put the timeout inside"
            + " its work, throw a TimeoutException there, and catch StepFailedException");
  }

  private boolean isSuspendedByAnotherThread() {
    return suspender != null && !suspender.equals(Thread.currentThread());
  }

  /** Throws unless the job may begin to wait in a step. */
  synchronized void checkMayWait(String name) {
    if (working.contains(Thread.currentThread())) {
      throw fatal(
          new DoNotRetryException(
              "step "
                  + name
                  + " waits inside the work of another step, which would run twice: move it out"));
    }
    if (suspension != null && isSuspendedByAnotherThread()) {
      throw fatal(
          new DoNotRetryException(
              "the steps "
                  + suspension.step
                  + " and "
                  + name
                  + " wait at the same time, but a job waits in one step at a time:"
                  + " call them one after the other, or pass all children to one gather"));
    }
    checkOpen();
  }

  /** Returns the error that ends the handler. The worker then sends the command, if any. */
  synchronized Suspension suspend(String name, @Nullable Request<String> request) {
    checkMayWait(name);
    suspender = Thread.currentThread();
    isSuspendedByTask = !failures.isHandlerThread();
    suspension = new Suspension(name, request);
    return suspension;
  }

  /** Returns an exception after making it the outcome of the delivery. */
  synchronized DoNotRetryException fatal(DoNotRetryException failure) {
    if (fatal == null) {
      fatal = failure;
    }
    return failure;
  }

  /** Sends a command of a step until it is answered, or the job is aborted. Ignores interrupts. */
  <R> R send(String name, Request<R> request) {
    CompletableFuture<Void> serverFull = new CompletableFuture<>();
    CompletableFuture<R> reply =
        stores.send(
            List.of(job),
            request,
            () -> {
              if (request.waitsForMemory()) {
                serverFull.complete(null);
              }
            });
    waitFor(CompletableFuture.anyOf(reply, serverFull));
    if (serverFull.isDone()) {
      waitWithoutPlace(reply);
    }
    if (!reply.isDone()) {
      request.abandon(job.notLeased());
      throw job.notLeased();
    }
    try {
      return DefaultQueue.await(reply);
    } catch (QueueException e) {
      if (e instanceof NotLeasedException
          || e.getCause() instanceof NotLeasedException
          || e instanceof NoSuchQueueException) {
        loseLease.run();
      }
      throw RetryingSender.isPermanentError(e)
          ? fatal(RetryingSender.refused("step " + name, e))
          : e;
    }
  }

  /** Only other jobs can free the memory, so they need this handler's place. */
  private void waitWithoutPlace(CompletableFuture<?> reply) {
    if (waitingForMemory.getAndIncrement() == 0) {
      places.leave();
    }
    waitFor(reply);
    if (waitingForMemory.decrementAndGet() == 0) {
      waitFor(places.reenter());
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
      hasWork = !working.isEmpty();
    }
    if (hasWork) {
      waitFor(allStored);
    }
    Throwable outcome = outcome(thrown);
    return outcome == null ? null : failures.verdict(outcome);
  }

  private synchronized @Nullable Throwable outcome(@Nullable Throwable thrown) {
    if (fatal != null) {
      return fatal;
    }
    String interrupted = failures.interruptedBefore(true, false);
    if (interrupted != null && thrown != null && (suspension != null || hasPassedInterruption)) {
      return wentOnFrom(interrupted);
    }
    if (suspension == null) {
      return thrown;
    }
    if (thrown == null) {
      return new DoNotRetryException(
          "the handler returned although its job has to wait in step "
              + suspension.step
              + ": the JobSuspension of that step must reach the worker, also from another thread");
    }
    return ErrorText.chain(thrown).stream().anyMatch(Suspension.class::isInstance)
        ? suspension
        : thrown;
  }
}
