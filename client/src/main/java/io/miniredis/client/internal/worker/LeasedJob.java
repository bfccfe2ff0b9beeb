package io.miniredis.client.internal.worker;

import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.Steps;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.RawJob;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of one delivery in a {@link Worker}. The handler's thread, the heartbeat and the time
 * limit share it, and whichever calls {@link #end} first reports the outcome.
 */
final class LeasedJob {
  final RawJob raw;
  final String queue;

  /** When the job arrived, by {@link System#nanoTime}. */
  final long fetchedAt;

  /** When the lease was last granted or renewed, by {@link System#nanoTime}. */
  volatile long leasedAt;

  /** Whether the lease was lost, so that the job may run elsewhere. */
  volatile boolean lost;

  /** Whether the job must not start, because its queue or group is paused or its worker stops. */
  volatile boolean withheld;

  /** Whether the job's handler has stopped its own worker. */
  volatile boolean hasStoppedWorker;

  /** Whether an extension of the lease waits for its reply. */
  volatile boolean extending;

  /** Whether a handler thread is in charge of the job. */
  volatile boolean hasThread;

  /** Cancels the timer that asks the server whether the time limit is about to end the lease. */
  volatile Runnable cancelLimitCheck = () -> {};

  /**
   * The position in the list of {@link LeaseRenewer}, guarded by its lock; negative after the
   * removal.
   */
  int index;

  /** The latest call of the handler with this job. */
  volatile @Nullable HandlerCall call;

  /** The encoded result that the handler has left, if any. Only its thread uses this. */
  byte @Nullable [] result;

  /** Why this job of a batch has failed, if it has. Only the handler's thread uses this. */
  @Nullable Throwable failure;

  /** The factory for this job's {@code Steps}. The worker sets it before the handler runs. */
  @Nullable Function<LeasedJob, Steps> newSteps;

  private @Nullable Steps steps;
  private boolean handlerEnded;

  /** Coordinates the steps of this delivery; null until the handler asks for its steps. */
  volatile @Nullable StepRunner stepRunner;

  /**
   * When the job reaches its time limit, by {@link System#nanoTime}. Null until the server reveals
   * the limit by granting a shorter lease extension than requested.
   */
  volatile @Nullable Long limitAt;

  private final AtomicBoolean ended = new AtomicBoolean();
  private @Nullable CompletableFuture<Optional<Throwable>> death; // null unless it has failed
  private volatile boolean aborted;

  LeasedJob(RawJob raw, long fetchedAt) {
    this.raw = raw;
    this.queue = raw.queue();
    this.fetchedAt = fetchedAt;
    this.leasedAt = fetchedAt;
  }

  /** Returns the number of this attempt: the delivery count, or 1 once a step has ended. */
  int attempt() {
    StepRunner steps = stepRunner;
    return steps != null && steps.hasRenewedAttempts ? 1 : raw.deliveries();
  }

  Job<byte[]> encoded() {
    return raw.decode(Codec.bytes());
  }

  /** Returns the job as its handler gets it. */
  <T> Job<T> decode(Codec<T> codec) {
    return raw.decode(codec, this::steps);
  }

  private synchronized Steps steps() {
    if (steps == null) {
      if (handlerEnded) {
        throw new IllegalStateException("the handler of " + this + " has ended");
      }
      steps = Objects.requireNonNull(newSteps).apply(this);
    }
    return steps;
  }

  /**
   * Records that the handler has ended. Returns its {@link StepRunner}, or null if it never used
   * steps.
   */
  synchronized @Nullable StepRunner endSteps() {
    handlerEnded = true;
    return stepRunner;
  }

  /** Whether the calling thread runs the job's handler, or one of its steps. */
  boolean runsInCurrentThread() {
    HandlerCall running = call;
    StepRunner steps = stepRunner;
    return (running != null && running.thread.equals(Thread.currentThread()))
        || (steps != null && steps.isInsideStep());
  }

  long leaseNanos() {
    return TimeUnit.MILLISECONDS.toNanos(raw.leaseMillis());
  }

  /** Interrupts the job's handler, now or when it starts, and ends the waits of its steps. */
  void abort() {
    aborted = true;
    HandlerCall running = call;
    if (running != null) {
      running.interruptIfAborted();
    }
    StepRunner waiting = stepRunner;
    if (waiting != null) {
      waiting.abort();
    }
  }

  NotLeasedException notLeased() {
    return new NotLeasedException("this delivery of " + this + " has ended", List.of(raw.id()));
  }

  boolean isAborted() {
    return aborted;
  }

  /**
   * Marks the job as ended. Returns true for the first caller only, which then reports the outcome.
   */
  boolean end() {
    return ended.compareAndSet(false, true);
  }

  /**
   * Marks the job as ended with a failure. The first caller to end the job gets the future on which
   * {@link #awaitDeath} waits, and must complete it; later callers get null.
   */
  synchronized @Nullable CompletableFuture<Optional<Throwable>> endWithFailure() {
    if (!end()) {
      return null;
    }
    death = new CompletableFuture<>();
    return death;
  }

  /**
   * Waits for the server's reply to this job's failure. Returns the exception if the job is now
   * dead; empty if it has not failed, or will be retried.
   */
  Optional<Throwable> awaitDeath() {
    CompletableFuture<Optional<Throwable>> outcome;
    synchronized (this) {
      outcome = death;
    }
    return outcome == null ? Optional.empty() : outcome.join();
  }

  boolean hasEnded() {
    return ended.get();
  }

  @Override
  public String toString() {
    return JobName.of(raw.id(), queue, raw.headers());
  }
}
