package io.miniredis.client.internal.queue;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.BlockingCommand;
import io.miniredis.client.internal.connection.Connections;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.connection.RequestRouter;
import io.miniredis.client.internal.connection.WaitArguments;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Combines all callers that wait for jobs of the same queues with the same lease into one blocking
 * Q.GET, whose COUNT covers them all. Callers are served in order of arrival. The job for a
 * cancelled caller goes to the next one, or back to the head of the queue if there is none.
 */
public final class PendingGets {
  private static final Logger LOG = LoggerFactory.getLogger(PendingGets.class);
  public static final int MAX_COUNT = 2000;

  private final Connections connections;
  private final CommandArgs<byte[], byte[]> sharedArguments;

  private final Runnable mayBeLost;
  private final Runnable mayBeIdle;
  private final boolean ofWorker;
  private final ReentrantLock lock = new ReentrantLock();
  private final LinkedHashSet<Getter> getters = new LinkedHashSet<>();
  private volatile @Nullable BlockingCommand<List<RawJob>> wait;
  private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);
  private volatile boolean closed;

  /**
   * Creates the shared Q.GET state for the queues with these keys.
   *
   * @param leaseMillis negative for the queue's own lease
   * @param worker the worker's name, sent as CONSUMER; null for other callers
   * @param mayBeLost called when the server may have lost the queues
   * @param mayBeIdle called when a caller has left or a command has ended
   */
  PendingGets(
      Connections connections,
      List<byte[]> keys,
      long leaseMillis,
      @Nullable String worker,
      Runnable mayBeLost,
      Runnable mayBeIdle) {
    this.connections = connections;
    this.sharedArguments = GetArguments.shared(keys, leaseMillis);
    if (worker != null) {
      sharedArguments.add("CONSUMER").add(Utf8.bytes(worker));
    }
    this.ofWorker = worker != null;

    this.mayBeLost = mayBeLost;
    this.mayBeIdle = mayBeIdle;
  }

  /**
   * Waits for one to {@code maxJobs} jobs. The future may be cancelled, or completed by the caller.
   */
  CompletableFuture<List<RawJob>> take(int maxJobs) {
    return take(maxJobs, 0);
  }

  /**
   * Like {@link #take(int)}, and adds up to {@code prefetch} jobs that may wait. If {@code maxJobs}
   * is 0, it does not block. It returns no job then, or after {@link #unblock}, if there is none.
   * For a worker, which is the only caller of its instance.
   */
  public CompletableFuture<List<RawJob>> take(int maxJobs, int prefetch) {
    Getter getter = new Getter(maxJobs, prefetch);
    lock.lock();
    try {
      getters.add(getter);
    } finally {
      lock.unlock();
    }
    sendGet();
    getter.whenComplete((jobs, problem) -> onCallerDone(getter));
    return getter;
  }

  /** Makes the Q.GET for the present callers reply now, or as soon as it has been started. */
  public void unblock() {
    BlockingCommand<?> running;
    lock.lock();
    try {
      getters.forEach(getter -> getter.unblocked = true);
      running = wait;
    } finally {
      lock.unlock();
    }
    if (running != null) {
      running.cancel();
    }
  }

  /**
   * Ends the running Q.GET, sends no further one, and fails the callers. Jobs that are on their way
   * go back to the server. Only those without a lease still reach a caller, since they would be
   * lost.
   *
   * @return completes when the server has answered all of that
   */
  public CompletableFuture<Void> close() {
    CompletableFuture<Void> answered;
    lock.lock();
    try {
      closed = true;
      answered = idle;
    } finally {
      lock.unlock();
    }
    unblock();
    return answered;
  }

  /** The Q.GET that is running, if any. */
  public @Nullable BlockingCommand<?> command() {
    return wait;
  }

  /** Sends a Q.GET, unless one is running or there are no callers. */
  private void sendGet() {
    BlockingCommand<List<RawJob>> started;
    boolean unblocked;
    CompletableFuture<Void> over = new CompletableFuture<>();
    lock.lock();
    try {
      if (wait != null || getters.isEmpty()) {
        return;
      }
      unblocked = getters.getFirst().unblocked;
      started = closed ? null : startGet();
      wait = started;
      idle = closed ? idle : over;
    } finally {
      lock.unlock();
    }
    if (started == null) {
      failAll(new QueueConnectionException("the client is closed", null));
      return;
    }
    if (unblocked) {
      started.cancel();
    }
    started
        .result()
        .whenComplete((jobs, problem) -> {
          if (problem == null) {
            distribute(jobs).whenComplete((nothing, failure) -> over.complete(null));
          } else {
            failAll(problem);
            over.complete(null);
          }
        });
  }

  private BlockingCommand<List<RawJob>> startGet() {
    int prefetch = getters.getFirst().prefetch;
    WaitArguments arguments =
        new WaitArguments(new GetArguments(sharedArguments, wanted(), prefetch));
    return BlockingCommand.start(
        connections, new Request<>(CommandName.GET, arguments, true, Replies::jobs), mayBeLost);
  }

  private int wanted() {
    int count = 0;
    for (Getter getter : getters) {
      count += Math.min(getter.maxJobs, MAX_COUNT - count);
      if (count >= MAX_COUNT) {
        break;
      }
    }
    return count;
  }

  /** Hands jobs to the callers. Completes when those without a caller were returned. */
  private CompletableFuture<Void> distribute(List<RawJob> jobs) {
    if (closed && !jobs.stream().allMatch(RawJob::isAtMostOnce)) {
      return release(
              connections.router(), jobs.stream().filter(job -> !job.isAtMostOnce()).toList())
          .thenCompose(released -> distribute(jobs.stream().filter(RawJob::isAtMostOnce).toList()));
    }
    List<RawJob> left = jobs;
    Getter worker = jobs.isEmpty() && ofWorker ? pollGetter() : null;
    if (worker != null) {
      worker.complete(List.of()); // it decides about its next fetch
    }
    while (!left.isEmpty()) {
      Getter getter = pollGetter();
      if (getter == null) {
        return release(connections.router(), left)
            .thenRun(this::sendNextGet); // the next Q.GET must get the returned jobs first
      }
      int count = Math.min(Math.min(getter.maxJobs, left.size()) + getter.prefetch, left.size());
      if (getter.complete(left.subList(0, count))) {
        left = left.subList(count, left.size());
      }
    }
    sendNextGet();
    return CompletableFuture.completedFuture(null);
  }

  /** Gives back jobs that no caller wants any more. The future never fails. */
  static CompletableFuture<Void> release(RequestRouter router, List<RawJob> jobs) {
    return Acknowledgements.releaseInOrder(router, jobs, PendingGets::loggedRelease)
        .exceptionally(problem -> null);
  }

  private static Request<String> loggedRelease(RawJob job) {
    Request<String> request = Acknowledgements.release(job);
    request.result.whenComplete((where, problem) -> {
      if (problem != null) {
        LOG.debug("job {} could not be released: {}", LogText.escape(job.id()), problem.toString());
      }
    });
    return request;
  }

  /** Removes and returns the caller that has waited longest, or null. */
  private @Nullable Getter pollGetter() {
    lock.lock();
    try {
      Getter first = getters.isEmpty() ? null : getters.getFirst();
      getters.remove(first);
      return first;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Marks the current Q.GET as finished, and sends another if callers are still waiting for jobs.
   */
  private void sendNextGet() {
    lock.lock();
    try {
      wait = null;
    } finally {
      lock.unlock();
    }
    mayBeIdle.run();
    sendGet();
  }

  boolean isIdle() {
    lock.lock();
    try {
      return wait == null && getters.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  private void failAll(Throwable problem) {
    if (problem instanceof NoSuchQueueException) {
      mayBeLost.run();
    }
    List<Getter> all;
    lock.lock();
    try {
      wait = null;
      all = new ArrayList<>(getters);
      getters.clear();
    } finally {
      lock.unlock();
    }
    mayBeIdle.run();
    for (Getter getter : all) {
      getter.completeExceptionally(Futures.cause(problem));
    }
  }

  private void onCallerDone(Getter getter) {
    BlockingCommand<List<RawJob>> toCancel = null;
    lock.lock();
    try {
      if (getters.remove(getter) && getters.isEmpty()) {
        toCancel = wait; // serves callers that arrive before it ends
      }
    } finally {
      lock.unlock();
    }
    if (toCancel == null) {
      mayBeIdle.run();
    } else {
      toCancel.cancel();
    }
  }

  private static final class Getter extends CompletableFuture<List<RawJob>> {
    final int maxJobs;
    final int prefetch;
    boolean unblocked;

    Getter(int maxJobs, int prefetch) {
      this.maxJobs = maxJobs;
      this.prefetch = prefetch;
    }
  }
}
