package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.RecordFiles;
import io.miniredis.server.value.table.Recycler;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The jobs of a queue. Each is in an index by id, and in one place by state: with the {@link
 * ReadyJobs}, in a timer wheel if it is delayed, leased or suspended, or in the list of the dead.
 * The {@link ColdJobs} are counted here, and otherwise absent until they are needed.
 */
public final class QueueJobs {
  private static final long MAX_INDEX_BYTES = 256; // per job; tables outlast a backlog

  public static final long NUMBERS_PER_MILLI = 1000; // more than are possible

  public JobIndex byId = new JobIndex();
  public final ReadyJobs ready;
  public final JobLifecycle lifecycle = new JobLifecycle(this);
  public final ColdMover mover = new ColdMover(this);
  public @Nullable ColdJobs cold; // null until memory gets short
  long nextColdLocation; // 0 if it never was
  private final Slice idView = new Slice(); // cleared after use, or it would keep a record alive
  private final QueueNode dead = QueueNode.end();
  private final int[] counts = new int[JobState.values().length];
  public int scheduled;
  private @Nullable TimerWheel wheel; // created with the first timed job
  private @Nullable JobGroups groups; // created with the first
  private @Nullable QueueConsumers consumers; // created with the first

  private QueueOptions options;
  public @Nullable QueueFlows flows; // created with the first step or child
  private boolean restoring;
  private @Nullable LetterIndex letters; // null without dead letters
  public final GuardedJobs guarded = new GuardedJobs();
  private long bytes;
  private long waitingBytes; // the part of it that ready and delayed jobs take
  private long deadBytes;
  public long
      clock; // the last logged tick: ready and dead jobs get the same numbers on every server

  public Recycler recycler = Recycler.NONE;
  public int featureVersion = FeatureVersion.FIRST; // the highest that a job has needed

  public QueueJobs(QueueOptions options) {
    this.options = options;
    ready = new ReadyJobs(this, options.order());
  }

  public QueueOptions options() {
    return options;
  }

  /** Changes the options, except for the order. */
  public void options(QueueOptions changed) {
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
  public @Nullable JobGroups groupsIfAny() {
    return groups;
  }

  public JobGroups groups() {
    if (groups == null) {
      groups = new JobGroups(this);
      if (!restoring) {
        ready.restartTurns();
      }
    }
    return groups;
  }

  /** The heap size, without this object. */
  public long bytes() {
    TimerWheel w = wheel;
    JobGroups g = groups;
    return byId.bytes()
        + bytes
        + ready.bytes()
        + (w == null ? 0 : w.bytes())
        + (letters == null ? 0 : letters.bytes())
        + guarded.bytes()
        + (cold == null ? 0 : cold.bytes())
        + (flows == null ? 0 : flows.bytes())
        + (consumers == null ? 0 : consumers.bytes())
        + (g == null ? 0 : g.bytes());
  }

  /** The heap size of the ready and delayed jobs, with their part of the indexes. */
  public long backlogBytes() {
    long waiting = count(JobState.READY) + count(JobState.DELAYED);
    if (waiting == 0) {
      return 0;
    }
    long indexes =
        byId.bytes()
            + ready.heapBytes()
            + (wheel == null ? 0 : wheel.bytes())
            + (cold == null ? 0 : cold.delayed.bytes())
            + (groups == null ? 0 : groups.bytes());
    return waitingBytes + Math.min(indexes, MAX_INDEX_BYTES * waiting);
  }

  /** The heap size of the jobs whose states let them move to disk. */
  long movableBytes() {
    return waitingBytes + deadBytes;
  }

  /** Adds a job to the heap size, or with -1 takes it away. */
  void countBytes(QueueJob job, int sign) {
    long size = sign * job.bytes();
    bytes += size;
    waitingBytes += job.isWaiting() ? size : 0;
    deadBytes += job.state == JobState.DEAD ? size : 0;
  }

  /** The number of jobs whose id was chosen by the client. */
  public int named() {
    return byId.named();
  }

  public int count(JobState state) {
    return counts[state.ordinal()];
  }

  /** Adds a job to the count of its state, or with -1 takes it away. */
  void count(QueueJob job, int sign) {
    counts[job.state.ordinal()] += sign;
  }

  /** Takes jobs on disk from the count of their state. */
  public void uncount(JobState state, int dropped) {
    counts[state.ordinal()] -= dropped;
  }

  /** Notes a job that has come to a place from which it may move to disk. */
  void arrived(QueueJob job) {
    if (cold != null && !restoring) {
      cold.arrived(job);
    }
  }

  public int size() {
    return Arrays.stream(counts).sum();
  }

  /**
   * The number of jobs still waiting out the delay that they were put with. Jobs delayed by a retry
   * or a postponement do not count.
   */
  public int scheduled() {
    return scheduled;
  }

  /** Returns the job with this id, or null. It is in memory then. */
  public @Nullable QueueJob find(Slice id) {
    QueueJob job = byId.find(id);
    return job != null || cold == null ? job : cold.find(id);
  }

  public long nextFreeId(long last) {
    long free = byId.nextFree(last);
    while (cold != null && cold.hasId(free)) {
      free = byId.nextFree(free);
    }
    return free;
  }

  /**
   * Visits up to {@code count} jobs in a state, after skipping {@code start} of them. {@link
   * QueueValue#forEach} describes the order.
   */
  public void forEach(JobState state, long start, long count, Consumer<QueueJob> visitor) {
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
      ColdList.walk(dead, cold == null ? null : cold.dead, true, page);
    } else if (state == JobState.DELAYED && cold != null) {
      cold.delayed.forEach(w, page);
    } else if (w != null) {
      w.forEach(page);
    }
  }

