package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.QueueOrder;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a queue that have lost a lease. Any of them may be a poison job, which has killed its
 * worker and so ended the leases of its neighbours. If they came back together, they would meet
 * again, and use up their attempts together.
 *
 * <p>So the ready ones have a list of their own, from which they are delivered one after the other,
 * while other jobs flow as usual. Most leases are lost for other reasons, and a worker may have
 * held thousands of long jobs. Therefore a {@link JobIsolation#SPACED} job holds back the next one
 * only for its share of one lease of the queue. A job that is {@link JobIsolation#ALONE} is never
 * leased together with another suspect.
 *
 * <p>Only the isolation of each job is saved and replicated; all else here follows from the jobs.
 */
final class SuspectJobs {
  /**
   * The longest period over which jobs with expired leases are redelivered. The period is one lease
   * duration if that is shorter.
   */
  static final long MAX_SPREAD_MILLIS = 30_000;

  private static final int OBJECT_BYTES = 56 + QueueNode.END_BYTES;

  /** The ready suspects, in the order of their arrival. */
  final QueueNode ready = QueueNode.end();

  /** The ready suspects by priority; only in a priority queue. */
  final @Nullable QueueHeap heap;

  private int size; // in any state
  private int peak; // of the size, since it was 0
  private int leased;
  private int leasedAlone;
  private long lastDelivery;
  private boolean isSpacingOver; // since that delivery

  SuspectJobs(QueueOrder order) {
    heap = order == QueueOrder.PRIORITY ? new QueueHeap() : null;
  }

  long bytes() {
    return OBJECT_BYTES + (heap == null ? 0 : heap.bytes());
  }

  /**
   * Adjusts the number of suspected poison jobs.
   *
   * @param change 1 when a job becomes a suspect, -1 when it ceases to be one
   */
  void count(int change) {
    size += change;
    peak = size == 0 ? 0 : Math.max(peak, size);
  }

  /** Counts the start (1) or the end (-1) of a suspect's lease. */
  void countLease(QueueJob job, int change) {
    leased += change;
    leasedAlone += job.isolation() == JobIsolation.ALONE ? change : 0;
    if (job.delivery > lastDelivery) {
      lastDelivery = job.delivery;
      isSpacingOver = false;
    }
  }

  boolean hasLeases() {
    return leased > 0;
  }

  /**
   * Whether the next suspected poison job may be delivered now, given the suspects that are already
   * leased.
   *
   * @param spread the period over which the deliveries of all suspects are spread, in milliseconds
   */
  boolean admits(QueueJob first, long spread) {
    return leased == 0
        || spread == 0
        || (mayOverlap(first) && (isSpacingOver || spacing(spread) == 0));
  }

  private boolean mayOverlap(QueueJob first) {
    return leasedAlone == 0 && first.isolation() == JobIsolation.SPACED;
  }

  private long spacing(long spread) {
    return spread / Math.max(1, peak);
  }

  /**
   * Returns the time at which the next suspected poison job, {@code first}, may be delivered, if it
   * only waits for the minimum interval since the previous one. Otherwise returns Long.MAX_VALUE.
   *
   * @param spread the period over which the deliveries of all suspects are spread, in milliseconds
   */
  long nextDue(QueueJob first, long spread) {
    return mayOverlap(first) && !admits(first, spread)
        ? lastDelivery / QueueJob.DELIVERIES_PER_MILLI + spacing(spread)
        : Long.MAX_VALUE;
  }

  void endSpacing() {
    isSpacingOver = true;
  }
}
