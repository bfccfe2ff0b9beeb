package io.miniredis.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges the jobs of one queue in batches. The first acknowledgement is sent at once, those
 * that arrive before its reply form the next batch. A single one is never delayed, and many cost
 * little.
 */
final class AckBatcher {
  private static final int MAX_BATCH = 2000;

  private final SharedConnection link;
  private final BiConsumer<LeasedJob, Throwable> lost;
  private final ReentrantLock lock = new ReentrantLock();
  private List<LeasedJob> next = new ArrayList<>();
  private final ArrayDeque<List<LeasedJob>> retries = new ArrayDeque<>();
  private boolean underWay;
  private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);

  /**
   * @param lost called with each job that could not be acknowledged, and the reason
   */
  AckBatcher(SharedConnection link, BiConsumer<LeasedJob, Throwable> lost) {
    this.link = link;
    this.lost = lost;
  }

  void done(LeasedJob job) {
    List<LeasedJob> batch;
    lock.lock();
    try {
      next.add(job);
      if (underWay) {
        return;
      }
      underWay = true;
      idle = new CompletableFuture<>();
      batch = take();
    } finally {
      lock.unlock();
    }
    send(batch);
  }

  /** Completes when all acknowledgements so far were answered or have failed. */
  CompletableFuture<Void> whenIdle() {
    lock.lock();
    try {
      return idle;
    } finally {
      lock.unlock();
    }
  }

  private List<LeasedJob> take() {
    List<LeasedJob> batch = next;
    if (batch.size() <= MAX_BATCH) {
      next = new ArrayList<>();
      return batch;
    }
    next = new ArrayList<>(batch.subList(MAX_BATCH, batch.size()));
    return new ArrayList<>(batch.subList(0, MAX_BATCH));
  }

  private void send(List<LeasedJob> batch) {
    link.send(Acknowledgements.done(new AckArguments(batch)))
        .whenComplete((count, problem) -> answered(batch, problem));
  }

  private void answered(List<LeasedJob> batch, @Nullable Throwable problem) {
    List<LeasedJob> following = List.of();
    CompletableFuture<Void> nothingLeft;
    lock.lock();
    try {
      if (problem != null) {
        retries.addAll(toRetry(batch, Connector.cause(problem), lost));
      }
      List<LeasedJob> retry = retries.poll();
      following = retry == null ? take() : retry;
      underWay = !following.isEmpty();
      nothingLeft = idle;
    } finally {
      lock.unlock();
    }
    if (following.isEmpty()) {
      nothingLeft.complete(null);
    } else {
      send(following);
    }
  }

  /**
   * Returns the part of a refused batch to send again. Notifies the listener of the jobs whose
   * lease is lost.
   */
  static List<List<LeasedJob>> toRetry(
      List<LeasedJob> batch, Throwable problem, BiConsumer<LeasedJob, Throwable> lost) {
    Throwable cause =
        problem instanceof QueueConnectionException && problem.getCause() != null
            ? problem.getCause()
            : problem;
    if (!(cause instanceof NotLeasedException notLeased) || batch.size() == 1) {
      batch.forEach(job -> lost.accept(job, problem));
      return List.of();
    }
    Set<String> ids = new HashSet<>(notLeased.ids());
    List<LeasedJob> others = new ArrayList<>(batch);
    others.removeIf(job -> ids.contains(job.raw.id()));
    boolean ambiguous =
        batch.size() - others.size() > notLeased.ids().size() // two deliveries of one job
            || others.stream().anyMatch(job -> job.raw.id().contains(" "));
    if (others.size() == batch.size() || ambiguous) { // the error does not identify the jobs
      return batch.stream().map(List::of).toList();
    }
    batch.stream()
        .filter(job -> ids.contains(job.raw.id()))
        .forEach(job -> lost.accept(job, problem));
    return others.isEmpty() ? List.of() : List.of(others);
  }
}
