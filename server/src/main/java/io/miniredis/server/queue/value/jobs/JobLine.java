package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.QueueOrder;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The ready jobs of one group. The next one is <i>offered</i>: it is in the queue's ready list. The
 * others wait in a linked list, whose head is this object.
 */
public final class JobLine extends QueueNode {
  private static final int OBJECT_BYTES = 56;
  private static final int SET_BYTES = 64;
  private static final int ENTRY_BYTES = 40;

  @Nullable QueueJob offered;
  public @Nullable ColdGroup
      cold; // null unless the group has jobs on disk, and in a line of suspects
  private @Nullable QueueHeap heap; // the list by priority, in a priority queue
  private @Nullable StartedJobs started;

  /**
   * The waiting jobs that are {@linkplain QueueJob#isUnderWay under way}, if GROUPACTIVE applies.
   */
  private @Nullable TreeSet<QueueJob> underWay;

  GroupTurns.@Nullable Turn turn; // of the offer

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

  /** Like {@link #nextByProgress}, for a group that may begin no further job. */
  @Nullable QueueJob nextUnderWay() {
    return underWay == null || underWay.isEmpty() ? null : underWay.first();
  }

  /** Whether the offer or a waiting job is under way. */
  boolean hasUnderWay() {
    return (offered != null && offered.isUnderWay()) || nextUnderWay() != null;
  }

  boolean indexesUnderWay() {
    return underWay != null;
  }

  /**
   * Begins or ends the index for {@link #nextUnderWay}.
   *
   * @param order that of the queue; null to drop the index
   */
  void indexUnderWay(@Nullable QueueOrder order) {
    underWay =
        order == null
            ? null
            : new TreeSet<>(order == QueueOrder.LIFO ? JobLine::newestFirst : JobLine::oldestFirst);
    for (QueueNode node = after; order != null && node instanceof QueueJob job; node = node.after) {
      rank(job);
    }
  }

  /** A new line for the same group. */
  JobLine sibling() {
    JobLine other = new JobLine();
    other.underWay = underWay == null ? null : new TreeSet<>(underWay.comparator());
    return other;
  }

  private static int oldestFirst(QueueJob a, QueueJob b) {
    return compare(a, b, Long.compare(a.due, b.due));
  }

  private static int newestFirst(QueueJob a, QueueJob b) {
    return compare(a, b, Long.compare(b.due, a.due));
  }

  private static int compare(QueueJob a, QueueJob b, int byNumber) {
    if (a.priority() != b.priority()) {
      return Long.compare(a.priority(), b.priority());
    } else if (a.isStarted() != b.isStarted()) {
      return a.isStarted() ? -1 : 1;
    } else if (a.isStarted()) {
      return StartedJobs.ORDER.compare(a, b);
    }
    return byNumber != 0 ? byNumber : QueueJob.compareIds(a, b);
  }

  boolean hasStarted() {
    return started != null;
  }

  /** Adds a waiting job to the indexes of {@link #nextByProgress} and {@link #nextUnderWay}. */
  void rank(QueueJob job) {
    started = job.isStarted() ? StartedJobs.with(started, job) : started;
    if (underWay != null && job.isUnderWay()) {
      underWay.add(job);
    }
  }

  void unrank(QueueJob job) {
    started = started == null ? null : started.without(job);
    if (underWay != null && job.isUnderWay()) {
      underWay.remove(job);
    }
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
    return OBJECT_BYTES
        + (heap == null ? 0 : heap.bytes())
        + (underWay == null ? 0 : SET_BYTES + (long) ENTRY_BYTES * underWay.size());
  }
}
