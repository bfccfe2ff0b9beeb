package io.miniredis.server.queue.value;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.Recycler;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a queue. Each is in an index by id, and in one place by state: with the {@link
 * ReadyJobs}, in a timer wheel if it is delayed, leased or suspended, or in the list of the dead.
 */
final class QueueJobs {
  private static final long MAX_INDEX_BYTES = 256; // per job; tables outlast a backlog

  static final long NUMBERS_PER_MILLI = 1000; // more than are possible

  /**
   * The divisor that decides when a purge rebuilds the job index: if it removes at least a quarter
   * of all jobs. Smaller purges remove jobs one by one.
   */
  private static final int REBUILT_SHARE = 4;

  private JobIndex byId = new JobIndex();
  final ReadyJobs ready;
  private final Slice idView = new Slice(); // cleared after use, or it would keep a record alive
  private final QueueNode dead = QueueNode.end();
  private final int[] counts = new int[JobState.values().length];
  private int scheduled;
  private @Nullable TimerWheel wheel; // created with the first timed job
  private @Nullable JobGroups groups; // created with the first
  private @Nullable QueueConsumers consumers; // created with the first

  private QueueOptions options;
  @Nullable QueueFlows flows; // created with the first step or child
  private boolean restoring;
  private @Nullable LetterIndex letters; // null without dead letters
  final GuardedJobs guarded = new GuardedJobs();
  private long bytes;
  private long waitingBytes; // the part of it that ready and delayed jobs take
  long clock; // the last logged tick: ready and dead jobs get the same numbers on every server

  Recycler recycler = Recycler.NONE;

  QueueJobs(QueueOptions options) {
    this.options = options;
    ready = new ReadyJobs(this, options.order());
  }

  QueueOptions options() {
    return options;
  }

  /** Changes the options, except for the order. */
  void options(QueueOptions changed) {
    QueueOptions former = options;
    options = changed;
    if (groups != null && flows != null && former.ordersGroups() != changed.ordersGroups()) {
      ready.rankAll();
    }
    if (groups != null) {
      groups.optionsChanged(former);
    }
  }

  /** The groups; null if there has never been one. */
  @Nullable JobGroups groupsIfAny() {
    return groups;
  }

  JobGroups groups() {
    if (groups == null) {
      groups = new JobGroups(this);
    }
    return groups;
  }

  /** The heap size, without this object. */
  long bytes() {
    TimerWheel w = wheel;
    JobGroups g = groups;
    return byId.bytes()
        + bytes
        + ready.bytes()
        + (w == null ? 0 : w.bytes())
        + (letters == null ? 0 : letters.bytes())
        + guarded.bytes()
        + (flows == null ? 0 : flows.bytes())
        + (consumers == null ? 0 : consumers.bytes())
        + (g == null ? 0 : g.bytes());
  }

  /** The heap size of the ready and delayed jobs, with their part of the indexes. */
  long backlogBytes() {
    long waiting = count(JobState.READY) + count(JobState.DELAYED);
    if (waiting == 0) {
      return 0;
    }
    long indexes =
        byId.bytes()
            + ready.heapBytes()
            + (wheel == null ? 0 : wheel.bytes())
            + (groups == null ? 0 : groups.bytes());
    return waitingBytes + Math.min(indexes, MAX_INDEX_BYTES * waiting);
  }

  private void countBytes(QueueJob job, int sign) {
    long size = sign * job.bytes();
    bytes += size;
    waitingBytes += job.isWaiting() ? size : 0;
  }

  /** The number of jobs whose id was chosen by the client. */
  int named() {
    return byId.named();
  }

  int count(JobState state) {
    return counts[state.ordinal()];
  }

  /**
   * The number of jobs still waiting out the delay that they were put with. Jobs delayed by a retry
   * or a postponement do not count.
   */
  int scheduled() {
    return scheduled;
  }

  /** Returns the job with this id, or null. */
  @Nullable QueueJob find(Slice id) {
    return byId.find(id);
  }

  long nextFreeId(long last) {
    return byId.nextFree(last);
  }

