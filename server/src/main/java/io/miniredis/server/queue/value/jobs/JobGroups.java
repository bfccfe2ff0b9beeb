package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.jobs.JobMembership.Place;
import io.miniredis.server.queue.value.options.GroupOption;
import io.miniredis.server.queue.value.options.GroupSettings;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups of a queue. A group exists while it has jobs or settings, or is paused or throttled.
 *
 * <p>A group keeps its ready jobs in a {@link JobLine}, and <i>offers</i> the next one to the queue
 * unless it {@linkplain JobGroup#waitsFor waits} for something. The offer joins the queue's ready
 * jobs at the end. So a get never passes over a job, and {@link GroupTurns} has the rule for whose
 * turn it is. Every change of a group ends in {@link #settle}, which alone makes and withdraws
 * offers.
 *
 * <p>In an ordered group (GROUPLEASED 1) a job keeps its <i>turn</i> until it ends: after a failure
 * it returns to the front of the line. In other groups it returns to the end, and the line follows
 * the order of the queue. Jobs that have lost a lease have a line and an offer of their own, so
 * that their {@linkplain SuspectJobs isolation} holds up only an ordered group.
 *
 * <p>{@link StartedJobs} go first in the line of a group that is not ordered, and take the place of
 * its offer, so that the group neither gains nor loses a turn.
 *
 * <p>Where GROUPACTIVE applies, a job is <i>active</i> from its first delivery until it ends or
 * dies. A group at that limit offers only active jobs and children. When the limit is introduced,
 * it finds only those that are never on disk: leased ones, and those with steps.
 *
 * <p>Nothing here reads a clock, so a replica arrives at the same offers.
 */
public final class JobGroups {
  private static final int OBJECT_BYTES = 64 + 16 + 48 + 24;
  private static final int BACKLOG_ENTRY_BYTES = 40;
  private static final Comparator<RecordTable.Holder> BY_NAME =
      (a, b) -> Arrays.compareUnsigned(a.record, b.record);
  private static final Comparator<JobGroup> BY_BACKLOG =
      Comparator.<JobGroup>comparingLong(group -> group.backlogSince).thenComparing(BY_NAME);

  private final QueueJobs jobs;
  private final RecordTable byName = new RecordTable();
  private final RecordTable holds = new RecordTable();
  private final RecordTable altered = new RecordTable(); // the groups with settings

  /**
   * The groups with ready jobs that cannot be delivered yet, ordered by the age of the oldest such
   * job.
   */
  private final TreeSet<JobGroup> backlog = new TreeSet<>(BY_BACKLOG);

  private final GroupsBySize bySize = new GroupsBySize();

  /** The names of {@linkplain JobGroup#isAwaited awaited} groups whose backlog has shrunk. */
  private final List<byte[]> relieved = new ArrayList<>(0);

  private long bytes = OBJECT_BYTES;
  private int paused;
  private int withDead;
  private int weighted; // groups whose weight is not 1

  JobGroups(QueueJobs jobs) {
    this.jobs = jobs;
  }

  long bytes() {
    return bytes
        + byName.heapBytes()
        + holds.heapBytes()
        + altered.heapBytes()
        + bySize.bytes()
        + (long) holds.size() * GroupHold.BYTES
        + (long) backlog.size() * BACKLOG_ENTRY_BYTES;
  }

  public int size() {
    return byName.size();
  }

  public int paused() {
    return paused;
  }

  /** The number of groups that have settings. */
  public int altered() {
    return altered.size();
  }

  /** The number of groups that have dead jobs. */
  public int withDead() {
    return withDead;
  }

  public @Nullable JobGroup find(Slice name) {
    return (JobGroup) byName.find(name);
  }

  /**
   * Finds or creates a group. The caller must then add a job, or pause, throttle or alter it, since
   * an unused group must not remain.
   */
  public JobGroup named(Slice name) {
    JobGroup group = find(name);
    if (group == null) {
      group = new JobGroup(name);
      byName.insert(group, Hashing.hash(name));
      applyActiveLimit(group);
      account(group);
    }
    return group;
  }

  public long scan(long cursor, Consumer<JobGroup> visitor) {
    return size() == 0 ? 0 : byName.scan(cursor, group -> visitor.accept((JobGroup) group));
  }

  // ---- members

  /** Adds a job to a group, in which it has no place yet. */
  JobMembership join(Slice name, QueueJob job) {
    JobMembership member = new JobMembership(named(name), job);
    member.group.add(member);
    bySize.grow(member.group);
    return member;
  }

  /**
   * Removes a job from its group, which may release the group's next job. The job must already be
   * unlinked from any ready list.
   */
  void leave(JobMembership member) {
    move(member, Place.NONE);
    member.group.remove(member);
    bySize.shrink(member.group);
    settle(member.group, null);
  }

  /** Takes from the counts of a group the jobs in some states that a part of it had on disk. */
  public void dropCold(JobGroup group, ColdGroup part, Predicate<JobState> isDropped) {
    int inLine = isDropped.test(JobState.READY) ? part.line.byNumber.size() : 0;
    int delayed = isDropped.test(JobState.DELAYED) ? part.delayed.size() : 0;
    int retrying = delayed > 0 ? part.retrying : 0;
    int dead = isDropped.test(JobState.DEAD) ? part.dead.size() : 0;
    withDead -= Math.min(1, group.count(JobState.DEAD));
    group.count(Place.IN_LINE, -inLine);
    group.count(Place.RETRYING, -retrying);
    group.count(Place.SCHEDULED, retrying - delayed);
    group.count(Place.DEAD, -dead);
    withDead += Math.min(1, group.count(JobState.DEAD));
    for (int i = inLine + delayed + dead; i > 0; i--) {
      bySize.shrink(group);
    }
    settle(group, null);
  }

  /**
   * Changes a job's place within its group, and updates the counters. The caller must {@link
   * #settle} the group.
   */
  void move(JobMembership member, Place place) {
    JobGroup group = member.group;
    int backlogBefore = group.backlog();
    withDead -= Math.min(1, group.count(JobState.DEAD));
    group.remove(member);
    member.place = place;
    group.add(member);
    withDead += Math.min(1, group.count(JobState.DEAD));
    if (group.isAwaited && group.backlog() < backlogBefore) {
      group.isAwaited = false;
      relieved.add(group.name(new Slice()).toBytes());
    }
  }

  /** Visits and forgets the names of the awaited groups that may have room now. */
  public void takeRelieved(Consumer<byte[]> visitor) {
    relieved.forEach(visitor);
    relieved.clear();
  }

  /**
   * Whether a job has reached the front of its group: it is next to be delivered, leased,
   * suspended, awaiting a retry, or dead and blocking the group. Judged by its last recorded place.
   */
  boolean hasTurn(JobMembership member) {
    return switch (member.place) {
      case HEIR, OFFERED, RETRYING, LEASED, SUSPENDED -> true;
      case DEAD -> jobs.options().holdsGroups();
      case IN_LINE -> isNext(member);
      case NONE, SCHEDULED -> false;
    };
  }

  /**
   * Whether a waiting job is first in its group, so that only something like a pause holds it back.
   */
  private boolean isNext(JobMembership member) {
    JobGroup group = member.group;
    JobLine suspects = group.suspects();
    JobLine line = suspects == null || suspects.isEmpty() ? group.line : suspects;
    return line.offered == null
        && line.head() == member.job
        && group.isIdle()
        && (group.count(JobState.DEAD) == 0 || !jobs.options().holdsGroups());
  }

  /**
   * Removes a job from its group's ready jobs. The caller then gives it a new state, or deletes it.
   */
  void unlink(JobMembership member) {
    JobGroup group = member.group;
    if (member.place == Place.OFFERED) {
      group.lineOf(member.job).offered = null;
      move(member, Place.HEIR);
    } else if (member.place == Place.IN_LINE) {
      move(member, isNext(member) ? Place.HEIR : Place.NONE);
      group.lineOf(member.job).remove(member.job);
    }
  }

  /**
   * Adds a job that has become ready.
   *
   * @param isNext whether it goes before the other jobs of its group in any case
   */
  void ready(JobMembership member, boolean isNext) {
    boolean first = isNext || (jobs.options().ordersGroups() && hasTurn(member));
    JobLine line = member.group.lineOf(member.job);
    boolean offersStarted = line.offered != null && line.offered.isStarted();
    if (first || (lineOrder() == QueueOrder.LIFO && !offersStarted)) {
      withdraw(line);
    }
    enqueue(member, line, first);
    settle(member.group, member.job);
  }

  /**
   * Adds a job that is already ready to its group. It keeps its position in the queue if the group
   * could deliver it now, and otherwise waits in the group's line.
   */
  void adopt(JobMembership member) {
    JobGroup group = member.group;
    if (group.count(JobState.READY) == 0 && group.holdsBack(member.job, jobs.options()) == null) {
      group.lineOf(member.job).offered = member.job;
      move(member, Place.OFFERED);
      jobs.ready.offered(member.job);
      account(group);
    } else {
      jobs.lifecycle.unlink(member.job);
      ready(member, false);
    }
  }

  /**
   * Updates a group after one of its jobs has entered a state other than ready, which may release
   * the next job.
   */
  void placed(JobMembership member) {
    QueueJob job = member.job;
    boolean retries = (job.deliveries > 0 || job.throttled) && hasTurn(member);
    move(member, placeOf(job, retries));
    settle(member.group, null);
  }

  private static Place placeOf(QueueJob job, boolean hasTurn) {
    return switch (job.state) {
      case READY -> hasTurn ? Place.OFFERED : Place.IN_LINE;
      case DELAYED -> hasTurn ? Place.RETRYING : Place.SCHEDULED;
      case LEASED -> Place.LEASED;
      case SUSPENDED -> Place.SUSPENDED;
      case DEAD -> Place.DEAD;
    };
  }

  /**
   * Changes the priority of a ready job that waits inside its group. In an ordered group it keeps
   * its position.
   */
  void prioritize(JobMembership member, Runnable change) {
    JobGroup group = member.group;
    group.lineOf(member.job).prioritize(member.job, change);
    settle(group, null);
  }

  /** Chooses the group's next job again, after the flow of one of its ready jobs has changed. */
  void reconsider(JobGroup group) {
    settle(group, null);
  }

  // ---- offers

  public QueueOrder lineOrder() {
    return jobs.options().ordersGroups() ? QueueOrder.FIFO : jobs.ready.order();
  }

  private void enqueue(JobMembership member, JobLine line, boolean isNext) {
    line.add(member.job, isNext && lineOrder() != QueueOrder.LIFO);
    jobs.arrived(member.job);
    move(member, Place.IN_LINE);
  }

  private void withdraw(JobLine line) {
    QueueJob offered = line.offered;
    JobMembership member = offered == null ? null : offered.member();
    if (member != null) {
      jobs.lifecycle.unlink(member.job);
      enqueue(member, line, true);
    }
  }

  /**
   * Puts the group's next job into the queue's ready list if the group may deliver, and withdraws
   * it otherwise. Deletes an unused group.
   *
   * @param arrived the job that has just become ready, if that is the change
   */
  private void settle(JobGroup group, @Nullable QueueJob arrived) {
    if (jobs.isRestoring()) {
      return;
    }
    boolean open = group.closedBy(jobs.options()) == null;
    boolean mayBegin = group.mayBegin(jobs.options());
    JobLine suspects = group.suspects();
    if (suspects != null) {
      settle(suspects, open, mayBegin, arrived);
      open &= suspects.isEmpty() || !jobs.options().ordersGroups();
    }
    settle(group.line, open, mayBegin, arrived);
    GroupTurns.settled(group);
    updateBacklog(group);
    if (group.isUnused()) {
      remove(byName, group);
      bytes -= group.accountedBytes;
    } else {
      account(group);
    }
  }

  void account(JobGroup group) {
    long now = group.bytes();
    bytes += now - group.accountedBytes;
    group.accountedBytes = now;
  }

  private void settle(JobLine line, boolean open, boolean mayBegin, @Nullable QueueJob arrived) {
    if (!mayBegin && line.offered != null && !line.offered.isUnderWay()) {
      withdraw(line);
    }
    QueueOrder order = lineOrder();
    boolean isOrdered = jobs.options().ordersGroups();
    QueueJob next =
        isOrdered ? line.next(order) : mayBegin ? line.nextByProgress(order) : line.nextUnderWay();
    QueueJob offered = line.offered;
    if (open
        && !isOrdered
        && offered != null
        && next != null
        && StartedJobs.overtakes(next, offered)) {
      QueueNode successor = offered.after;
      long number = offered.due;
      withdraw(line);
      takeOffer(line, next);
      jobs.ready.offerBefore(successor, next, number);
      return;
    }
    if (!open
        || (order == QueueOrder.PRIORITY
            && offered != null
            && next != null
            && next.priority() < offered.priority())) {
      withdraw(line);
    }
    if (open && line.offered == null && next != null) {
      takeOffer(line, next);
      jobs.ready.offer(next, next == arrived);
    }
  }

  private void takeOffer(JobLine line, QueueJob job) {
    jobs.lifecycle.beforeChange(job);
    line.remove(job);
    line.offered = job;
    move(Objects.requireNonNull(job.member()), Place.OFFERED);
  }

  private void updateBacklog(JobGroup group) {
    QueueJob oldest = group.oldestInLine();
    long since = oldest == null ? JobGroup.NO_BACKLOG : oldest.putAt();
    if (since != group.backlogSince) {
      if (group.backlogSince != JobGroup.NO_BACKLOG) {
        backlog.remove(group);
      }
      group.backlogSince = since;
      if (oldest != null) {
        backlog.add(group);
      }
    }
  }

  private static void remove(RecordTable table, RecordTable.Holder element) {
    byte[] record = element.record;
    int at = PackedRecord.keyOffset(record);
    int length = PackedRecord.keyLength(record);
    table.removeAt(table.locate(record, at, length, Hashing.hash(record, at, length)));
  }

  /**
   * Re-evaluates which groups may deliver, after the queue's options have changed from {@code
   * former}. A changed group rate limit ends all current throttling.
   */
  void optionsChanged(QueueOptions former) {
    QueueOptions now = jobs.options();
    Predicate<QueueOption> differs = option -> former.value(option) != now.value(option);
    if (differs.test(QueueOption.COSTRATE) || differs.test(QueueOption.ORDER)) {
      jobs.ready.restartTurns();
    }
    if (Stream.of(
            QueueOption.GROUPRATE,
            QueueOption.GROUPWINDOW,
            QueueOption.GROUPLEASED,
            QueueOption.GROUPDEAD,
            QueueOption.GROUPACTIVE)
        .noneMatch(differs)) {
      return;
    }
    boolean prioritizes = former.ordersGroups() && lineOrder() == QueueOrder.PRIORITY;
    List<JobGroup> affected =
        select(group ->
            prioritizes || group.mayWait() || group.line.hasStarted() || hasActiveLimit(group));
    affected.sort(BY_BACKLOG); // the order of their offers is the same on a replica
    for (JobGroup group : affected) {
      boolean hasSameRate =
          group.settings.value(GroupOption.GROUPRATE, former)
              == group.settings.value(GroupOption.GROUPRATE, now);
      limitsChanged(group, !hasSameRate || differs.test(QueueOption.GROUPWINDOW));
    }
  }

  private void limitsChanged(JobGroup group, boolean endsThrottle) {
    applyActiveLimit(group);
    if (endsThrottle && group.hold != null && !jobs.isRestoring()) {
      throttle(group, 0);
    } else {
      settle(group, null);
    }
  }

  private boolean hasActiveLimit(JobGroup group) {
    return group.settings.value(GroupOption.GROUPACTIVE, jobs.options()) > 0;
  }

  /** Begins or ends counting a group's active jobs. A load brings its own. */
  private void applyActiveLimit(JobGroup group) {
    boolean applies = hasActiveLimit(group);
    if (applies == group.limitsActive()) {
      return;
    }
    if (!jobs.isRestoring()) {
      group.forEach(job -> jobs.lifecycle.activate(job, applies && hasBegun(job)));
    }
    QueueOrder order = applies ? lineOrder() : null;
    group.line.indexUnderWay(order);
    JobLine suspects = group.suspects();
    if (suspects != null) {
      suspects.indexUnderWay(order);
    }
  }

  private static boolean hasBegun(QueueJob job) {
    return job.state == JobState.LEASED || (job.state != JobState.DEAD && job.flow().hasBegun());
  }

  /** Replaces the settings of a group. Another GROUPRATE ends its throttling. */
  public void alter(JobGroup group, GroupSettings settings) {
    GroupSettings former = group.settings;
    QueueOptions options = jobs.options();
    if (former.isEmpty()) {
      altered.insert(group, RecordTable.hashOf(group));
    }
    altered.beforeChange(group);
    group.settings = settings;
    if (settings.isEmpty()) {
      remove(altered, group);
    }
    boolean hadWeights = hasWeights();
    weighted += countWeight(settings) - countWeight(former);
    if (hadWeights != hasWeights() && options.costRate() == 0 && !jobs.isRestoring()) {
      jobs.ready.restartTurns();
    }
    jobs.ready.reprice(group);
    limitsChanged(
        group,
        former.value(GroupOption.GROUPRATE, options)
            != settings.value(GroupOption.GROUPRATE, options));
  }

  private int countWeight(GroupSettings settings) {
    return settings.value(GroupOption.WEIGHT, jobs.options()) == 1 ? 0 : 1;
  }

  /** Whether any group has a weight other than 1. */
  boolean hasWeights() {
    return weighted > 0;
  }

  /** After a queue is loaded, lets every group that may deliver offer its next job. */
  void settleAll() {
    select(group -> true).forEach(group -> settle(group, null));
  }

  List<JobGroup> select(Predicate<JobGroup> filter) {
    List<JobGroup> selected = new ArrayList<>();
    byName.forEach(each -> {
      if (each instanceof JobGroup group && filter.test(group)) {
        selected.add(group);
      }
    });
    return selected;
  }

  // ---- pauses and rate limits

  /** Sets the tick at which the pause of a group ends; 0 resumes it. */
  public void pause(JobGroup group, long end) {
    GroupHold hold = holdToChange(group);
    paused += (end == 0 ? 0 : 1) - (hold.pauseEnd == 0 ? 0 : 1);
    hold.pauseEnd = end;
    changed(hold);
  }

  /** Ends a group's pause and its wait for the rate limit. */
  public void release(JobGroup group) {
    if (group.hold != null) {
      holdToChange(group).throttleEnd = 0;
      pause(group, 0);
    }
  }

  /** Sets the tick until which a group waits for its rate limit; 0 ends the wait. */
  public void throttle(JobGroup group, long end) {
    GroupHold hold = holdToChange(group);
    hold.throttleEnd = end;
    changed(hold);
  }

  private GroupHold holdToChange(JobGroup group) {
    GroupHold hold = group.hold;
    if (hold == null) {
      hold = new GroupHold(group);
      group.hold = hold;
      holds.insert(hold, RecordTable.hashOf(hold));
    }
    holds.beforeChange(hold);
    return hold;
  }

  private void changed(GroupHold hold) {
    hold.leave();
    if (hold.pauseEnd == 0 && hold.throttleEnd == 0) {
      remove(holds, hold);
      hold.group().hold = null;
    } else if (hold.nextEnd() != GroupHold.NO_END) {
      jobs.timed(hold, hold.nextEnd(), 0);
    }
    settle(hold.group(), null);
  }

  // ---- all groups

  /** Up to {@code count} groups with the most jobs, the largest first. */
  public List<JobGroup> largest(int count) {
    return bySize.largest(count);
  }

  /**
   * Up to {@code count} groups whose ready jobs have waited longest, the longest first. It
   * considers the groups whose waiting lines are oldest, and those whose turn comes next.
   */
  public List<JobGroup> longestWaiting(int count) {
    Set<JobGroup> candidates = new HashSet<>();
    backlog.stream().limit(count).forEach(candidates::add);
    QueueNode node = jobs.ready.oldestReady();
    for (int i = 0; i < count && node instanceof QueueJob job; i++, node = job.after) {
      JobGroup group = job.group();
      if (group != null) {
        candidates.add(group);
      }
    }
    return candidates.stream()
        .filter(group -> group.readySince() != Long.MAX_VALUE)
        .sorted(Comparator.comparingLong(JobGroup::readySince).thenComparing(BY_NAME))
        .limit(count)
        .toList();
  }

  /** The oldest job at the front of any group's waiting line; null if all are empty. */
  public @Nullable QueueJob oldestInLine() {
    return backlog.isEmpty() ? null : backlog.first().oldestInLine();
  }

  /** Visits the ready jobs that are held back by their groups, group by group. */
  void forEachInLine(JobPager page) {
    for (JobGroup group : backlog) {
      if (page.isComplete()) {
        return;
      }
      JobLine suspects = group.suspects();
      if (suspects != null) {
        page.walk(suspects, true);
      }
      ColdList.walk(group.line, group.line.onDisk(), true, page);
    }
  }

  /** Passes the pauses, throttles and settings of all groups to a visitor. */
  public void show(QueueVisitor image) {
    List<GroupHold> all = new ArrayList<>();
    holds.forEach(hold -> all.add((GroupHold) hold));
    all.sort(BY_NAME);
    all.forEach(hold -> hold.show(image));
    List<JobGroup> withSettings = new ArrayList<>();
    altered.forEach(group -> withSettings.add((JobGroup) group));
    withSettings.sort(BY_NAME);
    withSettings.forEach(group -> showSettings(group, image));
  }

  private static void showSettings(JobGroup group, QueueVisitor image) {
    if (!group.settings.isEmpty()) {
      image.entry(QueueEntry.GROUP_SETTINGS, group.name(new Slice()), group.settings.text(), 0);
    }
  }

  /** Starts the incremental iterations that pass the same to a visitor as {@link #show}. */
  public List<TableSnapshotIterator> walk(QueueVisitor image) {
    return List.of(
        holds.walk(hold -> ((GroupHold) hold).show(image)),
        altered.walk(group -> showSettings((JobGroup) group, image)));
  }

  public void moved() {
    holds.moved();
    altered.moved();
  }

  /**
   * Adds a job from a snapshot to its group. A ready job stays in the queue's ready list only if it
   * is the group's next job, and otherwise moves to the group's waiting line.
   *
   * @param hasTurn whether the job was at the front of its group when it was saved
   */
  void restore(JobMembership member, boolean hasTurn) {
    QueueJob job = member.job;
    if (job.state != JobState.READY) {
      move(member, placeOf(job, hasTurn));
      return;
    }
    JobLine line = member.group.lineOf(member.job);
    if (hasTurn && line.offered == null) {
      line.offered = job;
      move(member, Place.OFFERED);
    } else {
      jobs.lifecycle.unlink(job);
      line.restore(job);
      move(member, Place.IN_LINE);
    }
  }

  /** Sorts each group's waiting jobs by their sequence numbers, after a load. */
  void sort() {
    byName.forEach(each -> {
      JobGroup group = (JobGroup) each;
      JobLine suspects = group.suspects();
      if (suspects != null) {
        suspects.sort();
      }
      group.line.sort();
    });
  }
}
