package io.miniredis.client.internal.worker;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.QueueConnectionException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;

/**
 * Acknowledges the jobs of one queue in batches, with one Q.DONE in flight. The first
 * acknowledgement is sent at once; those that arrive before its reply form the next batch.
 */
final class AckBatcher {
  private static final int MAX_BATCH = 2000;

  private final BiConsumer<List<LeasedJob>, Runnable> sender;
  private final ReentrantLock lock = new ReentrantLock();
  private List<LeasedJob> next = new ArrayList<>();
  private boolean inFlight;
  private volatile long unansweredDelivery;

  /**
   * Creates a batcher for one queue.
   *
   * @param sender sends a batch, and runs the callback after each attempt, so that a batch that is
   *     being retried does not hold up the next
   */
  AckBatcher(BiConsumer<List<LeasedJob>, Runnable> sender) {
    this.sender = sender;
  }

  void add(LeasedJob job) {
    List<LeasedJob> batch;
    lock.lock();
    try {
      next.add(job);
      if (inFlight) {
        return;
      }
      inFlight = true;
      batch = take();
    } finally {
      lock.unlock();
    }
    send(batch);
  }

  /** Identifies the batch in flight by the delivery number of its first job; 0 if there is none. */
  long unansweredDelivery() {
    return unansweredDelivery;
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
    unansweredDelivery = batch.get(0).raw.delivery();
    AtomicBoolean attempted = new AtomicBoolean();
    sender.accept(
        batch,
        () -> {
          if (!attempted.getAndSet(true)) {
            unansweredDelivery = 0;
            sendNext();
          }
        });
  }

  private void sendNext() {
    List<LeasedJob> batch;
    lock.lock();
    try {
      batch = take();
      inFlight = !batch.isEmpty();
    } finally {
      lock.unlock();
    }
    if (!batch.isEmpty()) {
      send(batch);
    }
  }

  /**
   * Handles a Q.DONE that was refused as a whole. Passes the jobs at fault to {@code lost}, and
   * returns the others in batches to send again.
   */
  static List<List<LeasedJob>> splitForRetry(
      List<LeasedJob> batch, Throwable problem, BiConsumer<LeasedJob, Throwable> lost) {
    Throwable cause =
        problem instanceof QueueConnectionException && problem.getCause() != null
            ? problem.getCause()
            : problem;
    if (problem instanceof DoNotRetryException && batch.size() > 1) { // one of them is out of time
      return batch.stream().map(List::of).toList();
    }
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