  /**
   * Visits up to {@code count} jobs in a state, after skipping {@code start} of them. {@link
   * QueueValue#forEach} describes the order.
   */
  void forEach(JobState state, long start, long count, Consumer<QueueJob> visitor) {
    // A short page must not search the timers of the other states for more jobs.
    long length = Math.min(count(state) - start, count);
    if (length <= 0) {
      return;
    }
    JobPager page = new JobPager(state, start, length, visitor);
    TimerWheel w = wheel;

    if (state == JobState.READY) {
      ready.forEach((int) (start + length), page);
    } else if (state == JobState.DEAD) {
      page.walk(dead, true);
    } else if (w != null) {
      w.forEach(page);
    }
  }

  /** Visits all jobs, in no order. */
  void forEach(Consumer<QueueJob> visitor) {
    byId.forEach(visitor);
  }

  /** Visits the jobs of one step of a scan, and returns the next cursor; 0 at the end. */
  long scan(long cursor, Consumer<QueueJob> visitor) {
    return byId.scan(cursor, visitor);
  }

  /** The dead letters; null if there are none. */
  @Nullable LetterIndex letters() {
    return letters;
  }

  private void countLetter(QueueJob job, int change) {
    JobOrigin origin = job.origin();
    if (origin != null) {
      LetterIndex counted = letters == null ? new LetterIndex() : letters;
      counted.count(job, origin, change);
      letters = counted.total() == 0 ? null : counted;
    }
  }

  /** Starts an incremental iteration over all jobs, in no order. */
  List<TableSnapshotIterator> walk(QueueVisitor image) {
    List<TableSnapshotIterator> tables = new ArrayList<>(byId.walk(job -> show(job, image)));
    if (groups != null) {
      tables.add(groups.walk(image));
    }
    return tables;
  }

  void moved() {
    byId.moved();
    if (groups != null) {
      groups.moved();
    }
  }

  private void show(QueueJob job, QueueVisitor image) {
    image.job(job);
    QueueConsumer consumer = job.consumer;
    if (consumer != null && job.isHeld()) {
      image.attribute(JobAttribute.CONSUMER, consumer.name());
    }
    if (job.throttled) {
      image.attribute(JobAttribute.THROTTLED, new Slice());
    }
    if (job.resets) {
      image.attribute(JobAttribute.RESET, new Slice());
    }
    if (guarded.contains(job)) {
      image.attribute(JobAttribute.GUARDED, new Slice());
    }
    JobDetails details = job.details;
    if (details != null) {
      details.show(job, image);
      QueueJob next = details.successor;
      if (next != null) {
        show(next, image);
      }
    }
  }

  /**
   * Passes all jobs to the visitor, state by state, followed by the pauses and throttles of the
   * groups.
   */
  void show(QueueVisitor image) {
    Consumer<QueueJob> visitor = job -> show(job, image);
    ready.forEachListed(visitor);
    forEach(JobState.DELAYED, 0, Long.MAX_VALUE, visitor);
    forEach(JobState.LEASED, 0, Long.MAX_VALUE, visitor);
    forEach(JobState.SUSPENDED, 0, Long.MAX_VALUE, visitor);
    ready.waitInGroups(new JobPager(JobState.READY, 0, Long.MAX_VALUE, visitor));
    forEach(JobState.DEAD, 0, Long.MAX_VALUE, visitor);
    if (groups != null) {
      groups.show(image);
    }
  }

  // ---- adding and removing jobs

  /** Reserves capacity for jobs with client-chosen ids. There must be none yet. */
  void reserve(int expected) {
    byId.reserve(expected);
  }

  /**
   * Creates a job from its {@linkplain QueueJob#record record}, and adds it to the index by id. The
   * caller must still put it into the list for its state.
   */
  QueueJob add(byte[] record, long priority) {
    QueueJob job = create(record, priority);
    insert(job);
    return job;
  }

  private QueueJob create(byte[] record, long priority) {
    return ready.order() != QueueOrder.PRIORITY
        ? new QueueJob(record)
        : new QueueJob.Prioritized(record, priority);
  }

