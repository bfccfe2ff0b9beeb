package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.QueueOrder;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ready jobs of a queue, and the only class that knows which one is next.
 *
 * <p>They are in a linked list, in the order of their numbers, and in a priority queue also in a
 * heap. {@link StartedJobs} go first. Jobs that have lost a lease are with the {@link SuspectJobs},
 * and those that wait for their group with the {@link JobGroups}, which offer one job at a time, in
 * their {@link GroupTurns}. Those on disk are in a {@link ColdList}.
 */
public final class ReadyJobs {
  private final QueueJobs jobs;
  private final QueueOrder order;
  private final QueueNode ready = QueueNode.end();
  private final @Nullable QueueHeap heap; // in a priority queue
  private @Nullable StartedJobs started;
  private QueueNode passed = ready; // up to here, the list has only jobs of flows
  private QueueNode passedGroups = ready; // and up to here, only those of flows or groups
  private @Nullable GroupTurns turns; // null until there are weights, or memory gets short
  private @Nullable SuspectJobs suspects; // created with the first

  ReadyJobs(QueueJobs jobs, QueueOrder order) {
    this.jobs = jobs;
    this.order = order;
    heap = order == QueueOrder.PRIORITY ? new QueueHeap() : null;
  }

  QueueOrder order() {
    return order;
  }

  /** The heap size of the order by priority. */
  long heapBytes() {
    return heap == null ? 0 : heap.bytes();
  }

  /** The heap size, without this object and the jobs. */
  long bytes() {
    return heapBytes()
        + (suspects == null ? 0 : suspects.bytes())
        + (turns == null ? 0 : turns.bytes());
  }

  ColdList newColdList(ColdJobs cold) {
    return new ColdList(cold, ready);
  }

  private @Nullable ColdList onDisk() {
    return jobs.cold == null ? null : jobs.cold.ready;
  }

  // ---- which job is next

  /** The next job to take, or null. */
  public @Nullable QueueJob first() {
    if (jobs.cold != null) {
      jobs.cold.ready.thawNext(order, heap);
    }
    QueueJob first = first(ready, heap);
    first = turns == null || first == null ? first : turns.inPlaceOf(first);
    first = started == null ? first : started.before(first);
    SuspectJobs s = suspects;
    QueueJob suspect = s == null ? null : first(s.ready, s.heap);
    if (s == null || suspect == null || !s.admits(suspect, spread())) {
      return first;
    }
    return first == null || comesBefore(suspect, first) ? suspect : first;
  }

  /** The oldest deliverable job that is not part of a flow, or null. */
  public @Nullable QueueJob firstOutsideFlows() {
    while (passed.after instanceof QueueJob job && job.flow().number() != 0) {
      passed = job;
    }
    return after(passed);
  }

  /** The oldest deliverable job that is in neither a flow nor a group, or null. */
  public @Nullable QueueJob firstOutsideFlowsAndGroups() {
    while (passedGroups.after instanceof QueueJob job
        && (job.flow().number() != 0 || job.member() != null)) {
      passedGroups = job;
    }
    return after(passedGroups);
  }

  private @Nullable QueueJob after(QueueNode node) {
    QueueJob thawed = jobs.cold == null ? null : jobs.cold.ready.thawBefore(node.after);
    return thawed == null && node.after instanceof QueueJob job ? job : thawed;
  }

  /** The jobs that the groups offer, in the order of their turns. */
  public Iterable<QueueJob> offers() {
    if (turns == null && jobs.groupsIfAny() != null) {
      turns().resume();
    }
    return turns == null ? List.of() : turns.offers();
  }

  /**
   * Returns the job to deliver so that {@code wanted} makes progress: {@code wanted} itself, or the
   * first job of its ordered group. Returns null if the group is blocked, or the job is a suspected
   * poison job that must wait.
   */
  public @Nullable QueueJob deliverableFor(QueueJob wanted) {
    JobGroup group = wanted.waitsForGroup() ? wanted.group() : null;
    if (group != null && group.holdsBack(wanted, jobs.options()) != null) {
      return null;
    }
    QueueJob job = group != null && jobs.options().ordersGroups() ? group.offered() : wanted;
    SuspectJobs s = suspects;
    return job != null && s != null && job.isSuspect() && !s.admits(job, spread()) ? null : job;
  }

