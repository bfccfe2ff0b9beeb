package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.GroupOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.value.bytes.Slice;
import java.util.Iterator;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The rule for whose turn it is among the job groups of one priority.
 *
 * <p>Each group that may deliver offers one job, which joins the end of the ready list. That is
 * round robin, and needs no instance of this class. Once a group has a weight or the queue has a
 * COSTRATE, the list only decides that some group is next, and this class decides which.
 *
 * <p>It uses self-clocked fair queuing (Golestani, 1994). An offer <i>starts</i> at the virtual
 * time at which it is made, and <i>finishes</i> its cost divided by its group's weight later. The
 * offer that finishes first is next, and its delivery moves the virtual time there. So:
 *
 * <ul>
 *   <li>Groups that always have an offer get deliveries, or cost, in the ratio of their weights.
 *   <li>No offer starves: its finish is fixed, and each delivery moves the time on.
 *   <li>A group without an offer has no state here, so it can save nothing up.
 *   <li>With equal weights and costs, the order is that of the list, which breaks ties.
 * </ul>
 *
 * <p>An offer that replaces another of its priority keeps that one's start. Each priority has a
 * clock of its own, or urgent jobs would move the time beyond all offers of the others. The clocks
 * and starts are saved, and only operations change them, so replicas have the same.
 */
public final class GroupTurns {
  /** Virtual time for a cost of 1 at a weight of 1. Usual weights divide it without a remainder. */
  private static final long UNIT = 720_720L << 7;

  /** The time at which all turns begin anew, before a finish could overflow. */
  private static final long END_OF_TIME = 1L << 62;

  private static final int OBJECT_BYTES = 32 + 64 + 48;
  private static final int TURN_BYTES = 56 + 40;
  private static final int CLOCK_BYTES = 24 + 24 + 40;

  /** The place of a group's offer. It lasts while one offer replaces another. */
  static final class Turn {
    private @Nullable QueueJob job; // null while the turn is not in the set
    private final long priority;
    private long start;
    private long finish;
    private long number;

    private Turn(long priority, long start) {
      this.priority = priority;
      this.start = start;
    }

    private QueueJob job() {
      return Objects.requireNonNull(job);
    }
  }

  private static final class Clock {
    long time;
  }

  private final QueueJobs jobs;
  private final TreeSet<Turn> turns = new TreeSet<>(GroupTurns::compare);
  private final TreeMap<Long, Clock> clocks = new TreeMap<>(); // by priority; 0 if absent
  private boolean isWeighted; // else this only lists the offers

  GroupTurns(QueueJobs jobs) {
    this.jobs = jobs;
  }

  private static int compare(Turn a, Turn b) {
    if (a.priority != b.priority) {
      return Long.compare(a.priority, b.priority);
    } else if (a.finish != b.finish) {
      return Long.compare(a.finish, b.finish);
    } else if (a.number != b.number) {
      return Long.compare(a.number, b.number);
    }
    return a == b ? 0 : QueueJob.compareIds(a.job(), b.job());
  }

  /** Whether the turns of a queue differ from round robin. */
  static boolean isNeededBy(QueueJobs jobs) {
    JobGroups groups = jobs.groupsIfAny();
    return groups != null && (groups.hasWeights() || jobs.options().costRate() > 0);
  }

  /** The heap size. A mere list of the offers does not count, since a read may create it. */
  long bytes() {
    return isWeighted
        ? OBJECT_BYTES + (long) TURN_BYTES * turns.size() + (long) CLOCK_BYTES * clocks.size()
        : 0;
  }

  // ---- whose turn it is

  /** The job to deliver when the ready list has this one at its front. */
  QueueJob inPlaceOf(QueueJob first) {
    return isWeighted && first.member() != null && !turns.isEmpty() ? turns.first().job() : first;
  }

  /** The offers in the order of their turns. The queue must not change during an iteration. */
  Iterable<QueueJob> offers() {
    return () -> turns.stream().map(Turn::job).iterator();
  }

  /** Takes the jobs of the ready list in its order, and passes them on in that of the turns. */
  JobPager reordering(JobPager page, int max) {
    Iterator<QueueJob> offers = offers().iterator();
    return isWeighted
        ? new JobPager(
            JobState.READY, 0, max, job -> page.accept(job.member() == null ? job : offers.next()))
        : page;
  }

