package io.miniredis.client.internal.worker;

import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.Steps;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.worker.WorkerState.State;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One delivery in a {@link Worker}. */
final class LeasedJob {
  final RawJob raw;
  final String queue;
  final long fetchedAt;

  // Only WorkerState changes the following fields, and its lock guards those that are not volatile.

  volatile State state = State.WAITING;

  /** When the job leaves its state by itself. */
  long deadline = WorkerState.NEVER;

  long startedAt;

  /** Until when the server has confirmed the lease. */
  long leaseEndsAt = WorkerState.NEVER;

  /** When the lease is due for renewal; never while a renewal waits for its reply. */
  long renewAt = WorkerState.NEVER;

  /** The server's time limit, once it has revealed that by granting a shorter lease than asked. */
  long limitAt = WorkerState.NEVER;

  /** Whether the lease was lost, so that the job may run elsewhere. */
  volatile boolean lost;

  /** Whether the job's queue or group was paused, so that its handler must not be called again. */
  boolean wasPaused;

  /** The number of the job's commands that are being retried. */
  int retries;

  /** Whether one of those holds finished work, and the server is full. */
  boolean hasRefusedWork;

  // The following fields belong to the job's handler.

  /** The latest call of the handler with this job. */
  volatile @Nullable HandlerCall call;

  /** The encoded result that the handler has left, if any. Only its thread uses this. */
  byte @Nullable [] result;

  /** Why the job has failed, if it has. Only the handler's thread uses this. */
  @Nullable Throwable failure;

  /** The factory for this job's {@code Steps}. The worker sets it before the handler runs. */
  @Nullable Function<LeasedJob, Steps> newSteps;

  private @Nullable Steps steps;
  private boolean handlerEnded;

  /** Coordinates the steps of this delivery; null until the handler asks for its steps. */
  volatile @Nullable StepRunner stepRunner;

  private volatile boolean aborted;

  LeasedJob(RawJob raw, long fetchedAt) {
    this.raw = raw;
    this.queue = raw.queue();
    this.fetchedAt = fetchedAt;
  }

  /** A job without a lease is done on delivery, so it can be neither failed nor given back. */
  boolean hasLease() {
    return !raw.isAtMostOnce();
  }

  boolean isUnstarted() {
    return state == State.WAITING || state == State.RESERVED;
  }

  /** Whether the job's fate is decided, so that the outcome of its handler does not count. */
  boolean hasEnded() {
    State current = state;
    return current == State.STORING || current == State.RETURNING || current == State.GONE;
  }

  /** Whether the job has lost an earlier lease, and so may crash this JVM. */
  boolean isSuspect() {
    return raw.isolation() >= Quarantine.SUSPECT && hasLease();
  }

  /** Whether the job stays out of batches, since it may be poison or be on its last attempt. */
  boolean runsAlone() {
    return raw.deliveries() > 1 || raw.isolation() >= Quarantine.SUSPECT;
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

  @Override
  public String toString() {
    return JobName.of(raw.id(), queue, raw.headers());
  }
}