  /**
   * Returns the job that has been ready longest, ignoring those that still wait inside their
   * groups; null if there is none.
   */
  public @Nullable QueueJob oldestReady() {
    if (jobs.cold != null) {
      jobs.cold.ready.thawFirst();
    }
    QueueJob first = ready.after instanceof QueueJob job ? job : null;
    return suspects != null
            && suspects.ready.after instanceof QueueJob suspect
            && (first == null || suspect.due < first.due)
        ? suspect
        : first;
  }

  /** The tick at which the longest-waiting job became ready; Long.MAX_VALUE if none is ready. */
  public long readySince() {
    JobGroups groups = jobs.groupsIfAny();
    QueueJob inLine = groups == null ? null : groups.oldestInLine();
    long first = inLine == null ? Long.MAX_VALUE : inLine.due;
    QueueJob oldest = oldestReady();
    first = oldest == null ? first : Math.min(first, oldest.due);
    return first == Long.MAX_VALUE ? first : first / QueueJobs.NUMBERS_PER_MILLI;
  }

  /**
   * Whether a ready job overtakes jobs whose flows have not begun. A job of an unordered group does
   * not: it waits for its group's next turn.
   */
  private boolean goesFirst(QueueJob job) {
    return job.isStarted() && (job.member() == null || jobs.options().ordersGroups());
  }

  private boolean comesBefore(QueueJob job, QueueJob other) {
    if (job.priority() == other.priority() && (goesFirst(job) || goesFirst(other))) {
      return goesFirst(job) && (!goesFirst(other) || StartedJobs.overtakes(job, other));
    }
    return switch (order) {
      case FIFO -> job.due < other.due;
      case LIFO -> job.due > other.due;
      case PRIORITY -> ((QueueJob.Prioritized) job).comesBefore((QueueJob.Prioritized) other);
    };
  }

  private @Nullable QueueJob first(QueueNode end, @Nullable QueueHeap h) {
    if (h != null) {
      return h.first();
    }
    QueueNode first = order == QueueOrder.FIFO ? end.after : end.before;
    return first == end ? null : (QueueJob) first;
  }

  // ---- all jobs in order

  /**
   * Passes the jobs to a page in the order of taking, but those that have lost a lease or wait for
   * their group after the others.
   *
   * @param max the jobs up to the end of the page
   */
  void forEach(int max, JobPager page) {
    JobPager merged =
        started == null ? page : new JobPager(JobState.READY, 0, max, started.mergingInto(page));
    JobPager listed = turns == null ? merged : turns.reordering(merged, max);
    ColdList onDisk = onDisk();
    if (onDisk == null) {
      forEachReady(ready, heap, max, listed);
    } else {
      (heap == null
              ? onDisk.mergeByNumber(order == QueueOrder.FIFO, listed)
              : onDisk.mergeByPriority(listed))
          .with(hot -> forEachReady(ready, heap, max, hot));
    }
    if (suspects != null) {
      forEachReady(suspects.ready, suspects.heap, max, page);
    }
    waitInGroups(page);
  }

  /** Visits the jobs that do not wait for their group, in the order of their numbers. */
  public void forEachListed(Consumer<QueueJob> visitor) {
    ColdList.walk(ready, onDisk(), true, new JobPager(JobState.READY, 0, Long.MAX_VALUE, visitor));
    if (suspects != null) {
      new JobPager(JobState.READY, 0, Long.MAX_VALUE, visitor).walk(suspects.ready, true);
    }
  }

  private void forEachReady(QueueNode end, @Nullable QueueHeap h, int max, JobPager page) {
    if (h == null) {
      page.walk(end, order == QueueOrder.FIFO);
    } else {
      h.forEach(max, page);
    }
  }

