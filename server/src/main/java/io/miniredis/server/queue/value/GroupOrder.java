package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.ColdGroup;
import io.miniredis.server.queue.value.jobs.DelayedJobs;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobPager;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.queue.value.options.QueueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lists the jobs of one group in order, which the group's own rings do not keep. */
public final class GroupOrder {
  private static final Comparator<QueueJob> BY_RANK = Comparator.comparingLong(QueueJob::rank);

  /** The rank of an offered job is its place in the queue, not in its group. */
  private static final Comparator<QueueJob> OFFERED_FIRST =
      Comparator.comparing(QueueJob::waitsForGroup);

  /** Letters of one millisecond have arrived in the order of their deaths. */
  public static final Comparator<QueueJob> BY_DEATH =
      Comparator.comparingLong(GroupOrder::diedAt)
          .thenComparing(OFFERED_FIRST)
          .thenComparing(BY_RANK)
          .thenComparing(DelayedJobs.BY_PUT);

  private GroupOrder() {}

  /**
   * The jobs in memory in a state: ready ones in the order of their delivery, dead ones in that of
   * their deaths, the others by their times.
   */
  public static List<QueueJob> inState(QueueOptions options, JobGroup group, JobState state) {
    Comparator<QueueJob> order = state == JobState.READY ? ofDelivery(options) : BY_RANK;
    return sorted(group, job -> job.state == state, order.thenComparing(DelayedJobs.BY_PUT));
  }

  /** Visits a page of all the jobs in a state, in that order. Those on disk are copies. */
  public static void forEach(
      QueueValue queue,
      JobGroup group,
      JobState state,
      long start,
      long count,
      Consumer<QueueJob> visitor) {
    List<QueueJob> inMemory = inState(queue.options(), group, state);
    JobPager page = new JobPager(state, start, count, visitor);
    ColdGroup onDisk = group.line.cold;
    if (onDisk == null || state == JobState.LEASED || state == JobState.SUSPENDED) {
      inMemory.forEach(page);
    } else {
      onDisk.forEach(queue.jobs.groups().lineOrder(), state, inMemory, page);
    }
  }

  private static Comparator<QueueJob> ofDelivery(QueueOptions options) {
    if (options.ordersGroups()) {
      return Comparator.comparing((QueueJob job) -> !job.isSuspect())
          .thenComparing(OFFERED_FIRST)
          .thenComparing(BY_RANK);
    }
    return OFFERED_FIRST
        .thenComparingLong(QueueJob::priority)
        .thenComparing(options.order() == QueueOrder.LIFO ? BY_RANK.reversed() : BY_RANK);
  }

  /** Whether a retry puts the job at the front of its group, which it holds. */
  public static boolean returnsToFront(QueueValue queue, QueueJob job) {
    return job.state == JobState.DEAD
        && job.origin() == null
        && queue.holdsGroupIfDead(job)
        && queue.options().ordersGroups();
  }

  /**
   * The sort key for a client that retries the jobs of one state one by one, and must leave each
   * group in the order that Q.RETRY ALL GROUP would. {@link #retryTieBreaker} orders equal keys.
   */
  public static long retryRank(QueueValue queue, QueueJob job) {
    if (job.origin() != null) {
      return 2 * diedAt(job) + (job.waitsForGroup() ? 1 : 0); // as BY_DEATH
    }
    return returnsToFront(queue, job) ? -job.rank() : job.rank();
  }

  public static long retryTieBreaker(QueueJob job) {
    return job.origin() == null ? job.putAt() : job.rank();
  }

  private static long diedAt(QueueJob job) {
    JobOrigin origin = job.origin();
    return origin == null ? QueueJobs.diedAt(job) : job.putAt() + origin.died();
  }

  private static List<QueueJob> sorted(
      JobGroup group, Predicate<QueueJob> filter, Comparator<QueueJob> order) {
    List<QueueJob> jobs = new ArrayList<>();
    group.forEach(job -> {
      if (filter.test(job)) {
        jobs.add(job);
      }
    });
    jobs.sort(order);
    return jobs;
  }
}
