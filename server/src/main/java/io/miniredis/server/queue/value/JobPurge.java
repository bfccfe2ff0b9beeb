package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobIndex;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.JobPager;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Removes many jobs of a queue at once. */
record JobPurge(QueueJobs jobs) {
  /**
   * The divisor that decides when a purge rebuilds the job index: if it removes at least a quarter
   * of all jobs. Smaller purges remove jobs one by one.
   */
  private static final int REBUILT_SHARE = 4;

  /**
   * Removes all jobs in a state, passes them to {@code visitor}, and returns their number. The
   * pending replacements of removed leased jobs take their places.
   */
  int purge(JobState state, Consumer<QueueJob> visitor) {
    int all = jobs.count(state);
    purgeOnDisk(state, null, visitor);
    int n = jobs.count(state);
    boolean opensGroups = jobs.groupsIfAny() != null && state != JobState.READY;
    if (n > 0 && (opensGroups || n < jobs.size() / REBUILT_SHARE)) {
      List<QueueJob> found = new ArrayList<>(n);
      jobs.forEach(state, 0, n, found::add);
      if (opensGroups) { // their next jobs must line up alike on every server
        found.sort(QueueJob::compareIds);
      }
      removeAll(found, visitor);
    } else if (n > 0) {
      JobIndex rest = new JobIndex();
      List<QueueJob> succeeded = new ArrayList<>();
      jobs.byId.forEach(job -> {
        jobs.byId.beforeChange(job); // an iteration stays in this index
        if (job.state == state) {
          jobs.lifecycle.unlink(job);
          jobs.lifecycle.ended(job, JobOutcome.CANCELLED);
          if (job.successor() != null) {
            succeeded.add(job);
          }
          visitor.accept(job);
        } else {
          rest.insert(job);
        }
      });
      jobs.byId.abandon();
      jobs.byId = rest;
      addSuccessors(succeeded);
    }
    return all;
  }

  private void purgeOnDisk(JobState state, @Nullable JobGroup group, Consumer<QueueJob> visitor) {
    if (jobs.cold != null) {
      new ColdPurge(jobs, jobs.cold).purge(state, group, job -> removeAll(List.of(job), visitor));
    }
  }

  /**
   * Removes a group's jobs in a state, passes them to {@code visitor}, and returns their number.
   */
  int purge(JobState state, JobGroup group, Consumer<QueueJob> visitor) {
    int all = group.count(state);
    purgeOnDisk(state, group, visitor);
    List<QueueJob> found = new ArrayList<>(group.count(state));
    if (group.count(state) > 0) {
      group.forEach(new JobPager(state, 0, Long.MAX_VALUE, found::add));
    }
    if (group.limitsActive()) { // which limit opens first decides which job is next
      found.sort(QueueJob::compareIds);
    }
    removeAll(found, visitor);
    return all;
  }

  /**
   * Discards the pending replacements of leased jobs that would enter the queue in {@code state},
   * and returns their number.
   *
   * @param group restricts this to one job group; null for all
   */
  int purgeSuccessors(JobState state, @Nullable Slice group) {
    List<QueueJob> succeeded = new ArrayList<>();
    jobs.forEach(
        JobState.LEASED,
        0,
        Long.MAX_VALUE,
        job -> {
          QueueJob next = job.successor();
          if (next != null
              && next.state == state
              && (group == null || jobs.lifecycle.attributes.isInGroup(next, group))) {
            succeeded.add(job);
          }
        });
    succeeded.forEach(jobs.lifecycle::dropSuccessor);
    return succeeded.size();
  }

  private void removeAll(List<QueueJob> purged, Consumer<QueueJob> visitor) {
    List<QueueJob> succeeded = new ArrayList<>();
    for (QueueJob job : purged) {
      jobs.lifecycle.unlink(job);
      jobs.byId.remove(job);
      jobs.lifecycle.ended(job, JobOutcome.CANCELLED);
      if (job.successor() != null) {
        succeeded.add(job);
      }
      visitor.accept(job);
    }
    addSuccessors(succeeded);
  }

  /**
   * Enqueues the pending replacements of the given removed jobs. They are added in the order of
   * delivery numbers, so that every replica gets the same order.
   */
  private void addSuccessors(List<QueueJob> succeeded) {
    succeeded.sort(Comparator.comparingLong(job -> job.delivery));
    succeeded.forEach(jobs.lifecycle::addSuccessor);
  }
}
