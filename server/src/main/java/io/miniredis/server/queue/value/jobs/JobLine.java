package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.QueueOrder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The ready jobs of one group. The next one is <i>offered</i>: it is in the queue's ready list. The
 * others wait in a linked list, whose head is this object.
 */
public final class JobLine extends QueueNode {
  private static final int OBJECT_BYTES = 48;

  @Nullable QueueJob offered;
  public @Nullable ColdGroup
      cold; // null unless the group has jobs on disk, and in a line of suspects
  private @Nullable QueueHeap heap; // the list by priority, in a priority queue
  private @Nullable StartedJobs started;

  public JobLine() {
    super(NO_RECORD);
  }

  boolean isEmpty() {
    return offered == null && !hasWaiting();
  }

  private boolean hasWaiting() {
    return !isAlone() || (cold != null && cold.line.byNumber.size() > 0);
  }

  @Nullable ColdList onDisk() {
    return cold == null ? null : cold.line;
  }

  /** The job at the front of the list; null if it is empty. */
  @Nullable QueueJob head() {
    if (cold != null) {
      cold.line.thawFirst();
    }
    return after instanceof QueueJob job ? job : null;
  }

  /** The waiting job that this queue order would deliver next; null if there is none. */
  @Nullable QueueJob next(QueueOrder order) {
    if (cold != null) {
      cold.line.thawNext(order, heap);
    }
    return switch (order) {
      case FIFO -> head();
      case LIFO -> before instanceof QueueJob job ? job : null;
      case PRIORITY -> heap == null ? null : heap.first();
    };
  }

  /** Like {@link #next}, but prefers jobs whose flow has already begun. */
  @Nullable QueueJob nextByProgress(QueueOrder order) {
    return started == null ? next(order) : started.before(next(order));
  }

  boolean hasStarted() {
    return started != null;
  }

  /**
   * If the flow of this waiting job has begun, indexes the job in {@link StartedJobs}, so that
   * {@link #nextByProgress} prefers it.
   */
  void rank(QueueJob job) {
    started = job.isStarted() ? StartedJobs.with(started, job) : started;
  }

  void unrank(QueueJob job) {
    started = started == null ? null : started.without(job);
  }

  /** Adds a job at the front or the end, adjusting its sequence number to keep the list sorted. */
  void add(QueueJob job, boolean atFront) {
    if (hasWaiting()) {
      job.due =
          atFront
              ? Math.min(job.due, ColdList.firstNumber(this, onDisk()) - 1)
              : Math.max(job.due, ColdList.lastNumber(this, onDisk()) + 1);
    }
    insert(job, atFront ? after : this);
  }

  /** Appends a job with its saved sequence number. The list must be sorted afterwards. */
  void restore(QueueJob job) {
    insert(job, this);
  }

  /** Puts a job from the disk back in its place. */
  void thawed(QueueJob job) {
    insert(job, Objects.requireNonNull(onDisk()).successorOf(job));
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
    if (cold != null) {
      cold.line.leaving(job);
    }
    job.leave();
    unrank(job);
    if (heap != null && job instanceof QueueJob.Prioritized prioritized) {
      heap.remove(prioritized);
    }
  }

  /** Changes the priority of a job, which keeps its position in the list. */
  void prioritize(QueueJob job, Runnable change) {
    QueueNode successor = job.after;
    remove(job);
    change.run();
    insert(job, successor);
  }

  long bytes() {
    return OBJECT_BYTES + (heap == null ? 0 : heap.bytes());
  }
}
