package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.jobs.ColdJobs;
import io.miniredis.server.queue.value.jobs.DelayedJobs;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobLifecycle;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import io.miniredis.server.queue.value.jobs.QueueStats;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.queue.value.jobs.RepeatSchedule;
import io.miniredis.server.queue.value.options.GroupSettings;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.Overflow;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.Recycler;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a queue from the output of {@link QueueImage#show}. */
final class QueueBuilder implements QueueVisitor {
  private static final long NOW = 0; // before any time in the input

  private static final Comparator<QueueJob> BY_TIME =
      Comparator.comparingLong(QueueJob::due).thenComparing(DelayedJobs.BY_PUT);

  private final List<QueueJob> timed = new ArrayList<>(); // of an unordered queue
  private QueueValue queue = new QueueValue(QueueOptions.DEFAULT);
  private @Nullable QueueJob last;
  private @Nullable QueueJob successor; // of the job that was copied last
  private boolean unordered;
  private final int expected;

  private final Overflow overflow;

  QueueBuilder() {
    this(0, Overflow.NEVER);
  }

  /**
   * Creates a builder.
   *
   * @param expected the number of jobs with client-chosen ids for which to reserve capacity
   */
  QueueBuilder(int expected, Overflow overflow) {
    this.overflow = overflow;
    this.expected = expected;
  }

  /** Returns the queue. The builder must not be used afterwards. */
  QueueValue build() {
    endJob();
    queue.image().sort();
    if (unordered) {
      timed.sort(BY_TIME);
      timed.forEach(this::schedule);
    }
    return buildInOrder();
  }

  private void schedule(QueueJob job) {
    ColdJobs cold = queue.jobs.cold;
    if (cold != null && job.state == JobState.DELAYED) {
      cold.delayed.add(job, job.putAt());
    } else {
      queue.jobs.timed(job, job.due, NOW);
    }
  }

  /** Moves the last job out of memory if that is short, now that it has all its attributes. */
  private void endJob() {
    QueueJobs jobs = queue.jobs;
    QueueJob job = last;
    last = null;
    if (job == null
        || !jobs.isIndexed(job)
        || !(job.isWaiting() || job.state == JobState.DEAD)
        || job.hasFlow()
        || jobs.mover.surplus(overflow, queue.bytes()) <= 0) {
      return;
    }
    if (job.state == JobState.DELAYED && unordered) {
      timed.removeLast();
    }
    if (overflow.cache() == null) {
      jobs.lifecycle.remove(job, JobOutcome.DISCARDED);
      return;
    }
    ColdJobs cold = jobs.mover.begin(overflow);
    if (job.state == JobState.DELAYED && unordered) {
      schedule(job);
    }
    if (jobs.mover.canFreeze(job)) {
      cold.freeze(job);
    }
  }

  /** As {@link #build}, for an image that was in order. */
  QueueValue buildInOrder() {
    queue.jobs().endRestore();
    return queue;
  }

  @Override
  public void queue(
      QueueOptions options, long lastId, long lastDelivery, int flags, long[] totals) {
    queue = new QueueValue(options, QueueStats.of(totals), false);
    queue.restore(lastId, lastDelivery, flags);
    queue.jobs().reserve(expected);
    queue.jobs().beginRestore();
    unordered = (flags & QueueVisitor.UNORDERED) != 0;
  }

  /** Adds a copy of a job. */
  @Override
  public void job(QueueJob job) {
    endJob();
    if (job == successor) {
      succeed(job.recordForCopy(), job.priority(), job.due);
      return;
    }
    successor = job.successor();
    add(
        job.recordForCopy(),
        job.state,
        job.deliveries,
        job.delivery,
        job.priority(),
        job.due,
        job.error());
  }

  /**
   * Adds a job. If a leased job already has this id, the new one becomes its pending replacement.
   *
   * @param deliveries the number of deliveries so far
   * @param delivery the number of the current lease, if any
   * @param due the end of the delay or lease; for other jobs, their sort key within their state
   * @param putAt the tick of the put
   * @throws IllegalArgumentException if the id is taken by a job that is not leased, or already has
   *     a replacement
   */
  void job(
      Slice id,
      Slice payload,
      JobState state,
      int deliveries,
      long delivery,
      long priority,
      long due,
      long putAt,
      byte @Nullable [] error) {
    endJob();
    byte[] record = QueueJob.record(id, payload, putAt, Recycler.NONE);
    if (queue.find(id) == null) {
      add(record, state, deliveries, delivery, priority, due, error);
    } else {
      succeed(record, priority, due);
    }
  }

  private void succeed(byte[] record, long priority, long due) {
    Slice id = PackedRecord.key(record, new Slice());
    QueueJob leased = queue.find(id);
    if (leased == null || leased.state != JobState.LEASED || leased.successor() != null) {
      throw new IllegalArgumentException("duplicate job id " + id);
    }
    last = queue.jobs().lifecycle.succeed(leased, record, priority, due);
  }

  private void add(
      byte[] record,
      JobState state,
      int deliveries,
      long delivery,
      long priority,
      long due,
      byte @Nullable [] error) {
    QueueJobs jobs = queue.jobs();
    QueueJob job = jobs.lifecycle.add(record, priority);
    last = job;
    JobLifecycle.restoreDeliveries(job, deliveries, delivery);
    if (error != null) {
      jobs.lifecycle.attributes.error(job, error);
    }
    jobs.lifecycle.restore(job, state, due);
    if (unordered && job.isTimed()) {
      timed.add(job);
    } else if (job.isTimed()) {
      jobs.timed(job, due, NOW);
    }
  }

  /**
   * Sets an attribute of the job that was added last.
   *
   * @throws IllegalArgumentException if the value is invalid, or there is no job yet
   */
  @Override
  public void attribute(JobAttribute attribute, Slice value) {
    QueueJob job = last;
    if (job == null) {
      throw new IllegalArgumentException("an attribute precedes the jobs");
    }
    queue.jobs().lifecycle.attributes.attribute(job, attribute, value);
  }

  /**
   * Restores one entry of the queue's state other than its jobs, such as a result or a group's
   * pause.
   *
   * @throws IllegalArgumentException if the value is invalid
   */
  @Override
  public void entry(QueueEntry kind, Slice key, Slice value, long time) {
    switch (kind) {
      case FINISHED -> queue.history.restoreFinished(key, value, time);
      case RATE, COST_RATE, GROUP_RATE -> queue.rates().restore(kind, key, value, time);
      case RECENT_ID -> queue.history.ids().restore(key, value, time);
      case RESULT -> queue.history.results().restore(key, value, time);
      case ID_GROUP -> queue.history.ids().assignGroup(key, value);
      case RESULT_GROUP -> queue.history.results().assignGroup(key, value);
      case TOKEN -> queue.history.receipts().restore(key, value, time);
      case CLOCK -> queue.clock(time);
      case INHERITED_ID -> {
        if (!value.isLong()) {
          throw new IllegalArgumentException("the inherited id is " + value);
        }
        queue.continueIdsAfter(value.asLong());
      }
      case REVOKED_LEASE -> {
        if (!key.isLong()) {
          throw new IllegalArgumentException("a revoked lease is invalid");
        }
        queue.history.revoke(key.asLong(), time);
      }
      case SKIPPED -> queue.repeats().restoreSkipped(key, value);
      case ORPHANS -> queue.flows().restoreOrphans(value);
      case PAUSE_END -> queue.restorePauseEnd(time);
      case GROUP_PAUSE -> queue.pauseGroup(key, time);
      case GROUP_SETTINGS -> queue.alterGroup(key, GroupSettings.parse(value));
      case TURN_CLOCK -> queue.jobs.ready.turns().restoreClock(key, value);
      case GROUP_THROTTLE -> queue.throttleGroup(key, time);
      case UNREPEATED -> queue.repeats().rememberRemoved(key);
    }
  }

  @Override
  public void repeat(Slice name, Slice payload, RepeatSchedule schedule, long at, Slice pending) {
    RepeatingJobRegistry repeats = queue.repeats();
    RepeatingJob repeat = repeats.put(name, payload, schedule);
    repeats.next(repeat, at, null, NOW, NOW); // the wall clock may have been adjusted meanwhile
    repeat.lastId(pending);
  }
}