  /**
   * Passes to {@code page} the ready jobs that still wait inside their groups, and so are not in
   * the queue's ready list.
   */
  public void waitInGroups(JobPager page) {
    JobGroups g = jobs.groupsIfAny();
    if (g != null) {
      g.forEachInLine(page);
    }
  }

  // ---- adding and removing

  /** Adds a job that has become ready at a tick, to the list or to its group. */
  void add(QueueJob job, long since) {
    job.due = since * QueueJobs.NUMBERS_PER_MILLI;
    JobMembership member = job.member();
    if (member == null) {
      append(job);
    } else {
      jobs.groups().ready(member, false);
    }
  }

  /** As {@link #add}, but as the next to be taken among those of its priority. */
  void addFirst(QueueJob job, long since) {
    job.due = since * QueueJobs.NUMBERS_PER_MILLI;
    JobMembership member = job.member();
    if (member != null) {
      jobs.groups().ready(member, jobs.groups().hasTurn(member));
      if (job.waitsForGroup()) {
        return;
      }
      leaveList(job);
    }
    if (order == QueueOrder.LIFO) {
      append(job);
    } else {
      prepend(job);
    }
  }

  /** Appends a loaded job, which has its number. A load ends with {@link #sort}. */
  void restore(QueueJob job) {
    readyList(job).precededBy(job);
    enlisted(job);
  }

  /** Puts a job from the disk back in its place. */
  void thawed(QueueJob job, ColdList from) {
    from.successorOf(job).precededBy(job);
    passed = passed != ready && job.due < passed.due ? job.before : passed;
    passedGroups = passedGroups != ready && job.due < passedGroups.due ? job.before : passedGroups;
    enlisted(job);
  }

  void sort() {
    ready.sort();
    if (suspects != null) {
      suspects.ready.sort();
    }
  }

  /** Runs a change of a job's steps or parent, on which its place in the order may depend. */
  void reorder(QueueJob job, Runnable change) {
    boolean isListed = job.state == JobState.READY && !job.isAlone();
    JobGroup group = isListed ? job.group() : null;
    JobLine line = group != null && job.waitsForGroup() ? group.lineOf(job) : null;
    if (line != null) {
      line.unrank(job);
    } else if (isListed) {
      unrank(job);
    }
    change.run();
    if (line != null) {
      line.rank(job);
    } else if (isListed) {
      rank(job);
    }
    if (group != null) {
      jobs.groups().reconsider(group);
    }
  }

  /** Finds the started jobs again, after groups have become ordered or unordered. */
  void rankAll() {
    started = null;
    new JobPager(JobState.READY, 0, Long.MAX_VALUE, this::rank).walk(ready, true);
  }

  private void append(QueueJob job) {
    long last = ColdList.lastNumber(ready, onDisk());
    last = suspects == null ? last : Math.max(last, suspects.ready.before.due);
    job.due = Math.max(last + 1, job.due);
    readyList(job).precededBy(job);
    enlisted(job);
  }

  private void prepend(QueueJob job) {
    QueueJob oldest = oldestReady();
    job.due = oldest == null ? job.due : oldest.due - 1;
    readyList(job).after.precededBy(job);
    passed = job.flow().number() == 0 ? ready : passed;
    passedGroups = job.flow().number() == 0 && job.member() == null ? ready : passedGroups;
    enlisted(job);
  }

  /**
   * Adds a group's next job to the ready list, behind those of other groups.
   *
   * @param isNew whether the job has just become ready, which puts it on top of a LIFO queue
   */
  void offer(QueueJob job, boolean isNew) {
    if (order == QueueOrder.LIFO && !isNew) {
      prepend(job);
    } else {
      append(job);
    }
  }

  /**
   * Inserts a group's next job into the ready list before the node {@code successor}, in place of a
   * job that the group has withdrawn.
   *
   * @param number the sequence number of the withdrawn job
   */
  void offerBefore(QueueNode successor, QueueJob job, long number) {
    job.due = number;
    successor.precededBy(job);
    enlisted(job);
  }