  private void insert(QueueJob job) {
    byId.insert(job);
    countBytes(job, 1);
    counts[job.state.ordinal()]++;
  }

  /** Adds a job to the ready ones, or to the delayed ones if {@code due} is not 0. */
  void place(QueueJob job, long due, long now) {
    if (due == 0) {
      ready(job, now);
    } else {
      timed(job, JobState.DELAYED, due, now);
    }
  }

  /**
   * Removes a job from the queue. If a put has left a pending replacement for it, that takes its
   * place.
   */
  void remove(QueueJob job, JobOutcome outcome) {
    unlink(job);
    byId.remove(job);
    ended(job, outcome);
    addSuccessor(job);
  }

  /** Updates the counters and indexes for a job that leaves the queue, for whatever reason. */
  private void ended(QueueJob job, JobOutcome outcome) {
    countLease(job, false);
    if (job.isSuspect()) {
      ready.suspects().count(-1);
    }
    counts[job.state.ordinal()]--;
    scheduled(job, false);
    countBytes(job, -1);
    job.ended = true;
    job.retireTo(recycler);
    guarded.remove(job);
    countLetter(job, -1);
    stopExpiry(job);
    leaveGroup(job);
    if (job.hasFlow()) {
      flows().ended(job, outcome);
    }
    if (flows != null) {
      flows.index().resumeDeliveries();
    }
  }

  /**
   * Gives a new job the front position in {@code group}, where the dead job that it replaces was
   * blocking the others. Does nothing if the new job belongs to a different group.
   */
  void inheritTurn(QueueJob job, Slice group) {
    if (job.member() == null) {
      changeGroup(job, group);
    }
    JobMembership member = job.member();
    if (member != null && isInGroup(job, group)) {
      groups().move(member, JobMembership.Place.HEIR);
    }
  }

  private void addSuccessor(QueueJob job) {
    QueueJob next = job.successor();
    if (next != null) {
      next.resets = false;
      insert(next);
      placeInTurn(next, next.due, 0);
    }
  }

