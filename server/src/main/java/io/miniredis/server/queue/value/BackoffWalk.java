package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.ColdJobs;
import io.miniredis.server.queue.value.jobs.ColdOrder;
import io.miniredis.server.queue.value.jobs.ColdRecord;
import io.miniredis.server.queue.value.jobs.DelayedJobs;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.IndexKey;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Walks the delayed jobs of a queue or a group, for a caller that wakes the {@linkplain #isEligible
 * eligible} ones. It visits others too, so that no call reads more than one job from the disk.
 *
 * <p>A round takes the jobs in memory first, in no order, and then the ones on disk by their times.
 * A job that moves in between can miss a round, so rounds are repeated until one finds no eligible
 * job. One that has failed again is known by its number in the {@link DelayedJobs}, or by being in
 * the timer wheel after the first round.
 */
public final class BackoffWalk extends JobWalk {
  private final @Nullable Slice name;
  private final @Nullable ColdJobs coldAtStart;
  private final long lastArrival;
  private final Deque<QueueJob> inMemory = new ArrayDeque<>();
  private IndexKey passed = IndexKey.startOf(0);
  private @Nullable QueueJob eligible;
  private boolean hasFound; // in this round

  /**
   * Begins a walk.
   *
   * @param group null for the whole queue
   */
  public BackoffWalk(QueueValue queue, @Nullable Slice group) {
    super(queue);
    name = group == null ? null : Slice.of(group.toBytes());
    coldAtStart = jobs.cold;
    lastArrival = coldAtStart == null ? 0 : coldAtStart.delayed.lastArrival();
    forEachInMemory(job -> addIf(job.awaitsRetry(), job));
  }

  private void forEachInMemory(Consumer<QueueJob> visitor) {
    if (name == null) {
      jobs.forEach(visitor);
    } else if (jobs.groups().find(name) instanceof JobGroup group) {
      group.forEach(visitor);
    }
  }

  private @Nullable ColdOrder onDisk() {
    if (name == null) {
      return jobs.cold == null ? null : jobs.cold.delayed.onDisk;
    }
    JobGroup group = jobs.groups().find(name);
    return group == null || group.line.cold == null ? null : group.line.cold.delayed;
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
    ColdOrder delayed = onDisk();
    IndexKey key = delayed == null ? null : delayed.after(passed);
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
    if (jobs.cold == null) {
      return false;
    }
    forEachInMemory(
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