  /**
   * Indexes a job that was just added to a ready list: in the priority heap if there is one, and in
   * {@code StartedJobs} if it continues a flow.
   */
  private void enlisted(QueueJob job) {
    rank(job);
    offered(job);
    QueueHeap h = heapFor(job);
    if (h != null) {
      h.add((QueueJob.Prioritized) job);
    }
  }

  /** Takes a job out of its list, whichever that is. Its group must know already. */
  void leaveList(QueueJob job) {
    if (jobs.cold != null) {
      jobs.cold.leaving(job);
    }
    unrank(job);
    if (job == passed) {
      passed = job.before;
    }
    if (job == passedGroups) {
      passedGroups = job.before;
    }
    if (turns != null) {
      turns.remove(job);
    }
    QueueHeap h = heapFor(job);
    if (h != null && job.state == JobState.READY && !((QueueJob.Prioritized) job).isOut()) {
      h.remove((QueueJob.Prioritized) job);
    }
    job.leave();
  }

  private QueueNode readyList(QueueJob job) {
    return job.isSuspect() ? suspects().ready : ready;
  }

  private @Nullable QueueHeap heapFor(QueueJob job) {
    return job.isSuspect() ? suspects().heap : heap;
  }

  private void rank(QueueJob job) {
    if (goesFirst(job) && !job.isSuspect()) {
      started = StartedJobs.with(started, job);
    }
  }

  private void unrank(QueueJob job) {
    if (started != null) {
      started = started.without(job);
    }
  }

  // ---- the turns of the groups

  public GroupTurns turns() {
    if (turns == null) {
      turns = new GroupTurns(jobs);
    }
    return turns;
  }

  /** Notes that a job in the list may be the offer of a group. */
  void offered(QueueJob job) {
    if (turns != null) {
      turns.add(job);
    }
  }

  /** Notes a job that is about to be delivered. One that goes first uses no turn. */
  void delivering(QueueJob job) {
    if (turns != null && !goesFirst(job)) {
      turns.charge(job);
    }
  }

  /** Notes that the cost of a group's job, or the group's weight, has changed. */
  void reprice(@Nullable JobGroup group) {
    if (turns != null && group != null) {
      turns.reprice(group);
    }
  }

  /** Begins the turns anew, after a change of the rule that they follow. */
  void restartTurns() {
    if (turns != null || GroupTurns.isNeededBy(jobs)) {
      turns().restart();
    }
  }

  /** Continues the turns after a load. */
  void resumeTurns() {
    if (GroupTurns.isNeededBy(jobs)) {
      turns().resume();
    } else {
      restartTurns();
    }
  }

  public void showTurns(QueueVisitor image) {
    if (turns != null) {
      turns.showClocks(image);
    }
  }

  // ---- jobs that have lost a lease

  public boolean hasLeasedSuspects() {
    return suspects != null && suspects.hasLeases();
  }

  /** The tick at which the next suspect may be delivered; Long.MAX_VALUE if none waits for that. */
  long endOfSpacing() {
    SuspectJobs s = suspects;
    QueueJob suspect = s == null ? null : first(s.ready, s.heap);
    return s == null || suspect == null ? Long.MAX_VALUE : s.nextDue(suspect, spread());
  }

  /**
   * Ends the gap between two deliveries of {@link SuspectJobs} if it has elapsed, and returns
   * whether it has.
   */
  public boolean endSpacing(long now) {
    boolean ends = endOfSpacing() <= now;
    if (ends) {
      suspects().endSpacing();
    }
    return ends;
  }

  private long spread() {
    return Math.min(jobs.options().lease(), SuspectJobs.MAX_SPREAD_MILLIS);
  }

  SuspectJobs suspects() {
    if (suspects == null) {
      suspects = new SuspectJobs(order);
    }
    return suspects;
  }
}