  /**
   * Moves the virtual time to the finish of a job that is about to be delivered, if it is an offer.
   */
  void charge(QueueJob job) {
    Turn turn = isWeighted ? turnOf(job) : null;
    if (turn == null) {
      return;
    }
    remove(job);
    Turn next = turns.isEmpty() ? null : turns.first();
    while (!clocks.isEmpty() && (next == null || clocks.firstKey() < next.priority)) {
      clocks.pollFirstEntry(); // no offer of that priority is left
    }
    turn.start = 0;
    if (next != null && next.priority <= turn.priority) {
      Clock clock = clocks.computeIfAbsent(turn.priority, _ -> new Clock());
      clock.time = Math.max(clock.time, turn.finish);
      turn.start = clock.time;
    }
    if (turn.start >= END_OF_TIME) {
      restart();
      remove(job);
    }
  }

  // ---- following the offers

  private static @Nullable Turn turnOf(QueueJob job) {
    JobGroup group = job.group();
    Turn turn = group == null ? null : group.line.turn;
    return turn != null && turn.job == job ? turn : null;
  }

  /** Notes a job that has entered the ready list. Suspects have a list and a rule of their own. */
  void add(QueueJob job) {
    JobGroup group = job.group();
    if (group == null || job.isSuspect()) {
      return;
    }
    Turn turn = group.line.turn;
    if (turn == null || turn.priority != job.priority()) {
      Clock clock = clocks.get(job.priority());
      turn = new Turn(job.priority(), clock == null ? 0 : clock.time);
      group.line.turn = turn;
    }
    turn.job = job;
    turn.finish = isWeighted ? turn.start + length(job, group) : 0;
    turn.number = jobs.ready.order() == QueueOrder.LIFO ? -job.due : job.due;
    turns.add(turn);
  }

  /** A job above COSTRATE takes only one window, so it must not wait for more. */
  private long length(QueueJob job, JobGroup group) {
    QueueOptions options = jobs.options();
    long cost = Math.min(job.cost(), Math.max(1, options.costRate()));
    return cost * UNIT / group.settings.value(GroupOption.WEIGHT, options);
  }

  /** Notes a job that leaves its list. */
  void remove(QueueJob job) {
    Turn turn = turnOf(job);
    if (turn == null) {
      return;
    }
    if (turns.first() == turn) {
      turns.pollFirst(); // compares nothing, and so touches no other turn
    } else {
      turns.remove(turn);
    }
    turn.job = null;
  }

  /** Forgets the turn of a group that has made no new offer. */
  static void settled(JobGroup group) {
    if (group.line.offered == null) {
      group.line.turn = null;
    }
  }

  /** Moves a group's offer after its cost or the group's weight has changed. */
  void reprice(JobGroup group) {
    QueueJob job = group.line.turn == null ? null : group.line.turn.job;
    if (job != null) {
      remove(job);
      add(job);
    }
  }

  /** Lets all offers start now. */
  void restart() {
    clocks.clear();
    for (JobGroup group : jobs.groups().select(group -> group.line.turn != null)) {
      if (group.line.offered != null) {
        jobs.lifecycle.beforeChange(group.line.offered);
      }
      group.line.turn = null;
    }
    resume();
  }

  /** Orders the offers by the starts that they have, which are 0 if they have none. */
  void resume() {
    isWeighted = isNeededBy(jobs);
    turns.clear();
    for (JobGroup group : jobs.groups().select(group -> group.line.offered != null)) {
      QueueJob job = Objects.requireNonNull(group.line.offered);
      group.line.turn = group.line.turn == null ? new Turn(job.priority(), 0) : group.line.turn;
      add(job);
    }
  }

  // ---- saving and loading

  void showClocks(QueueVisitor image) {
    clocks.forEach((priority, clock) ->
        image.entry(
            QueueEntry.TURN_CLOCK,
            new Slice().number(priority),
            new Slice().number(clock.time),
            0));
  }

  /**
   * Restores a clock of {@link #showClocks}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public void restoreClock(Slice priority, Slice time) {
    if (!priority.isLong()) {
      throw new IllegalArgumentException("the turns have an invalid priority");
    }
    clocks.computeIfAbsent(priority.asLong(), _ -> new Clock()).time = time(time);
  }

  /** Passes the start of a job's turn to a visitor, unless it is 0. */
  static void show(QueueJob job, QueueVisitor image) {
    Turn turn = turnOf(job);
    if (turn != null && turn.start != 0) {
      image.attribute(JobAttribute.TURN, new Slice().number(turn.start));
    }
  }

  /** Restores what {@link #show} has passed. The load ends with {@link #resume}. */
  static void restore(QueueJob job, Slice start) {
    JobGroup group = job.group();
    if (group == null || group.line.offered != job) {
      throw new IllegalArgumentException("a job that is not offered has a turn");
    }
    group.line.turn = new Turn(job.priority(), time(start));
  }

  private static long time(Slice text) {
    if (!text.isLong() || text.asLong() < 0 || text.asLong() >= END_OF_TIME) {
      throw new IllegalArgumentException("a turn has an invalid time");
    }
    return text.asLong();
  }
}