  /**
   * Creates the successor of a leased job: the replacement that takes over when the delivery ends.
   * It replaces any earlier successor.
   */
  QueueJob succeed(QueueJob job, byte[] record, long priority, long due) {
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
   * and options. It keeps its delivery count, its errors and its position in its group.
   *
   * @return the time at which the replacement is due; 0 if it has no delay, or there is none
   */
  long absorbSuccessor(QueueJob job) {
    QueueJob next = job.successor();
    if (next == null) {
      return 0;
    }
    dropSuccessor(job);
    long later = next.putAt() - job.putAt();
    attempts(job, job.attempts().stream().map(attempt -> attempt.ifPutLater(later)).toList());
    replaceRecord(job, next.record);
    job.delivery = 0;
    if (job instanceof QueueJob.Prioritized p) {
      p.priority = next.priority();
    }
    clearPutOptions(job);
    JobDetails put = next.details;
    if (put != null) {
      put.showPutOptions((attribute, value) -> attribute(job, attribute, value));
    }
    Slice group = next.group(new Slice());
    if (group != null && !isInGroup(job, group)) {
      changeGroup(job, group);
    }
    return next.due;
  }

  /** Removes the TTL, limits, headers and steps of a job that gets a new payload. */
  void clearPutOptions(QueueJob job) {
    clearSteps(job);
    clearExpiry(job);
    headers(job, null);
    if (!job.limits().isEmpty()) {
      details(job, details -> details.limits = JobLimits.NONE);
    }
  }

  private void clearSteps(QueueJob job) {
    if (job.hasFlow()) {
      flows().clearSteps(job);
    }
  }

  /** Discards the pending replacement that a put has left for a leased job, if there is one. */
  void dropSuccessor(QueueJob job) {
    QueueJob next = job.successor();
    if (next != null) {
      next.ended = true;
      countLetter(next, -1);
      stopExpiry(next);
      leaveGroup(next);
      details(job, details -> details.successor = null);
    }
  }

  /** Changes the payload, priority and due time of a ready or delayed job. */
  void replace(QueueJob job, Slice payload, long priority, long due, long now) {
    payload(job, payload);
    move(job, priority, due, now);
  }

  /** Changes the priority and due time of a ready or delayed job, and keeps its payload. */
  void move(QueueJob job, long priority, long due, long now) {
    beforeChange(job);
    job.delivery = 0;
    JobMembership member = job.member();
    if (member != null && job.waitsForGroup() && due == 0) {
      if (job instanceof QueueJob.Prioritized p && priority != p.priority) {
        groups().prioritize(member, p, priority);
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
   * Makes a job ready, or delays it until {@code due}. If it is first in an ordered group, the
   * later jobs keep waiting for it.
   */
  void placeInTurn(QueueJob job, long due, long now) {
    JobMembership member = job.member();
    job.throttled |=
        due != 0
            && job.deliveries == 0
            && member != null
            && options.ordersGroups()
            && groups().hasTurn(member);
    place(job, due, now);
  }

  /**
   * Clears a job's delivery count, errors, steps and backoff. For the replacement of a leased job,
   * that happens when it takes over.
   */
  private void reset(QueueJob job) {
    if (!job.isWaiting()) {
      throw new IllegalArgumentException("a job that is neither ready nor delayed is reset");
    }
    beforeChange(job);
    if (!isIndexed(job)) {
      job.resets = true;
      return;
    }
    if (restoring) {
      throw new IllegalArgumentException("a job that is no successor is reset");
    }
    clearSteps(job);
    error(job, null);
    attempts(job, List.of());
    if (job.progress().reports() > 0) {
      progress(job, job.progress().next(0, ""));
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
  void rename(QueueJob job, Slice id) {
    JobOrigin origin = job.origin();
    if (origin != null && origin.id().isEmpty()) {
      attribute(job, JobAttribute.ORIGIN, Slice.of(origin.withId(job.id(new Slice())).toString()));
    }
    beforeChange(job);
    byId.remove(job);
    replaceRecord(job, QueueJob.record(id, job.payload(new Slice()), job.putAt(), recycler));
    byId.insert(job);
  }

  /** Replaces a job's payload. Its last consumer can then no longer acknowledge it. */
  void payload(QueueJob job, Slice payload) {
    beforeChange(job);
    replaceRecord(job, QueueJob.record(job.id(new Slice()), payload, job.putAt(), recycler));
    job.delivery = 0;
  }

  private void replaceRecord(QueueJob job, byte[] record) {
    countBytes(job, -1);
    job.retireTo(recycler);
    job.record = record;
    countBytes(job, 1);
  }

  /**
   * Removes all jobs in a state, passes them to {@code visitor}, and returns their number. The
   * pending replacements of removed leased jobs take their places.
   */
  int purge(JobState state, Consumer<QueueJob> visitor) {
    int n = count(state);
    boolean opensGroups = groups != null && state != JobState.READY;
    if (n > 0 && (opensGroups || n < Arrays.stream(counts).sum() / REBUILT_SHARE)) {
      List<QueueJob> found = new ArrayList<>(n);
      forEach(state, 0, n, found::add);
      if (opensGroups) { // their next jobs must line up alike on every server
        found.sort(QueueJob::compareIds);
      }
      removeAll(found, visitor);
    } else if (n > 0) {
      JobIndex rest = new JobIndex();
      List<QueueJob> succeeded = new ArrayList<>();
      byId.forEach(job -> {
        byId.beforeChange(job); // an iteration stays in this index
        if (job.state == state) {
          unlink(job);
          ended(job, JobOutcome.CANCELLED);
          if (job.successor() != null) {
            succeeded.add(job);
          }
          visitor.accept(job);
        } else {
          rest.insert(job);
        }
      });
      byId.abandon();
      byId = rest;
      addSuccessors(succeeded);
    }
    return n;
  }

  /**
   * Removes a group's jobs in a state, passes them to {@code visitor}, and returns their number.
   */
  int purge(JobState state, JobGroup group, Consumer<QueueJob> visitor) {
    List<QueueJob> found = new ArrayList<>(group.count(state));
    if (group.count(state) > 0) {
      group.forEach(new JobPager(state, 0, Long.MAX_VALUE, found::add));
    }
    removeAll(found, visitor);
    return found.size();
  }

  /**
   * Discards the pending replacements of leased jobs that would enter the queue in {@code state},
   * and returns their number.
   *
   * @param group restricts this to one job group; null for all
   */
  int purgeSuccessors(JobState state, @Nullable Slice group) {
    List<QueueJob> succeeded = new ArrayList<>();
    forEach(
        JobState.LEASED,
        0,
        Long.MAX_VALUE,
        job -> {
          QueueJob next = job.successor();
          if (next != null && next.state == state && (group == null || isInGroup(next, group))) {
            succeeded.add(job);
          }
        });
    succeeded.forEach(this::dropSuccessor);
    return succeeded.size();
  }

  private void removeAll(List<QueueJob> purged, Consumer<QueueJob> visitor) {
    List<QueueJob> succeeded = new ArrayList<>();
    for (QueueJob job : purged) {
      unlink(job);
      byId.remove(job);
      ended(job, JobOutcome.CANCELLED);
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
    succeeded.forEach(this::addSuccessor);
  }

  /**
   * Lets a running snapshot save the job first. Must be called before a field changes; {@link
   * #unlink} does so.
   */
  void beforeChange(QueueJob job) {
    byId.beforeChange(job);
  }

  /** Sets the message of the last failure. */
  void error(QueueJob job, byte @Nullable [] error) {
    if (error != null || job.details != null) {
      details(job, details -> details.error = error);
    }
  }

  /**
   * Sets an optional attribute of a job.
   *
   * @throws IllegalArgumentException if the value is invalid
   */
  void attribute(QueueJob job, JobAttribute attribute, Slice value) {
    switch (attribute) {
      case EXPIRY -> {
        if (!value.isLong()) {
          throw new IllegalArgumentException("a job has the expiry " + value);
        }
        details(job, details -> details.expiry = new JobExpiry(job, value.asLong()));
        updateExpiry(job);
      }
      case GROUP, WAITING_GROUP -> joinGroup(job, value, attribute == JobAttribute.WAITING_GROUP);
      case CONSUMER -> {
        beforeChange(job);
        countLease(job, false);
        job.consumer = consumers().named(name(value), job.deliveredAt());
        countLease(job, true);
      }
      case PROGRESS -> progress(job, JobProgress.parse(value));
      case ATTEMPTS -> attempts(job, JobAttempt.unpack(value.toBytes()));
      case HEADERS -> {
        byte[] packed = value.toBytes();
        headers(job, JobHeaders.unpack(packed).isEmpty() ? null : packed);
      }
      case THROTTLED -> {
        if (job.state != JobState.DELAYED || !isIndexed(job)) {
          throw new IllegalArgumentException("a job that is not delayed is throttled");
        }
        beforeChange(job);
        job.throttled = true;
        scheduled(job, false);
      }
      case ISOLATION -> restoreIsolation(job, value);
      case LIMITS -> {
        JobLimits limits = JobLimits.parse(value);
        details(job, details -> details.limits = limits);
      }
      case RESET -> reset(job);
      case GUARDED -> {
        beforeChange(inQueue(job));
        guarded.add(job);
      }
      case PARENT, STEP, FLOW, SENT, DEFERRED, FAILED_STEP ->
          flows().restore(inQueue(job), attribute, value);
      case ORIGIN -> {
        JobOrigin origin = JobOrigin.parse(value);
        countLetter(job, -1);
        changeFlow(job, details -> details.origin = origin);
        countLetter(job, 1);
      }
    }
  }

  /**
   * Whether the job's id leads to it. That of a successor leads to the job that it will replace.
   */
  private boolean isIndexed(QueueJob job) {
    QueueJob found = find(job.id(idView));
    idView.clear();
    return found == job;
  }

  private QueueJob inQueue(QueueJob job) {
    if (!isIndexed(job)) {
      throw new IllegalArgumentException("a successor has a step, a parent or a guard");
    }
    return job;
  }

  QueueFlows flows() {
    if (flows == null) {
      flows = new QueueFlows(this);
    }
    return flows;
  }

  private void restoreIsolation(QueueJob job, Slice name) {
    JobIsolation isolation = name.oneOf(JobIsolation.values());
    if (isolation == null
        || !isIndexed(job)
        || (job.state == JobState.READY && job.member() != null)) {
      throw new IllegalArgumentException("a job has the isolation " + name);
    }
    if (job.state == JobState.READY) {
      unlink(job);
      isolate(job, isolation);
      ready.restore(job);
    } else {
      isolate(job, isolation);
    }
  }

  /**
   * Sets how strictly a job is kept apart from other suspected poison jobs. The job must not be in
   * a ready list.
   */
  void isolate(QueueJob job, JobIsolation isolation) {
    if (isolation != job.isolation()) {
      countSuspectLease(job, -1);
      ready.suspects().count((isolation == JobIsolation.NONE ? 0 : 1) - (job.isSuspect() ? 1 : 0));
      details(job, details -> details.isolation = isolation);
      countSuspectLease(job, 1);
    }
  }

  private void countSuspectLease(QueueJob job, int change) {
    if (job.state == JobState.LEASED && job.isSuspect()) {
      ready.suspects().countLease(job, change);
    }
  }

  private static Slice name(Slice consumer) {
    if (consumer.length() > Short.MAX_VALUE) {
      throw new IllegalArgumentException("the name of a consumer is too long");
    }
    return consumer;
  }

  private void headers(QueueJob job, byte @Nullable [] packed) {
    if (packed != null || job.details != null) {
      details(job, details -> details.headers = packed);
    }
  }

  void progress(QueueJob job, JobProgress progress) {
    details(job, details -> details.progress = progress);
  }

  void attempts(QueueJob job, List<JobAttempt> attempts) {
    if (!attempts.isEmpty() || job.details != null) {
      details(job, details -> details.attempts = JobAttempt.pack(attempts));
    }
  }

  boolean hasConsumer(Slice name) {
    return consumers != null && consumers.has(name);
  }

  QueueConsumers consumers() {
    if (consumers == null) {
      consumers = new QueueConsumers();
    }
    return consumers;
  }

  void forEachConsumer(Consumer<QueueConsumer> visitor) {
    if (consumers != null) {
      consumers.forEach(visitor);
    }
  }

  /** Counts the start or the end of a lease for the job's consumer, if the job is leased. */
  private void countLease(QueueJob job, boolean begins) {
    countSuspectLease(job, begins ? 1 : -1);
    QueueConsumer consumer = job.consumer();
    if (consumer != null && begins) {
      job.consumer = consumers().leaseBegins(consumer);
    } else if (consumer != null) {
      consumers().leaseEnds(consumer);
    }
  }

  private void joinGroup(QueueJob job, Slice name, boolean waits) {
    if (waits && !job.isWaiting()) {
      throw new IllegalArgumentException("a leased or dead job waits for its group " + name);
    }
    if (job.member() != null && restoring) {
      throw new IllegalArgumentException("a job has a second group " + name);
    }
    if (isInGroup(job, name)) {
      return; // keeps its place
    }
    boolean hasPlace = isIndexed(job);
    boolean moves = hasPlace && job.state == JobState.READY && job.member() != null;
    if (moves) {
      unlink(job);
    }
    JobMembership member = changeGroup(job, name);
    if (moves) {
      groups().ready(member, false);
    } else if (hasPlace && restoring) {
      groups().restore(member, !waits);
    } else if (hasPlace && job.state == JobState.READY) {
      groups().adopt(member);
    } else if (hasPlace) {
      groups().placed(member);
    }
  }

  private boolean isInGroup(QueueJob job, Slice name) {
    Slice group = job.group(new Slice());
    return group != null && group.contentEquals(name);
  }

  /** Moves a job to the named group. The caller must then place it there according to its state. */
  private JobMembership changeGroup(QueueJob job, Slice name) {
    beforeChange(job);
    leaveGroup(job);
    JobMembership member = groups().join(name, job);
    details(job, details -> details.member = member);
    return member;
  }

  private void leaveGroup(QueueJob job) {
    JobMembership member = job.member();
    if (member != null) {
      groups().leave(member);
    }
  }

  private void placedInGroup(QueueJob job) {
    JobMembership member = job.member();
    if (member != null) {
      groups().placed(member);
    }
  }

  void details(QueueJob job, Consumer<JobDetails> change) {
    beforeChange(job);
    countBytes(job, -1);
    JobDetails details = job.details;
    if (details == null) {
      details = new JobDetails();
      job.details = details;
    }
    change.accept(details);
    countBytes(job, 1);
  }

  /** Changes a job's steps or parent, and updates the indexes whose order depends on them. */
  void changeFlow(QueueJob job, Consumer<JobDetails> change) {
    ready.reorder(
        job,
        () -> {
          unindex(job);
          details(job, change);
          index(job);
        });
  }

  private void index(QueueJob job) {
    if (flows != null) {
      flows.index().add(job);
    }
  }

  private void unindex(QueueJob job) {
    if (flows != null) {
      flows.index().remove(job);
    }
  }

  /** Stops the timer of a job's expiry. */
  private static void stopExpiry(QueueJob job) {
    JobDetails details = job.details;
    if (details != null && details.expiry != null) {
      details.expiry.leave();
    }
  }

  /** Removes the expiry of a job. */
  void clearExpiry(QueueJob job) {
    if (job.details != null) {
      stopExpiry(job);
      details(job, details -> details.expiry = null);
    }
  }

  /** Keeps the TTL timer running only while the job is ready or delayed. */
  private void updateExpiry(QueueJob job) {
    JobDetails details = job.details;
    JobExpiry expiry = details == null ? null : details.expiry;
    if (expiry == null) {
      return;
    }
    if (job.isWaiting()) {
      if (expiry.isAlone()) {
        timed(expiry, expiry.due, 0);
      }
      return;
    }
    if (job.state == JobState.LEASED) {
      expiry.leave();
    } else {
      clearExpiry(job);
    }
  }

  // ---- lists

  /** Removes a job from its list. */
  void unlink(QueueJob job) {
    beforeChange(job);
    JobMembership member = job.member();
    if (member != null) {
      groups().unlink(member);
    }
    ready.leaveList(job);
  }

  /**
   * Makes a job ready, and adds it to the ready list or to its group. It counts as ready since the
   * queue's {@link #clock}, or since its put time if {@code now} is 0 and that is earlier.
   */
  void ready(QueueJob job, long now) {
    state(job, JobState.READY);
    ready.add(job, now > 0 ? clock : Math.min(job.putAt(), clock));
  }

  /** Adds a job to the ready ones as the next to be taken, among those of its priority. */
  void readyFirst(QueueJob job) {
    state(job, JobState.READY);
    ready.addFirst(job, Math.min(job.putAt(), clock));
  }

  /**
   * Puts a job into {@code state}, which is delayed, leased or suspended, and sets its timer for
   * the tick {@code due}.
   */
  void timed(QueueJob job, JobState state, long due, long now) {
    state(job, state);
    timed(job, due, now);
    placedInGroup(job);
  }

  /**
   * Suspends a leased job, and sets its timer for the tick {@code due}. That resets its delivery
   * count and removes its TTL; it stays at the front of its group.
   */
  void suspend(QueueJob job, long due, long now) {
    unlink(job);
    guarded.remove(job);
    isolate(job, JobIsolation.NONE);
    timed(job, JobState.SUSPENDED, due, now);
    job.delivery = 0;
    job.deliveries = 0;
  }

  /**
   * Appends a job to the dead list. Its sequence number, {@code due}, encodes the time of death.
   */
  void dead(QueueJob job) {
    state(job, JobState.DEAD);
    isolate(job, JobIsolation.NONE);
    job.due = Math.max(dead.before.due + 1, clock * NUMBERS_PER_MILLI);
    dead.precededBy(job);
    placedInGroup(job);
  }

  /** The job that died first; null if there is none. */
  @Nullable QueueJob firstDead() {
    return dead.isAlone() ? null : (QueueJob) dead.after;
  }

  /**
   * Begins a load. Until {@link #endRestore}, groups move no jobs into or out of the ready list.
   */
  void beginRestore() {
    restoring = true;
  }

  boolean isRestoring() {
    return restoring;
  }

  /** Ends a load, and lets each group place its next job according to the options. */
  void endRestore() {
    restoring = false;
    if (groups != null) {
      groups.settleAll();
    }
  }

  /**
   * Restores the state of a loaded or copied job, and appends a ready or dead one to its list. The
   * caller schedules the others, and calls {@link #sort} at the end.
   */
  void restore(QueueJob job, JobState state, long due) {
    state(job, state);
    job.due = due;
    if (state == JobState.READY) {
      ready.restore(job);
    } else if (state == JobState.DEAD) {
      dead.precededBy(job);
    }
  }

  /** The tick at which a dead job died. */
  static long diedAt(QueueJob job) {
    return job.due / NUMBERS_PER_MILLI;
  }

  /** Sorts the ready and dead jobs by their sequence numbers, after a load. */
  void sort() {
    ready.sort();
    dead.sort();

    JobGroups g = groups;
    if (g != null) {
      g.sort();
    }
  }

  private void state(QueueJob job, JobState state) {
    if ((state == JobState.DEAD) != (job.state == JobState.DEAD) && job.hasFlow()) {
      flows().report(job);
    }
    counts[job.state.ordinal()]--;
    countLease(job, false);
    boolean reindexes = state != job.state || state == JobState.READY; // as a new job is
    if (reindexes) {
      unindex(job);
      countBytes(job, -1);
      job.state = state;
      countBytes(job, 1);
      index(job);
    }
    countLease(job, true);
    job.throttled &= state == JobState.DELAYED;
    counts[state.ordinal()]++;
    scheduled(job, state == JobState.DELAYED && job.deliveries == 0 && !job.throttled);
    updateExpiry(job);
  }

  private void scheduled(QueueJob job, boolean on) {
    scheduled += (on ? 1 : 0) - (job.scheduled ? 1 : 0);
    job.scheduled = on;
  }

  // ---- time

  /** Adds a node to the timer wheel. */
  void timed(QueueNode node, long due, long now) {
    node.due = due;
    TimerWheel w = wheel;
    if (w == null) {
      w = new TimerWheel(now);
      wheel = w;
    }
    w.add(node, now);
  }

  /** Adds a node to the timer wheel, unless it is in a list already. */
  void reschedule(QueueNode node, long due, long now) {
    if (!node.isAlone()) {
      return;
    }
    if (!(node instanceof QueueJob job)) {
      timed(node, due, now);
    } else if (!job.ended && !(job instanceof QueueJob.Prioritized p && !p.isOut())) {
      beforeChange(job);
      timed(job, job.isTimed() ? job.state : JobState.DELAYED, due, now);
    }
  }

  /**
   * The tick at which the next timer is due, or an earlier one; Long.MAX_VALUE if there is none.
   */
  long nextDue() {
    TimerWheel w = wheel;
    return Math.min(w == null ? Long.MAX_VALUE : w.next(), ready.endOfSpacing());
  }

  /**
   * Advances the timer wheel towards {@code now}, and collects the due nodes for {@link #pollDue}.
   * Returns the number of nodes moved within the wheel, at most {@code max}.
   */
  int turn(long now, int max) {
    TimerWheel w = wheel;
    return w == null ? 0 : w.turn(now, max);
  }

  /** Removes and returns the next due node, or null. */
  @Nullable QueueNode pollDue() {
    TimerWheel w = wheel;
    return w == null ? null : w.poll();
  }
}
