package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.ColdGroup;
import io.miniredis.server.queue.value.jobs.ColdJobs;
import io.miniredis.server.queue.value.jobs.ColdRecord;
import io.miniredis.server.queue.value.jobs.DelayedJobs;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.IndexKey;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Walks the delayed jobs of a group, for a caller that wakes the {@linkplain #isEligible eligible}
 * ones. It visits others too, so that no call reads more than one job from the disk.
 *
 * <p>A group keeps no order of its delayed jobs in memory. So a round takes those first, and then
 * the ones on disk by their times. A job that moves in between can miss a round, so rounds are
 * repeated until one finds no eligible job. One that has failed again is known by its number in the
 * {@link DelayedJobs}, or by being in the timer wheel after the first round.
 */
public final class BackoffWalk extends JobWalk {
  private final Slice name;
  private final @Nullable ColdJobs coldAtStart;
  private final long lastArrival;
  private final Deque<QueueJob> inMemory = new ArrayDeque<>();
  private IndexKey passed = IndexKey.startOf(0);
  private @Nullable QueueJob eligible;
  private boolean hasFound; // in this round

  public BackoffWalk(QueueValue queue, JobGroup group) {
    super(queue);
    name = Slice.of(group.name(new Slice()).toBytes());
    coldAtStart = jobs.cold;
    lastArrival = coldAtStart == null ? 0 : coldAtStart.delayed.lastArrival();
    group.forEach(job -> addIf(job.awaitsRetry(), job));
  }

  /** Whether the job that was just visited waits for its retry, and did when the walk began. */
  public boolean isEligible(QueueJob job) {
    return job == eligible;
  }

  @Override
  public @Nullable QueueJob next() {
    for (QueueJob job = inMemory.poll(); job != null; job = inMemory.poll()) {
      if (!job.ended) {
        return visit(job, DelayedJobs.arrivalOf(job));
      }
    }
    JobGroup group = jobs.groups().find(name);
    ColdGroup part = group == null ? null : group.line.cold;
    IndexKey key = part == null ? null : part.delayed.after(passed);
    if (key == null || jobs.cold == null) {
      return null;
    }
    passed = key;
    ColdRecord record = jobs.cold.read(key);
    return visit(record.job(), record.arrival());
  }

  private QueueJob visit(QueueJob job, long arrival) {
    eligible = qualifies(job, arrival) ? job : null;
    hasFound |= eligible != null;
    return job;
  }

  private boolean qualifies(QueueJob job, long arrival) {
    boolean hasSameNumbers = coldAtStart != null && jobs.cold == coldAtStart;
    return job.awaitsRetry() && arrival <= (hasSameNumbers ? lastArrival : QueueJob.LATEST);
  }

  @Override
  public boolean repeat() {
    JobGroup group = jobs.cold == null ? null : jobs.groups().find(name);
    if (group == null) {
      return false;
    }
    group.forEach(
        job -> addIf(DelayedJobs.has(job) && qualifies(job, DelayedJobs.arrivalOf(job)), job));
    boolean repeats = hasFound || !inMemory.isEmpty();
    hasFound = false;
    passed = IndexKey.startOf(0);
    return repeats;
  }

  private void addIf(boolean isWanted, QueueJob job) {
    if (isWanted) {
      inMemory.add(job);
    }
  }
}
