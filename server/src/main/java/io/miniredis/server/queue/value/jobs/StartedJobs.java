package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Orders the ready jobs that continue a started flow, oldest flow first: jobs that have reached a
 * step, and children in the same queue as their parent or root. They are delivered before other
 * jobs of their priority; otherwise all flows of a backlog would begin before one ends. The jobs
 * also stay in the ready list, and this order is derived from their attributes, so it is not
 * persisted.
 */
final class StartedJobs {
  static final Comparator<QueueJob> ORDER =
      Comparator.comparingLong(QueueJob::priority)
          .thenComparingLong(job -> job.flow().number())
          .thenComparing(job -> !job.flow().hasBegun())
          .thenComparingInt(job -> PackedRecord.keyLength(job.record))
          .thenComparing(job -> job.id(new Slice()), Slice::compare);

  private final TreeSet<QueueJob> jobs = new TreeSet<>(ORDER);

  /** Adds a job to {@code set}, creating the set if it is null, and returns the set. */
  static StartedJobs with(@Nullable StartedJobs set, QueueJob job) {
    StartedJobs started = set == null ? new StartedJobs() : set;
    started.jobs.add(job);
    return started;
  }

  /** Removes a job if it is present. Returns this set, or null if the set has become empty. */
  @Nullable StartedJobs without(QueueJob job) {
    return job.hasFlow() && jobs.remove(job) && jobs.isEmpty() ? null : this;
  }

  /**
   * Returns the job to deliver next: the first job of this set, unless {@code firstOfList} has a
   * more urgent priority.
   *
   * @param firstOfList the head of the ready list, or null
   */
  QueueJob before(@Nullable QueueJob firstOfList) {
    QueueJob first = jobs.first();
    return firstOfList != null && firstOfList.priority() < first.priority() ? firstOfList : first;
  }

  /**
   * Whether {@code job} is delivered before {@code other} because it continues a flow. That applies
   * only within one priority.
   */
  static boolean overtakes(QueueJob job, QueueJob other) {
    return job.isStarted()
        && job.priority() == other.priority()
        && (!other.isStarted() || ORDER.compare(job, other) < 0);
  }

  /**
   * Returns a consumer that takes the ready jobs in their list order, and passes them to {@code
   * page} in delivery order: started jobs first within each priority.
   */
  Consumer<QueueJob> mergingInto(JobPager page) {
    @Nullable QueueJob[] next = {jobs.first()};
    return job -> {
      for (QueueJob started = next[0];
          started != null && started.priority() <= job.priority() && !page.isComplete();
          started = next[0]) {
        page.accept(started);
        next[0] = jobs.higher(started);
      }
      if (!jobs.contains(job)) {
        page.accept(job);
      }
    };
  }
}