  /** Visits all jobs in memory, in no order. */
  public void forEach(Consumer<QueueJob> visitor) {
    byId.forEach(visitor);
  }

  /**
   * Visits the jobs of one step of a scan, and returns the next cursor; 0 at the end. The jobs that
   * were never on disk come first, then the files, to whose end any job moves. The last step has
   * those that have returned from there, since they may have passed the cursor.
   *
   * @param hasMore whether the step may visit another job on disk
   */
  public long scan(long cursor, Consumer<QueueJob> visitor, BooleanSupplier hasMore) {
    if (cursor < RecordFiles.END) {
      long next = byId.scan(cursor, job -> visitIf(!job.thawed, job, visitor));
      return next == 0 && nextColdLocation != 0 ? RecordFiles.END : next;
    }
    Predicate<QueueJob> step =
        job -> {
          visitor.accept(job);
          return hasMore.getAsBoolean();
        };
    long next = cold == null ? RecordFiles.END : cold.scan(cursor - RecordFiles.END, step);
    if (next < RecordFiles.END) {
      return RecordFiles.END + next;
    }
    byId.forEach(job -> visitIf(job.thawed, job, visitor));
    return 0;
  }

  private static void visitIf(boolean wanted, QueueJob job, Consumer<QueueJob> visitor) {
    if (wanted) {
      visitor.accept(job);
    }
  }

  /** The dead letters; null if there are none. */
  public @Nullable LetterIndex letters() {
    return letters;
  }

  void countLetter(QueueJob job, int change) {
    JobOrigin origin = job.origin();
    if (origin != null) {
      LetterIndex counted = letters == null ? new LetterIndex(this) : letters;
      counted.count(job, origin, change);
      letters = counted.total() == 0 ? null : counted;
    }
  }

  /** Takes dead letters on disk from the counts. */
  public void uncountLetters(String origin, int dropped) {
    if (letters != null) {
      letters.count(origin, -dropped);
      letters = letters.total() == 0 ? null : letters;
    }
  }

  /** Reserves capacity for jobs with client-chosen ids. There must be none yet. */
  public void reserve(int expected) {
    byId.reserve(expected);
  }

  /**
   * Whether the job's id leads to it. That of a successor leads to the job that it will replace.
   */
  public boolean isIndexed(QueueJob job) {
    QueueJob found = byId.find(job.id(idView));
    idView.clear();
    return found == job;
  }

  public QueueFlows flows() {
    if (flows == null) {
      flows = new QueueFlows(this);
    }
    return flows;
  }

  public boolean hasConsumer(Slice name) {
    return consumers != null && consumers.has(name);
  }

