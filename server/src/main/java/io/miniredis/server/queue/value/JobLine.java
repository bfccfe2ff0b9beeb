package io.miniredis.server.queue.value;

import org.jspecify.annotations.Nullable;

/**
 * Ready jobs of a group: the one that it offers to the queue, and the list of those behind it, of
 * which this is the head.
 */
final class JobLine extends QueueNode {
  private static final int OBJECT_BYTES = 48;

  @Nullable QueueJob offered;
  private @Nullable QueueHeap heap; // the list by priority, in a priority queue
  private @Nullable StartedJobs started;

  JobLine() {
    super(NO_RECORD);
  }

  boolean isEmpty() {
    return offered == null && isAlone();
  }

  /** The job at the front of the list; null if it is empty. */
  @Nullable QueueJob head() {
    return after instanceof QueueJob job ? job : null;
  }

  /** The job of the list that comes next in an order; null if it is empty. */
  @Nullable QueueJob next(QueueOrder order) {
    return switch (order) {
      case FIFO -> head();
      case LIFO -> before instanceof QueueJob job ? job : null;
      case PRIORITY -> heap == null ? null : heap.first();
    };
  }

  /** As {@link #next}, with started jobs first. */
  @Nullable QueueJob nextByProgress(QueueOrder order) {
    return started == null ? next(order) : started.before(next(order));
  }

  boolean hasStarted() {
    return started != null;
  }

  /** Notes a job of the list if it is started. */
  void rank(QueueJob job) {
    started = job.isStarted() ? StartedJobs.with(started, job) : started;
  }

  void unrank(QueueJob job) {
    started = started == null ? null : started.without(job);
  }

  /** Adds a job at the front or the end, and changes its number as far as that requires. */
  void add(QueueJob job, boolean atFront) {
    if (!isAlone()) {
      job.due = atFront ? Math.min(job.due, after.due - 1) : Math.max(job.due, before.due + 1);
    }
    insert(job, atFront ? after : this);
  }

  /** Adds a job with the number that it has. The list must be sorted afterwards. */
  void restore(QueueJob job) {
    insert(job, this);
  }

  private void insert(QueueJob job, QueueNode successor) {
    successor.precededBy(job);
    rank(job);
    if (job instanceof QueueJob.Prioritized prioritized) {
      if (heap == null) {
        heap = new QueueHeap();
      }
      heap.add(prioritized);
    }
  }

  void remove(QueueJob job) {
    job.leave();
    unrank(job);
    if (heap != null && job instanceof QueueJob.Prioritized prioritized) {
      heap.remove(prioritized);
    }
  }

  /** Changes the priority of a job, which keeps its position in the list. */
  void prioritize(QueueJob.Prioritized job, long priority) {
    QueueNode successor = job.after;
    remove(job);
    job.priority = priority;
    insert(job, successor);
  }

  long bytes() {
    return OBJECT_BYTES + (heap == null ? 0 : heap.bytes());
  }
}
