package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The only class that changes a job. It lets a running snapshot save the job first, and keeps the
 * lists, indexes and counters of {@link QueueJobs} in step. Only a job's place, which is its links
 * and its number, belongs to the list that it is in.
 *
 * <pre>{@code
 *                 +------------- ready ------------- DELAYED <-- add, place
 *                 v                                     ^
 * add, place --> READY --------- lease ---------+       | place, postpone
 *                 ^                             v       |
 *                 +---- readyFirst, place --- LEASED ---+
 *                 |                            |  |
 *                 +-- ready -- SUSPENDED <-----+  | dead
 *                 |                    suspend    v
 *                 +------------- retry --------- DEAD
 * }</pre>
 *
 * A job in any state may be {@linkplain #remove removed}. One whose lease has expired may
 * {@linkplain #resume be leased again} from where it has gone.
 */
public final class JobLifecycle {
  private final QueueJobs jobs;

  /** Parses and changes what only some jobs have, by means of {@link #details}. */
  public final JobAttributes attributes;

  JobLifecycle(QueueJobs jobs) {
    this.jobs = jobs;
    attributes = new JobAttributes(jobs, this);
  }

  // ---- entering and leaving the queue

  /**
   * Creates a job from its {@linkplain QueueJob#record record}, and adds it to the index by id. The
   * caller must still put it into the list for its state.
   */
  public QueueJob add(byte[] record, long priority) {
    QueueJob job = create(record, priority);
    insert(job);
    return job;
  }

  private QueueJob create(byte[] record, long priority) {
    return jobs.ready.order() != QueueOrder.PRIORITY
        ? new QueueJob(record)
        : new QueueJob.Prioritized(record, priority);
  }

  private void insert(QueueJob job) {
    jobs.byId.insert(job);
    jobs.countBytes(job, 1);
    jobs.count(job, 1);
  }

  /**
   * Removes a job from the queue. If a put has left a pending replacement for it, that takes its
   * place.
   */
  public void remove(QueueJob job, JobOutcome outcome) {
    unlink(job);
    jobs.byId.remove(job);
    ended(job, outcome);
    addSuccessor(job);
  }

  /** Updates the counters and indexes for a job that leaves the queue, for whatever reason. */
  public void ended(QueueJob job, JobOutcome outcome) {
    countLease(job, false);
    if (job.isSuspect()) {
      jobs.ready.suspects().count(-1);
    }
    jobs.count(job, -1);
    scheduled(job, false);
    jobs.countBytes(job, -1);
    job.ended = true;
    job.retireTo(jobs.recycler);
    jobs.guarded.remove(job);
    jobs.countLetter(job, -1);
    JobAttributes.stopExpiry(job);
    attributes.leaveGroup(job);
    if (job.hasFlow()) {
      jobs.flows().ended(job, outcome);
    }
    if (jobs.flows != null) {
      jobs.flows.index().resumeDeliveries();
    }
  }

  // ---- moving to disk and back, which changes no count

  /** Takes a job out of memory. The object must not be used afterwards. */
  void freeze(QueueJob job) {
    jobs.byId.remove(job); // first, since a running snapshot saves it then
    JobMembership member = job.member();
    if (member != null && job.waitsForGroup()) {
      member.group.line.remove(job);
    } else {
      jobs.ready.leaveList(job);
    }
    if (member != null) {
      member.group.unlink(member);
      jobs.groups().account(member.group);
    }
    JobAttributes.stopExpiry(job);
    LetterIndex letters = job.origin() == null ? null : jobs.letters();
    if (letters != null) {
      letters.unlink(job);
    }
    jobs.countBytes(job, -1);
    job.ended = true;
  }

  /** Puts a job from the disk where it was. */
  void thaw(ColdRecord record) {
    ColdJobs cold = Objects.requireNonNull(jobs.cold);
    QueueJob job = record.job();
    JobMembership member = job.member();
    job.thawed = true;
    jobs.byId.insert(job);
    jobs.countBytes(job, 1);
    if (job.state == JobState.DELAYED) {
      cold.delayed.add(job, record.arrival());
    } else if (job.state == JobState.DEAD) {
      cold.dead.successorOf(job).precededBy(job);
    } else if (member == null) {
      jobs.ready.thawed(job, cold.ready);
    } else {
      member.group.line.thawed(job);
    }
    if (member != null) {
      member.group.link(member);
      jobs.groups().account(member.group);
    }
    if (job.details != null && job.details.expiry != null && job.isWaiting()) {
      jobs.thawed(job.details.expiry);
    }
    LetterIndex letters = job.origin() == null ? null : jobs.letters();
    if (letters != null) {
      letters.link(job, record.serial());
    }
  }

  /** Sets the state of a job that was just read from the disk. */
  static void recreate(QueueJob job, JobState state, boolean throttled, boolean scheduled) {
    job.state = state;
    job.throttled = throttled;
    job.scheduled = scheduled;
  }

  /** Sets the optional parts of a job that was just read from the disk. */
  static void recreate(
      QueueJob job, @Nullable QueueConsumer consumer, @Nullable JobDetails details) {
    job.consumer = consumer;
    job.details = details;
  }

  // ---- becoming ready, delayed, suspended or dead

  /** Adds a job to the ready ones, or to the delayed ones if {@code due} is not 0. */
  public void place(QueueJob job, long due, long now) {
    if (due == 0) {
      ready(job, now);
    } else {
      timed(job, JobState.DELAYED, due, now);
    }
  }

  /**
   * Makes a job ready, or delays it until {@code due}. If it is first in an ordered group, the
   * later jobs keep waiting for it.
   */
  public void placeInTurn(QueueJob job, long due, long now) {
    JobMembership member = job.member();
    job.throttled |=
        due != 0
            && job.deliveries == 0
            && member != null
            && jobs.options().ordersGroups()
            && jobs.groups().hasTurn(member);
    place(job, due, now);
  }

  /**
   * Makes a job ready, and adds it to the ready list or to its group. It counts as ready since the
   * queue's clock, or since its put time if {@code now} is 0 and that is earlier.
   */
  void ready(QueueJob job, long now) {
    state(job, JobState.READY);
    jobs.ready.add(job, now > 0 ? jobs.clock : Math.min(job.putAt(), jobs.clock));
  }

  /** Adds a job to the ready ones as the next to be taken, among those of its priority. */
  public void readyFirst(QueueJob job) {
    state(job, JobState.READY);
    jobs.ready.addFirst(job, Math.min(job.putAt(), jobs.clock));
  }

  /**
   * Puts a job into {@code state}, which is delayed, leased or suspended, and sets its timer for
   * the tick {@code due}.
   */
  void timed(QueueJob job, JobState state, long due, long now) {
    state(job, state);
    jobs.timed(job, due, now);
    attributes.placedInGroup(job);
  }

  /** Delays a job that its consumer has released with a delay. It keeps its turn in its group. */
  public void postpone(QueueJob job, long until, long now) {
    unlink(job);
    job.throttled = true;
    timed(job, JobState.DELAYED, until, now);
  }

  /** Notes that a loaded job, which is delayed, was {@linkplain #postpone postponed}. */
  void restorePostponed(QueueJob job) {
    beforeChange(job);
    job.throttled = true;
    scheduled(job, false);
  }

  /** Makes a dead or delayed job ready. The deliveries of a dead one are reset. */
  public void retry(QueueJob job, long now) {
    unlink(job);
    if (job.state == JobState.DEAD) {
      job.deliveries = 0;
      if (job.hasFlow()) {
        jobs.flows().retry(job);
      }
    }
    ready(job, now);
  }

  /**
   * Suspends a leased job, and sets its timer for the tick {@code due}. That resets its delivery
   * count and removes its TTL; it stays at the front of its group.
   */
  void suspend(QueueJob job, long due, long now) {
    unlink(job);
    jobs.guarded.remove(job);
    isolate(job, JobIsolation.NONE);
    timed(job, JobState.SUSPENDED, due, now);
    job.delivery = 0;
    job.deliveries = 0;
  }

  /** Makes a job dead. It must have left its list. */
  public void dead(QueueJob job) {
    state(job, JobState.DEAD);
    isolate(job, JobIsolation.NONE);
    jobs.addDead(job);
    attributes.placedInGroup(job);
  }

  /**
   * Restores the state of a loaded or copied job, and appends a ready or dead one to its list. The
   * caller schedules the others, and calls {@link QueueJobs#sort} at the end.
   */
  public void restore(QueueJob job, JobState state, long due) {
    state(job, state);
    job.due = due;
    if (state == JobState.READY) {
      jobs.ready.restore(job);
    } else if (state == JobState.DEAD) {
      jobs.restoreDead(job);
    }
  }

  /** Adds a node to the timer wheel, unless it is in a list already. */
  public void reschedule(QueueNode node, long due, long now) {
    if (!node.isAlone()) {
      return;
    }
    if (!(node instanceof QueueJob job)) {
      jobs.timed(node, due, now);
    } else if (!job.ended && !(job instanceof QueueJob.Prioritized p && !p.isOut())) {
      beforeChange(job);
      timed(job, job.isTimed() ? job.state : JobState.DELAYED, due, now);
    }
  }

  /** Removes a job from its list. */
  public void unlink(QueueJob job) {
    beforeChange(job);
    JobMembership member = job.member();
    if (member != null) {
      jobs.groups().unlink(member);
    }
    jobs.ready.leaveList(job);
  }

  private void state(QueueJob job, JobState state) {
    if ((state == JobState.DEAD) != (job.state == JobState.DEAD) && job.hasFlow()) {
      jobs.flows().report(job);
    }
    jobs.count(job, -1);
    countLease(job, false);
    boolean reindexes = state != job.state || state == JobState.READY; // as a new job is
    if (reindexes) {
      unindex(job);
      jobs.countBytes(job, -1);
      job.state = state;
      jobs.countBytes(job, 1);
      index(job);
    }
    countLease(job, true);
    JobGroup group = job.group();
    if (group != null
        && group.limitsActive()
        && (state == JobState.LEASED || state == JobState.DEAD)) {
      activate(job, state == JobState.LEASED);
    }
    job.throttled &= state == JobState.DELAYED;
    jobs.count(job, 1);
    scheduled(job, state == JobState.DELAYED && job.deliveries == 0 && !job.throttled);
    attributes.updateExpiry(job);
    jobs.arrived(job);
  }

  /**
   * Sets whether a job counts for the GROUPACTIVE of its group, which a child never does. The
   * caller must update the line that the job is in, and settle the group.
   */
  void activate(QueueJob job, boolean on) {
    JobGroup group = job.group();
    if (group != null && job.active != (on && job.flow().parent == null)) {
      if (!job.ended) { // else it has left the index, and a snapshot has it already
        beforeChange(job);
      }
      job.active = !job.active;
      group.activeJobs += job.active ? 1 : -1;
    }
  }

  private void scheduled(QueueJob job, boolean on) {
    jobs.scheduled += (on ? 1 : 0) - (job.scheduled ? 1 : 0);
    job.scheduled = on;
  }

  // ---- deliveries

  /** Records the consumer of a job that is about to be delivered. */
  public void deliver(QueueJob job, QueueConsumer consumer) {
    beforeChange(job);
    job.consumer = consumer;
    jobs.ready.delivering(job);
    if (job.progress().reports() > 0) {
      attributes.progress(job, job.progress().next(0, ""));
    }
  }

  /** Leases a ready job until a tick. */
  public void lease(QueueJob job, long delivery, long until, long now) {
    unlink(job);
    job.delivery = delivery;
    countDelivery(job, 1);
    timed(job, JobState.LEASED, until, now);
  }

  /** Removes a ready job that is delivered without a lease. */
  public void take(QueueJob job) {
    endDelivery(job);
    countDelivery(job, 1);
    remove(job, JobOutcome.DONE);
  }

  /** Changes the end of a job's lease. */
  public void extend(QueueJob job, long until, long now) {
    unlink(job);
    timed(job, JobState.LEASED, until, now);
  }

  /** Restores an expired lease for a consumer that turns out to be alive. */
  public void resume(QueueJob job, long now) {
    List<JobAttempt> attempts = job.attempts();
    attributes.attempts(job, attempts.subList(0, Math.max(0, attempts.size() - 1)));
    extend(job, now, now);
    isolate(job, JobIsolation.NONE); // its consumer lives
    job.deliveries = Math.max(1, job.deliveries); // Q.RETRY may have reset them
  }

  /** From now on, the job's last consumer can no longer answer for it. */
  public void endDelivery(QueueJob job) {
    beforeChange(job);
    job.delivery = 0;
  }

  /** Ends a delivery as if it had not happened. */
  public void undoDelivery(QueueJob job) {
    endDelivery(job);
    countDelivery(job, -1);
  }

  /** Counts the current delivery as the first attempt at a job's next step. */
  void beginNextStep(QueueJob job) {
    beforeChange(job);
    job.deliveries = Math.min(1, job.deliveries);
  }

  private static void countDelivery(QueueJob job, int change) {
    job.deliveries = Math.clamp((long) job.deliveries + change, 0, Integer.MAX_VALUE);
  }

  /** Gives a job that has just been added the deliveries that it had before. */
  public static void restoreDeliveries(QueueJob job, int count, long last) {
    job.deliveries = count;
    job.delivery = last;
  }

  /** Sets the consumer of a loaded job. */
  void restoreConsumer(QueueJob job, Slice name) {
    beforeChange(job);
    countLease(job, false);
    job.consumer = jobs.consumers().named(name, job.deliveredAt());
    countLease(job, true);
  }

  /** Sets whether only the connection that has fetched a job may omit its delivery's number. */
  public void guard(QueueJob job, boolean on) {
    if (on) {
      beforeChange(job);
      jobs.guarded.add(job);
    } else if (jobs.guarded.contains(job)) {
      beforeChange(job);
      jobs.guarded.remove(job);
    }
  }

  /**
   * Sets how strictly a job is kept apart from other suspected poison jobs. The job must not be in
   * a ready list.
   */
  public void isolate(QueueJob job, JobIsolation isolation) {
    if (isolation != job.isolation()) {
      countSuspectLease(job, -1);
      jobs.ready
          .suspects()
          .count((isolation == JobIsolation.NONE ? 0 : 1) - (job.isSuspect() ? 1 : 0));
      details(job, details -> details.isolation = isolation);
      countSuspectLease(job, 1);
    }
  }

  /** Counts the start or the end of a lease for the job's consumer, if the job is leased. */
  private void countLease(QueueJob job, boolean begins) {
    countSuspectLease(job, begins ? 1 : -1);
    QueueConsumer consumer = job.consumer();
    if (consumer != null && begins) {
      job.consumer = jobs.consumers().leaseBegins(consumer);
    } else if (consumer != null) {
      jobs.consumers().leaseEnds(consumer);
    }
  }

  private void countSuspectLease(QueueJob job, int change) {
    if (job.state == JobState.LEASED && job.isSuspect()) {
      jobs.ready.suspects().countLease(job, change);
    }
  }

  // ---- replacing a job

  /**
   * Creates the successor of a leased job: the replacement that takes over when the delivery ends.
   * It replaces any earlier successor.
   */
  public QueueJob succeed(QueueJob job, byte[] record, long priority, long due) {
    QueueJob former = job.successor();
    dropSuccessor(job);
    QueueJob next = create(record, priority);
    next.resets = former != null && former.resets;
    next.state = due == 0 ? JobState.READY : JobState.DELAYED;
    next.due = due;
    details(job, details -> details.successor = next);
    return next;
  }

  /**
   * If a put replaced a job during a delivery that has not succeeded, gives the job the new payload
   * and jobs.options(). It keeps its delivery count, its errors and its position in its group.
   *
   * @return the time at which the replacement is due; 0 if it has no delay, or there is none
   */
  public long absorbSuccessor(QueueJob job) {
    QueueJob next = job.successor();
    if (next == null) {
      return 0;
    }
    dropSuccessor(job);
    long later = next.putAt() - job.putAt();
    attributes.attempts(
        job, job.attempts().stream().map(attempt -> attempt.ifPutLater(later)).toList());
    replaceRecord(job, next.record);
    job.delivery = 0;
    if (job instanceof QueueJob.Prioritized p) {
      p.priority = next.priority();
    }
    attributes.clearPutOptions(job);
    JobDetails put = next.details;
    if (put != null) {
      put.showPutOptions((attribute, value) -> attributes.attribute(job, attribute, value));
    }
    Slice group = next.group(new Slice());
    if (group != null && !attributes.isInGroup(job, group)) {
      attributes.changeGroup(job, group);
    }
    return next.due;
  }

  public void addSuccessor(QueueJob job) {
    QueueJob next = job.successor();
    if (next != null) {
      next.resets = false;
      insert(next);
      placeInTurn(next, next.due, 0);
    }
  }

  /** Discards the pending replacement that a put has left for a leased job, if there is one. */
  public void dropSuccessor(QueueJob job) {
    QueueJob next = job.successor();
    if (next != null) {
      next.ended = true;
      jobs.countLetter(next, -1);
      JobAttributes.stopExpiry(next);
      attributes.leaveGroup(next);
      details(job, details -> details.successor = null);
    }
  }

  /** Changes the payload, priority and due time of a ready or delayed job. */
  public void replace(QueueJob job, Slice payload, long priority, long due, long now) {
    payload(job, payload);
    move(job, priority, due, now);
  }

  /** Changes the priority and due time of a ready or delayed job, and keeps its payload. */
  public void move(QueueJob job, long priority, long due, long now) {
    beforeChange(job);
    job.delivery = 0;
    JobMembership member = job.member();
    if (member != null && job.waitsForGroup() && due == 0) {
      if (job instanceof QueueJob.Prioritized p && priority != p.priority) {
        jobs.groups().prioritize(member, () -> p.priority = priority);
      }
    } else if (due != 0 || job.state != JobState.READY || priority != job.priority()) {
      unlink(job);
      if (job instanceof QueueJob.Prioritized p) {
        p.priority = priority;
      }
      placeInTurn(job, due, now);
    }
  }

  /**
   * Clears a job's delivery count, errors, steps and backoff. For the replacement of a leased job,
   * that happens when it takes over.
   */
  void reset(QueueJob job) {
    if (!job.isWaiting()) {
      throw new IllegalArgumentException("a job that is neither ready nor delayed is reset");
    }
    beforeChange(job);
    if (!jobs.isIndexed(job)) {
      job.resets = true;
      return;
    }
    if (jobs.isRestoring()) {
      throw new IllegalArgumentException("a job that is no successor is reset");
    }
    attributes.clearSteps(job);
    attributes.error(job, null);
    attributes.attempts(job, List.of());
    if (job.progress().reports() > 0) {
      attributes.progress(job, job.progress().next(0, ""));
    }
    job.deliveries = 0;
    job.delivery = 0;
    job.throttled = false;
    boolean isDelayed = job.state == JobState.DELAYED;
    boolean moves = isDelayed || job.isSuspect();
    if (moves) {
      unlink(job);
    }
    isolate(job, JobIsolation.NONE);
    if (moves) {
      place(job, isDelayed ? job.due : 0, 0);
    }
  }

  /** Gives a dead job another id. It keeps its place among the dead, and in its group. */
  public void rename(QueueJob job, Slice id) {
    JobOrigin origin = job.origin();
    if (origin != null && origin.id().isEmpty()) {
      attributes.attribute(
          job, JobAttribute.ORIGIN, Slice.of(origin.withId(job.id(new Slice())).toString()));
    }
    beforeChange(job);
    jobs.byId.remove(job);
    replaceRecord(job, QueueJob.record(id, job.payload(new Slice()), job.putAt(), jobs.recycler));
    jobs.byId.insert(job);
  }

  /** Replaces a job's payload. Its last consumer can then no longer acknowledge it. */
  public void payload(QueueJob job, Slice payload) {
    beforeChange(job);
    replaceRecord(job, QueueJob.record(job.id(new Slice()), payload, job.putAt(), jobs.recycler));
    job.delivery = 0;
  }

  private void replaceRecord(QueueJob job, byte[] record) {
    jobs.countBytes(job, -1);
    job.retireTo(jobs.recycler);
    job.record = record;
    jobs.countBytes(job, 1);
  }

  // ---- details

  /** Sets or clears a mark that lasts for one command, and returns whether it has changed. */
  public static boolean mark(QueueJob job, boolean on) {
    boolean changes = job.marked != on;
    job.marked = on;
    return changes;
  }

  void details(QueueJob job, Consumer<JobDetails> change) {
    beforeChange(job);
    jobs.countBytes(job, -1);
    JobDetails details = job.details;
    if (details == null) {
      details = new JobDetails();
      job.details = details;
    }
    change.accept(details);
    jobs.countBytes(job, 1);
  }

  /** Changes a job's steps or parent, and updates the indexes whose order depends on them. */
  void changeFlow(QueueJob job, Consumer<JobDetails> change) {
    jobs.ready.reorder(
        job,
        () -> {
          unindex(job);
          details(job, change);
          index(job);
        });
  }

  private void index(QueueJob job) {
    if (jobs.flows != null) {
      jobs.flows.index().add(job);
    }
  }

  private void unindex(QueueJob job) {
    if (jobs.flows != null) {
      jobs.flows.index().remove(job);
    }
  }

  /**
   * Lets a running snapshot save the job first. Must be called before a field changes; {@link
   * #unlink} does so.
   */
  public void beforeChange(QueueJob job) {
    jobs.byId.beforeChange(job);
  }
}