  public QueueConsumers consumers() {
    if (consumers == null) {
      consumers = new QueueConsumers();
    }
    return consumers;
  }

  public void forEachConsumer(Consumer<QueueConsumer> visitor) {
    if (consumers != null) {
      consumers.forEach(visitor);
    }
  }

  /** The sentinel of the list of the dead jobs in memory. */
  public QueueNode deadList() {
    return dead;
  }

  ColdList newColdList(ColdJobs part) {
    return new ColdList(part, dead);
  }

  /** Appends a job to the dead. Its number encodes the time of its death. */
  void addDead(QueueJob job) {
    job.due =
        Math.max(
            ColdList.lastNumber(dead, cold == null ? null : cold.dead) + 1,
            clock * NUMBERS_PER_MILLI);
    dead.precededBy(job);
  }

  /** Appends a loaded job, which has its number. A load ends with {@link #sort}. */
  void restoreDead(QueueJob job) {
    dead.precededBy(job);
  }

  /** The job that died first; null if there is none. */
  public @Nullable QueueJob firstDead() {
    if (cold != null) {
      cold.dead.thawFirst();
    }
    return dead.isAlone() ? null : (QueueJob) dead.after;
  }

  /**
   * Begins a load. Until {@link #endRestore}, groups move no jobs into or out of the ready list.
   */
  public void beginRestore() {
    restoring = true;
  }

  boolean isRestoring() {
    return restoring;
  }

  /** Ends a load, and lets each group place its next job according to the options. */
  public void endRestore() {
    restoring = false;
    if (groups != null) {
      ready.resumeTurns();
      groups.settleAll();
    }
  }

  /** The tick at which a dead job died. */
  public static long diedAt(QueueJob job) {
    return job.due / NUMBERS_PER_MILLI;
  }

  /** Sorts the ready and dead jobs by their sequence numbers, after a load. */
  public void sort() {
    ready.sort();
    dead.sort();

    JobGroups g = groups;
    if (g != null) {
      g.sort();
    }
  }

  // ---- time

  /** Adds a node to the timer wheel, or to the {@link DelayedJobs}. */
  public void timed(QueueNode node, long due, long now) {
    node.due = due;
    if (cold != null && node instanceof QueueJob job && job.state == JobState.DELAYED) {
      cold.delayed.addLatest(job);
      return;
    }
    TimerWheel w = wheel;
    if (w == null) {
      w = new TimerWheel(now);
      wheel = w;
    }
    w.add(node, now);
  }

  /** Starts the timer of a job's TTL again, after the job has been on disk. */
  void thawed(JobExpiry expiry) {
    wheel = wheel == null ? new TimerWheel(0) : wheel;
    wheel.addLate(expiry);
  }

  /**
   * The tick at which the next timer is due, or an earlier one; Long.MAX_VALUE if there is none.
   */
  public long nextDue() {
    TimerWheel w = wheel;
    long next = Math.min(w == null ? Long.MAX_VALUE : w.next(), ready.endOfSpacing());
    return cold == null ? next : Math.min(next, cold.nextDue());
  }

  /** Moves up to {@code max} delayed jobs out of the timer wheel, so that they can freeze. */
  void takeDelayedFromWheel(DelayedJobs delayed, long max) {
    if (wheel != null) {
      wheel.takeDelayed(
          Math.min(max, count(JobState.DELAYED) - delayed.size()), delayed::addEarliest);
    }
  }

  /**
   * Advances the timer wheel towards {@code now}, and collects the due nodes for {@link #pollDue}.
   * Returns the number of nodes moved within the wheel, at most {@code max}.
   */
  public int turn(long now, int max) {
    if (cold != null) {
      cold.turn(now);
      wheel = wheel == null ? new TimerWheel(now) : wheel; // for the TTLs of the jobs that thaw
    }
    TimerWheel w = wheel;
    return w == null ? 0 : w.turn(now, max);
  }

  /** Removes and returns the next due node, or null. */
  public @Nullable QueueNode pollDue() {
    TimerWheel w = wheel;
    QueueNode earlier =
        cold == null ? null : cold.pollDueBefore(w == null ? Long.MAX_VALUE : w.firstDue());
    return earlier != null || w == null ? earlier : w.poll();
  }
}
