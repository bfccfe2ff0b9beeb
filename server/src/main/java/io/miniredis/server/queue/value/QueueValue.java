package io.miniredis.server.queue.value;

import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.queue.value.format.QueueFormat;
import io.miniredis.server.queue.value.history.FinishedJob;
import io.miniredis.server.queue.value.history.JobHistory;
import io.miniredis.server.queue.value.history.RevokedLeases;
import io.miniredis.server.queue.value.jobs.DeadLetter;
import io.miniredis.server.queue.value.jobs.FlowIndex;
import io.miniredis.server.queue.value.jobs.GroupHold;
import io.miniredis.server.queue.value.jobs.GuardedJobs;
import io.miniredis.server.queue.value.jobs.JobAttempt;
import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobGroups;
import io.miniredis.server.queue.value.jobs.JobIsolation;
import io.miniredis.server.queue.value.jobs.JobLifecycle;
import io.miniredis.server.queue.value.jobs.JobOrigin;
import io.miniredis.server.queue.value.jobs.JobOutcome;
import io.miniredis.server.queue.value.jobs.JobPager;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.LetterIndex;
import io.miniredis.server.queue.value.jobs.QueueConsumer;
import io.miniredis.server.queue.value.jobs.QueueEntry;
import io.miniredis.server.queue.value.jobs.QueueFlows;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import io.miniredis.server.queue.value.jobs.QueueNode;
import io.miniredis.server.queue.value.jobs.QueueStats;
import io.miniredis.server.queue.value.jobs.QueueVisitor;
import io.miniredis.server.queue.value.jobs.WaitReason;
import io.miniredis.server.queue.value.options.GroupOption;
import io.miniredis.server.queue.value.options.GroupSettings;
import io.miniredis.server.queue.value.options.JobLimits;
import io.miniredis.server.queue.value.options.QueueOption;
import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.TimeShift;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.cache.CacheArea;
import io.miniredis.server.value.cache.Overflow;
import io.miniredis.server.value.module.Hasher;
import io.miniredis.server.value.module.IncrementalValue;
import io.miniredis.server.value.module.ModuleOutput;
import io.miniredis.server.value.module.ModuleType;
import io.miniredis.server.value.module.ModuleValue;
import io.miniredis.server.value.table.Recycler;
import io.miniredis.server.value.table.SnapshotIterator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A job queue with the operations of asyncio.Queue, and leases and retries besides.
 *
 * <p>A job is ready, delayed, leased, suspended or dead; it is <i>unfinished</i> unless it is dead.
 * Putting, taking and ending a job take constant time, or O(log n) in priority queues.
 *
 * <p>Times are in ticks: milliseconds since the epoch of a monotonic clock.
 *
 * <p>The methods that change a queue are not public: commands go through {@link QueueOperations},
 * which log each change. Only what a server keeps for itself, such as its timers, is changed
 * directly.
 */
public final class QueueValue extends ModuleValue implements IncrementalValue, PinnedValue {
  /**
   * Identifies a client that is blocked in Q.GET. This constant and the following ones tell {@link
   * Value#serves} what a blocked client is waiting for.
   */
  public static final int GET = 0;

  public static final int PUT = 1;
  public static final int JOIN = 2;
  public static final int RESULT = 3;
  public static final int PUT_IN_GROUP = 4;

  public static final ValueType<QueueValue> TYPE =
      new ValueType<>(
          "queue",
          QueueValue.class,
          limits -> new QueueValue(QueueOptions.DEFAULT, new QueueStats(), true));

  public static final ModuleType MODULE_TYPE =
      new ModuleType(QueueFormat.MODULE, QueueDecoder::read);

  private static final int OBJECT_BYTES = 776; // including options, counters and slices

  /** The longest time for which a worker keeps a job that it has not started. */
  private static final long WORKER_WAIT_MILLIS = 1000;

  private QueueOptions options;
  private byte[] deadLetterKey;
  private long linkedHash;
  QueueJobs jobs;
  private long countedBacklog;
  final QueueStats totals;
  private final CompletionTimes completions = new CompletionTimes();
  JobHistory history = new JobHistory();
  RepeatingJobRegistry repeats;
  @Nullable RateLimits rates; // created with the first counted delivery
  private long lastId;
  private long inheritedId; // the highest of the queues that this server has deleted before
  private long lastDelivery;
  private boolean implicit; // created by a put, not by Q.CREATE
  private boolean paused;
  private long pauseEnd; // a tick; 0 unless the queue is paused until then
  private boolean shutDown;
  private long idleCheck; // the tick of the next one
  private long activity; // at the last one
  private long letterCheck; // the tick at which retention next looks at dead letters
  private boolean emptied; // shut down immediately: returning jobs are dropped
  private final Slice newId = new Slice(); // never points at a job, which it would keep alive
  private final Slice idView = new Slice(); // cleared after use, or it would keep a record alive

  /** Creates a queue that exists even while it is empty. */
  QueueValue(QueueOptions options) {
    this(options, new QueueStats(), false);
  }

  QueueValue(QueueOptions options, QueueStats totals, boolean implicit) {
    this.options = options;
    this.implicit = implicit;
    this.totals = totals;
    this.jobs = new QueueJobs(options);
    this.repeats = new RepeatingJobRegistry(jobs);
    this.deadLetterKey = options.deadLetterKey();
    this.linkedHash = hash(deadLetterKey);
  }

  private static long hash(byte[] key) {
    return key.length == 0 ? 0 : Hashing.hash(key, 0, key.length);
  }

  @Override
  public ValueType<QueueValue> type() {
    return TYPE;
  }

  @Override
  public boolean serves(int kind) {
    return switch (kind) {
      case GET -> canGet() || isDrained();
      case PUT -> shutDown || fits(1);
      case JOIN -> unfinished() == 0;
      default -> true;
    };
  }

  @Override
  public void takeChangedParts(Consumer<byte[]> visitor) {
    JobGroups groups = jobs.groupsIfAny();
    if (groups != null) {
      groups.takeRelieved(visitor);
    }
  }

  // ---- state

  public QueueOptions options() {
    return options;
  }

  /**
   * Replaces the queue's options. Changing ORDER takes time proportional to the number of jobs, and
   * changing the group options proportional to the number of groups.
   */
  void options(QueueOptions changed) {
    boolean reorders = changed.order() != options.order();
    options = changed;
    letterCheck = 0;
    deadLetterKey = changed.deadLetterKey();
    linkedHash = hash(deadLetterKey);
    history.limit(changed);
    jobs.options(changed);
    if (reorders) {
      QueueValue reordered = copy();
      jobs = reordered.jobs;
      history = reordered.history;
      repeats = reordered.repeats;
      jobs.sort();
    }
  }

  /** Whether a put has created the queue, and Q.CREATE has not set its options since. */
  public boolean isImplicit() {
    return implicit;
  }

  /** Notes that Q.CREATE has set the options: the queue exists until it is deleted. */
  void create() {
    implicit = false;
  }

  public QueueStats totals() {
    return totals;
  }

  public CompletionTimes completions() {
    return completions;
  }

  public int count(JobState state) {
    return jobs.count(state);
  }

  /**
   * The tick at which the longest-waiting job became ready. Long.MAX_VALUE if none is ready, or if
   * that job is a dead letter, which is not expected to have a worker.
   */
  public long readySince() {
    QueueJob oldest = jobs.ready.oldestReady();
    return oldest != null && oldest.origin() != null ? Long.MAX_VALUE : jobs.ready.readySince();
  }

  /** The number of ready and delayed jobs. */
  public int waiting() {
    return count(JobState.READY) + count(JobState.DELAYED);
  }

  /** The number of jobs that are neither done nor dead. */
  public int unfinished() {
    return waiting() + count(JobState.LEASED) + count(JobState.SUSPENDED);
  }

  /**
   * Whether {@code more} additional jobs fit within MAXSIZE. Jobs that were put with a delay count
   * only once they are due, so that jobs scheduled far ahead do not block current ones.
   */
  public boolean fits(long more) {
    return options.maxSize() == 0 || waiting() - jobs.scheduled() + more <= options.maxSize();
  }

  /** Whether {@code more} jobs fit into a group within GROUPSIZE, counted as by {@link #fits}. */
  public boolean fitsGroup(Slice name, long more) {
    JobGroup group = group(name);
    long size = groupSize(group);
    return size == 0 || (group == null ? 0 : group.backlog()) + more <= size;
  }

  /**
   * The GROUPSIZE that applies to a group; 0 for no limit.
   *
   * @param group null for one that does not exist yet
   */
  public long groupSize(@Nullable JobGroup group) {
    GroupSettings settings = group == null ? GroupSettings.NONE : group.settings();
    return settings.value(GroupOption.GROUPSIZE, options);
  }

  /** Whether any group may have a GROUPSIZE. */
  public boolean limitsGroupSizes() {
    return options.value(QueueOption.GROUPSIZE) > 0 || countAlteredGroups() > 0;
  }

  /** Has {@link #takeChangedParts} report a group once it has fewer jobs that count. */
  public void awaitRoomIn(Slice name) {
    JobGroup group = group(name);
    if (group != null) {
      group.isAwaited = true;
    }
  }

  public boolean isPaused() {
    return paused;
  }

  public boolean isShutDown() {
    return shutDown;
  }

  /**
   * Whether the queue was shut down with IMMEDIATE, so that leased jobs that fail or are released
   * are dropped instead of requeued.
   */
  public boolean isEmptied() {
    return emptied;
  }

  /** Whether the queue is shut down, and has no jobs left to take. */
  public boolean isDrained() {
    return shutDown && waiting() + count(JobState.SUSPENDED) == 0;
  }

  /** Whether the queue is shut down, and no job is left that it could ever deliver. */
  public boolean isClosed() {
    return emptied || (shutDown && unfinished() + count(JobState.DEAD) == 0);
  }

  /** Whether a job can be taken. */
  public boolean canGet() {
    QueueJob first = isOpen() ? first() : null;
    return first != null && affords(first) && !isShortOfMemory();
  }

  /** Whether COSTRATE has room for a job, as of the last {@link #slideRate}. */
  public boolean affords(QueueJob job) {
    return rates == null || rates.affords(options, job);
  }

  /** Whether neither a pause, nor RATE, nor MAXLEASED holds back all deliveries. */
  public boolean isOpen() {
    return closedBy() == null;
  }

  private @Nullable WaitReason closedBy() {
    return paused
        ? WaitReason.PAUSE
        : isThrottled() ? WaitReason.RATE : isFull() ? WaitReason.LEASE : null;
  }

  /**
   * The limit of its group, or else of the queue, that holds back a ready job; null if none does.
   */
  public @Nullable WaitReason holdsBack(QueueJob job) {
    JobGroup group = job.group();
    WaitReason reason = group == null ? null : group.holdsBack(job, options);
    if (reason != null || !isOpen()) {
      return reason == null ? closedBy() : reason;
    } else if (isShortOfMemory()) {
      return WaitReason.MEMORY;
    }
    return !affords(job) ? WaitReason.COST : null;
  }

  /** Whether the last Q.GET got no job because the flows of the ready jobs lacked memory. */
  public boolean isShortOfMemory() {
    return jobs.flows != null && jobs.flows.index().holdsDeliveries();
  }

  private boolean isFull() {
    long max = options.value(QueueOption.MAXLEASED);
    return max > 0 && count(JobState.LEASED) >= max;
  }

  /** Why no ready job can be taken; null if one can, or there is none. */
  public @Nullable WaitReason waitsFor() {
    if (count(JobState.READY) == 0 || canGet()) {
      return null;
    } else if (!isOpen()) {
      return closedBy();
    } else if (first() != null) {
      return affords(next()) ? WaitReason.MEMORY : WaitReason.COST;
    }
    return jobs.ready.oldestReady() == null ? WaitReason.GROUP : WaitReason.ISOLATION;
  }

  /** The next job to take, or else the oldest that is held back; null if no job is ready. */
  public @Nullable QueueJob firstReady() {
    QueueJob first = first() == null ? jobs.ready.oldestReady() : first();
    JobGroups groups = jobs.groupsIfAny();
    return first != null || groups == null ? first : groups.oldestInLine();
  }

  /**
   * Whether MAXLEASED and the limits of its group leave room to restore this job's expired lease.
   */
  public boolean hasRoomToLease(QueueJob job) {
    JobGroup group = job.group();
    return job.state == JobState.LEASED
        || (!isFull() && (group == null || group.hasRoomFor(job, options)));
  }

  /**
   * Whether ending this job's lease would release ready jobs that MAXLEASED or GROUPLEASED holds
   * back.
   */
  public boolean hasLastLease(QueueJob job) {
    JobGroup group = job.group();
    return (isFull() && count(JobState.READY) > 0)
        || (group != null
            && group.isFull(options)
            && group.count(JobState.READY) > 0
            && (!options.ordersGroups() || job.flow().parent != null));
  }

  /** Whether RATE allows no delivery, as of the last {@link #slideRate}. */
  public boolean isThrottled() {
    return rates != null && rates.isFull(options);
  }

  /**
   * Whether {@link #slideRate} should be called now, to drop old deliveries from the sliding
   * windows of the rate limits.
   */
  public boolean isSlideDue(long now) {
    return nextSlide() <= now;
  }

  private long nextSlide() {
    return rates == null ? Long.MAX_VALUE : rates.nextDue(options, count(JobState.READY) > 0);
  }

  /**
   * Advances the sliding windows of the rate limits to {@code now}, so that older deliveries no
   * longer count.
   */
  void slideRate(long now) {
    if (rates != null) {
      rates.slide(options, now);
      rates.expireGroups(now);
    }
  }

  /** Whether any delivery is remembered for GROUPRATE. */
  public boolean countsGroupDeliveries() {
    return rates != null && rates.hasGroups();
  }

  void widenGroupWindows(long now) {
    if (rates != null) {
      rates.widenGroups(options, now);
    }
  }

  /** The tick from which GROUPRATE allows the delivery of a job; 0 if it does now. */
  public long groupFreeAt(QueueJob job, long now) {
    return rates == null ? 0 : rates.groupFreeAt(options, job, now);
  }

  /** Delays a job that its consumer has released with a delay. It keeps its turn in its group. */
  void postpone(QueueJob job, long until, long now) {
    jobs.lifecycle.postpone(job, until, now);
  }

  RateLimits rates() {
    if (rates == null) {
      rates = new RateLimits();
    }
    return rates;
  }

  /** Finds or creates a consumer, and records {@code now} as the time of its last delivery. */
  QueueConsumer consumer(Slice name, long now) {
    return jobs.consumers().named(name, now);
  }

  public boolean hasConsumer(Slice name) {
    return jobs.hasConsumer(name);
  }

  /** Visits the consumers that hold a lease, and the last ones that have held one. */
  public void forEachConsumer(Consumer<QueueConsumer> visitor) {
    jobs.forEachConsumer(visitor);
  }

  /**
   * The time of the latest delivery to any worker that currently holds leases and renews them; 0 if
   * there is none.
   */
  long lastDeliveryToBusyWorker() {
    long[] last = {0};
    jobs.forEachConsumer(
        each -> last[0] = each.renews && each.leased > 0 ? Math.max(last[0], each.due) : last[0]);
    return last[0];
  }

  void unpause() {
    paused = false;
    pauseEnd = 0;
  }

  /** Pauses the queue until a tick, or with 0 indefinitely, unless it is paused for longer. */
  void pauseUntil(long end) {
    pauseEnd = end == 0 || (paused && pauseEnd == 0) ? 0 : Math.max(pauseEnd, end);
    paused = true;
  }

  /** The tick at which the pause ends; 0 if it has no end, or the queue is not paused. */
  public long pauseEnd() {
    return pauseEnd;
  }

  void restorePauseEnd(long end) {
    pauseEnd = paused ? end : 0;
  }

  // ---- groups

  /** Returns the group of a name; null if it has no jobs, settings, pause or throttle. */
  public @Nullable JobGroup group(Slice name) {
    JobGroups groups = jobs.groupsIfAny();
    return groups == null ? null : groups.find(name);
  }

  public int countGroups() {
    JobGroups groups = jobs.groupsIfAny();
    return groups == null ? 0 : groups.size();
  }

  public int countPausedGroups() {
    JobGroups groups = jobs.groupsIfAny();
    return groups == null ? 0 : groups.paused();
  }

  /** The number of groups that have settings of their own. */
  public int countAlteredGroups() {
    JobGroups groups = jobs.groupsIfAny();
    return groups == null ? 0 : groups.altered();
  }

  /** Replaces the settings of a group, also one without jobs. */
  void alterGroup(Slice name, GroupSettings settings) {
    jobs.groups().alter(jobs.groups().named(name), settings);
  }

  /** The number of groups that are blocked by a dead job. */
  public int countHeldGroups() {
    JobGroups groups = jobs.groupsIfAny();
    return groups == null || !options.holdsGroups() ? 0 : groups.withDead();
  }

  /** Visits the job groups of one step of a scan, and returns the next cursor; 0 at the end. */
  public long scanGroups(long cursor, Consumer<JobGroup> visitor) {
    JobGroups groups = jobs.groupsIfAny();
    return groups == null ? 0 : groups.scan(cursor, visitor);
  }

  /**
   * Whether this job would block its group if it died, according to GROUPDEAD. Such a job is not
   * moved to the dead-letter queue.
   */
  public boolean holdsGroupIfDead(QueueJob job) {
    return options.holdsGroups() && job.member() != null;
  }

  /**
   * Pauses a group, also one without jobs, unless it is paused for longer already.
   *
   * @param end a tick; 0 for no end
   */
  void pauseGroup(Slice name, long end) {
    JobGroup group = jobs.groups().named(name);
    long former = group.hold == null ? 0 : group.hold.pauseEnd;
    jobs.groups().pause(group, end == 0 ? GroupHold.NO_END : Math.max(former, end));
  }

  void resumeGroup(Slice name) {
    JobGroup group = group(name);
    if (group != null) {
      jobs.groups().pause(group, 0);
    }
  }

  /**
   * Blocks a job group that has reached its rate limit until the tick {@code end}; 0 unblocks it.
   */
  void throttleGroup(Slice name, long end) {
    jobs.groups().throttle(jobs.groups().named(name), end);
  }

  /**
   * Removes all that the queue has of a group: its jobs in any state, its history, its settings,
   * and its pause and rate limit. Passes the jobs to {@code visitor}, and returns their number.
   */
  int erase(Slice name, Consumer<QueueJob> visitor) {
    int n = 0;
    for (JobState state : JobState.values()) { // the replacements of leased jobs before those
      n += purge(state, name, visitor);
    }
    JobGroup group = group(name);
    if (group != null) {
      jobs.groups().release(group);
    }
    if (group(name) != null) {
      alterGroup(name, GroupSettings.NONE);
    }
    if (rates != null) {
      rates.forgetGroup(name);
    }
    history.erase(name);
    CacheArea area = cacheArea();
    if (area != null) {
      area.records().erase();
    }
    return n;
  }

  // ---- jobs

  /** Returns the job with this id, or null. */
  public @Nullable QueueJob find(Slice id) {
    return jobs.find(id);
  }

  /** Like {@link #find}, for a job of a flow. None is on disk, so this leaves the others there. */
  public @Nullable QueueJob findInMemory(Slice id) {
    return jobs.byId.find(id);
  }

  /**
   * Visits the jobs in a state: ready ones in the order of taking, but those that have lost a lease
   * or wait for their group after the others; delayed and leased ones by time, dead ones by time of
   * death. The time is proportional to {@code start} and {@code count}; for delayed and leased jobs
   * whose times were not set in ascending order, at worst to the total number of both.
   *
   * <p>Jobs on disk stay there: the visitor gets copies, and must {@link #find} one to change it.
   *
   * @param start the number of jobs to skip
   */
  public void forEach(JobState state, long start, long count, Consumer<QueueJob> visitor) {
    jobs.forEach(state, start, count, visitor);
  }

  /**
   * Whether a job with this id is ready, delayed or leased, or was put so recently that it counts
   * as a duplicate. It leaves a dead job out of account.
   */
  public boolean isTaken(Slice id, long now) {
    return isUnfinished(id) || (jobs.find(id) == null && isRecent(id, now));
  }

  /** Whether a job with this id was put within the DEDUP window. */
  public boolean isRecent(Slice id, long now) {
    return history.knows(id, now);
  }

  /** Whether a job with this id is ready, delayed or leased. */
  public boolean isUnfinished(Slice id) {
    QueueJob job = jobs.find(id);
    return job != null && job.state != JobState.DEAD;
  }

  /** The next job to take, or null; also while the queue is paused. */
  public @Nullable QueueJob first() {
    return jobs.ready.first();
  }

  /** The oldest ready job that is in no flow, and does not wait for its group; or null. */
  public @Nullable QueueJob firstOutsideFlows() {
    return jobs.ready.firstOutsideFlows();
  }

  /** The oldest ready job that is in neither a flow nor a group; or null. */
  public @Nullable QueueJob firstOutsideFlowsAndGroups() {
    return jobs.ready.firstOutsideFlowsAndGroups();
  }

  /** The next job of each group that may deliver, in the order of their turns. */
  public Iterable<QueueJob> offers() {
    return jobs.ready.offers();
  }

  /**
   * The job to deliver ahead of the queue's order so that this ready job makes progress: the job
   * itself, or its predecessor in an ordered group. Null if its group or its isolation blocks it.
   */
  public @Nullable QueueJob deliverableFor(QueueJob job) {
    return jobs.ready.deliverableFor(job);
  }

  /**
   * Sets or clears a temporary mark on a job, used to detect an id that a command names twice.
   * Returns whether the mark changed. The caller must clear its marks.
   */
  public boolean mark(QueueJob job, boolean on) {
    return JobLifecycle.mark(job, on);
  }

  /** The next job to take, which must exist. */
  public QueueJob next() {
    QueueJob job = first();
    if (job == null) {
      throw new IllegalStateException("there is no ready job");
    }
    return job;
  }

  public RepeatingJobRegistry repeats() {
    return repeats;
  }

  /** Counts skipped runs of a repeating job. */
  void skip(RepeatingJob repeat, long times) {
    repeats.countSkipped(repeat, times);
    totals.skipped += times;
  }

  /** The finished jobs, results and tokens. */
  @Override
  public JobHistory history() {
    return history;
  }

  /** The steps, parents and children of the jobs. */
  public QueueFlows flows() {
    return jobs.flows();
  }

  /** The index of the flows; null if no job has ever had a step or a parent. */
  public @Nullable FlowIndex flowIndex() {
    return jobs.flows == null ? null : jobs.flows.index();
  }

  /**
   * Whether parents still have to be notified of ended children, or the children of removed parents
   * cancelled.
   */
  public boolean hasFlowWork() {
    return jobs.flows != null && jobs.flows.hasWork();
  }

  QueueJobs jobs() {
    return jobs;
  }

  // ---- dead jobs

  /**
   * The key of the dead-letter queue; empty if dead jobs stay in this queue. The array must not be
   * modified.
   */
  public byte[] deadLetterKey() {
    return deadLetterKey;
  }

  @Override
  public long linkedHash() {
    return jobs.flows == null ? linkedHash : QueueFlows.merge(linkedHash, jobs.flows.linkedHash());
  }

  @Override
  public void forEachLink(LinkVisitor visitor) {
    if (deadLetterKey.length > 0) {
      visitor.link(Slice.of(deadLetterKey), false);
    }
    if (jobs.flows != null) {
      jobs.flows.forEachLink(visitor);
    }
    LetterIndex letters = jobs.letters();
    if (letters != null) {
      for (String key : letters.origins()) {
        visitor.link(Slice.of(key.getBytes(StandardCharsets.ISO_8859_1)), false);
      }
    }
  }

  /** The number of jobs, in any state, that are dead letters of other queues. */
  public int letters() {
    LetterIndex letters = jobs.letters();
    return letters == null ? 0 : letters.total();
  }

  /** The keys of the queues that its dead letters come from, one character per byte. */
  public Collection<String> letterOrigins() {
    LetterIndex letters = jobs.letters();
    return letters == null ? List.of() : letters.origins();
  }

  /** Finds a dead letter by its original queue and its id there; null if there is none. */
  public @Nullable QueueJob letter(Slice origin, Slice id) {
    LetterIndex letters = jobs.letters();
    QueueJob same = find(id);
    JobOrigin its = same == null ? null : same.origin();
    if (its != null && its.id().isEmpty() && origin.contentEquals(its.key())) {
      return same;
    }
    return letters == null ? null : letters.renamed(origin.toString(), id.toString());
  }

  /**
   * The number of dead letters in this queue that came from the queue with the key {@code origin}.
   */
  public int lettersFrom(Slice origin) {
    LetterIndex letters = jobs.letters();
    return letters == null ? 0 : letters.count(origin.toString());
  }

  /**
   * Returns the dead letters in this queue, oldest first. The collection must not be modified.
   *
   * @param origin selects those from the queue with this key; null for all
   */
  public Collection<DeadLetter> lettersByAge(@Nullable Slice origin) {
    LetterIndex letters = jobs.letters();
    if (letters == null) {
      return List.of();
    }
    return letters.byAge(origin == null ? null : origin.toString());
  }

  /**
   * When to next enforce DEADAGE and MAXDEAD on dead letters, both those stored here and those that
   * this queue has sent to its dead-letter queue; Long.MAX_VALUE if never.
   */
  public long nextLetterCheck() {
    boolean hasLetters = deadLetterKey.length > 0 || jobs.letters() != null;
    return hasLetters
            && (options.value(QueueOption.DEADAGE) > 0 || options.value(QueueOption.MAXDEAD) > 0)
        ? letterCheck
        : Long.MAX_VALUE;
  }

  /**
   * Schedules the next cleanup of dead letters. A new dead letter or a change of options makes it
   * due at once.
   */
  public void checkLettersAt(long tick) {
    letterCheck = tick;
  }

  /**
   * The dead job that is to be deleted next, since there are too many, or it has been dead for too
   * long; null if there is none.
   */
  public @Nullable QueueJob surplus(long now) {
    return nextDeadDue() <= now ? jobs.firstDead() : null;
  }

  private long nextDeadDue() {
    long max = options.value(QueueOption.MAXDEAD);
    if (max > 0 && count(JobState.DEAD) > max) {
      return 0;
    }
    long age = options.value(QueueOption.DEADAGE);
    QueueJob first = age == 0 ? null : jobs.firstDead();
    return first == null ? Long.MAX_VALUE : QueueJobs.diedAt(first) + age;
  }

  // ---- time

  /**
   * The time of the next timed action in ticks, or an earlier one; Long.MAX_VALUE if there is none.
   */
  @Override
  public long nextDue() {
    if (hasFlowWork()) {
      return 0;
    }
    long next =
        Math.min(
            Math.min(jobs.nextDue(), history.nextDue()), Math.min(nextDeadDue(), nextIdleCheck()));
    next = Math.min(next, nextLetterCheck());
    next = pauseEnd == 0 ? next : Math.min(next, pauseEnd);
    next = jobs.flows == null ? next : Math.min(next, jobs.flows.index().nextCheck());
    return Math.min(next, nextSlide());
  }

  @Override
  public long lastTick() {
    return Math.max(
        lastDelivery / QueueJob.DELIVERIES_PER_MILLI, rates == null ? 0 : rates.lastTick());
  }

  @Override
  public long lastChange() {
    return Math.max(lastTick(), jobs.clock);
  }

  /**
   * Collects the due jobs for {@link #pollDue}.
   *
   * @param max the maximum amount of work
   * @return the work done; if it is less than {@code max}, all due jobs are collected
   */
  public int turn(long now, int max) {
    return jobs.turn(now, max);
  }

  /**
   * Removes and returns the next job whose delay or lease has ended, or the next other timer that
   * is due.
   */
  public @Nullable QueueNode pollDue() {
    return jobs.pollDue();
  }

  /**
   * Ends the gap between two deliveries of {@code SuspectJobs} if it has elapsed, and returns
   * whether it has.
   */
  public boolean endSpacing(long now) {
    return jobs.ready.endSpacing(now);
  }

  /**
   * Puts a job or timer returned by {@link #pollDue} back into the timer wheel for the tick {@code
   * due}. Does nothing if it is already in a list.
   */
  public void reschedule(QueueNode node, long due, long now) {
    jobs.lifecycle.reschedule(node, due, now);
  }

  private long nextIdleCheck() {
    return options.value(QueueOption.IDLE) == 0 ? Long.MAX_VALUE : idleCheck;
  }

  /**
   * Whether the option IDLE lets the queue be deleted: it holds nothing worth keeping, and was not
   * used since the previous check. Schedules the next check.
   */
  public boolean isIdle(long now) {
    if (nextIdleCheck() > now) {
      return false;
    }
    boolean unused = idleCheck > 0 && activity == totals.activity();
    activity = totals.activity();
    idleCheck = now + options.value(QueueOption.IDLE);
    return unused
        && !paused
        && countPausedGroups() == 0
        && countAlteredGroups() == 0
        && unfinished() == 0
        && count(JobState.DEAD) == 0
        && nextLetterCheck() == Long.MAX_VALUE
        && !history.isNeeded()
        && (rates == null || rates.isEmpty())
        && repeats.isEmpty()
        && !hasFlowWork();
  }

  // ---- putting jobs

  /**
   * Puts a job into the queue, and returns it. A ready, delayed or suspended job with the same id
   * is {@linkplain #replace updated} in place, and a leased one is replaced when its delivery ends.
   * A dead one is dropped; if it was blocking its group, the new job runs next there.
   *
   * @param id null for the next free number
   * @param priority ignored unless this is a priority queue
   * @param due the tick at which the job becomes ready; 0 for at once
   * @param millis the tick that is shown as the time of the put
   */
  QueueJob put(@Nullable Slice id, Slice payload, long priority, long due, long now, long millis) {
    if (id != null && options().dedup() > 0) {
      remember(id, now + options().dedup());
    }
    QueueJob old = id == null ? null : jobs.find(id);
    if (old != null && old.state == JobState.LEASED) {
      QueueJob former = old.successor();
      totals.put += former == null ? 1 : 0;
      long putAt = former == null ? millis : former.putAt();
      return jobs.lifecycle.succeed(
          old, QueueJob.record(old.id(new Slice()), payload, putAt, jobs.recycler), priority, due);
    }
    if (old != null && old.state != JobState.DEAD) {
      jobs.lifecycle.attributes.clearPutOptions(old);
      replace(old, payload, priority, due, now);
      return old;
    }
    Slice heldGroup = old != null && holdsGroupIfDead(old) ? old.group(new Slice()) : null;
    if (old != null) {
      jobs.lifecycle.remove(old, JobOutcome.DISCARDED);
    }
    Slice free = id == null ? nextId() : id;
    history.forget(free); // of an earlier job
    totals.put++;
    QueueJob job =
        jobs.lifecycle.add(QueueJob.record(free, payload, millis, jobs.recycler), priority);
    if (heldGroup != null) {
      jobs.lifecycle.attributes.inheritTurn(job, heldGroup);
    }
    jobs.lifecycle.placeInTurn(job, due, now);
    return job;
  }

  /**
   * Changes the payload, priority and due time of a ready or delayed job. It keeps its delivery
   * count, errors and isolation, and stays at the front of its group if it is there. A ready job
   * keeps its position, unless it gets a new priority or a delay.
   *
   * @param due the tick at which the job becomes ready; 0 for at once
   */
  void replace(QueueJob job, Slice payload, long priority, long due, long now) {
    jobs.lifecycle.replace(job, payload, priority, due, now);
  }

  /**
   * Changes the payload of a job that is not leased. A consumer whose lease has expired can no
   * longer acknowledge it.
   */
  void payload(QueueJob job, Slice payload) {
    jobs.lifecycle.payload(job, payload);
  }

  @Override
  public long lastId() {
    return Math.max(lastId, inheritedId);
  }

  @Override
  public void continueIdsAfter(long id) {
    inheritedId = Math.max(inheritedId, id);
  }

  /** Sets the last number used as an id. */
  void lastId(long id) {
    lastId = id;
    inheritedId = 0;
  }

  /** Sets the queue's clock, which timestamps the jobs that become ready or dead afterwards. */
  void clock(long tick) {
    jobs.clock = Math.min(tick, QueueJob.LATEST / QueueJobs.NUMBERS_PER_MILLI / 2);
  }

  void remember(Slice id, long until) {
    history.remember(id, until);
  }

  private Slice nextId() {
    lastId(jobs.nextFreeId(lastId()));
    return newId.number(lastId);
  }

  // ---- changing the state of jobs

  /**
   * The next delivery number, unique within the queue. It encodes the time, so it keeps growing
   * even if the queue is deleted and created again.
   */
  public long nextDelivery(long now) {
    long next = lastDelivery < QueueJob.MAX_DELIVERY ? lastDelivery + 1 : 1;
    return Math.max(next, now * QueueJob.DELIVERIES_PER_MILLI);
  }

  /**
   * Records the consumer of a job that is about to be delivered, and counts the delivery for the
   * rate limits.
   *
   * @param tick the time of the delivery, rounded up to a millisecond
   */
  void deliver(QueueJob job, QueueConsumer consumer, long tick) {
    jobs.lifecycle.deliver(job, consumer);
    if (isRateLimited(job)) {
      rates().count(options, job, tick);
    }
  }

  private boolean isRateLimited(QueueJob job) {
    return options.value(QueueOption.RATE) > 0
        || options.costRate() > 0
        || RateLimits.groupLimit(options, job) > 0;
  }

  /** Leases a ready job until a time, with a number from {@link #nextDelivery}. */
  void lease(QueueJob job, long delivery, long until, long now) {
    lastDelivery = delivery;
    totals.delivered++;
    jobs.lifecycle.lease(job, delivery, until, now);
    if (job.flow().failed != null && job.origin() == null) {
      flows().forgetFailure(job);
    }
  }

  /**
   * Restores an expired lease for a consumer that turns out to be alive, and takes back the failure
   * that the expiry has counted.
   */
  void resume(QueueJob job, long now) {
    if (job.state != JobState.LEASED) {
      totals.expired--;
      totals.dead -= job.state == JobState.DEAD ? 1 : 0;
      jobs.lifecycle.resume(job, now);
    }
  }

  /** Delivers a ready job without a lease: it is removed, and counts as done at once. */
  void take(QueueJob job) {
    totals.delivered++;
    totals.done++;
    jobs.lifecycle.take(job);
  }

  /**
   * The latest tick to which a lease can be extended: TIMELIMIT after the delivery, but not before
   * its current end.
   *
   * @param begin the tick from which the delivery counts
   */
  public long latestEnd(QueueJob job, long begin) {
    long limit = timeLimit(job);
    long end = limit == 0 ? Long.MAX_VALUE : begin + limit;
    return job.state == JobState.LEASED ? Math.max(end, job.due) : end;
  }

  /** The maximum duration of a delivery of a job, in milliseconds; 0 for no limit. */
  public long timeLimit(QueueJob job) {
    long own = ownLimits(job).timeLimit();
    return own > 0 ? own : options.value(QueueOption.TIMELIMIT);
  }

  /**
   * Whether a ready job may be leased to a worker that cannot start it yet. It may not in these
   * cases:
   *
   * <ul>
   *   <li>A crash would cost the job too much before it has run: it has no lease, it would be left
   *       with at most one attempt, or its TTL would end before its lease expires.
   *   <li>A crash is likely, because it or a leased job is a suspected poison job.
   *   <li>A limit counts deliveries or leases, and is meant for running jobs.
   *   <li>The wait could outlast its lease, or take a tenth of its time limit.
   * </ul>
   *
   * @param lease in milliseconds
   */
  public boolean mayWaitInWorker(QueueJob job, long lease, long now) {
    long attempts = maxDeliveries(job);
    long timeLimit = timeLimit(job);
    return lease >= WORKER_WAIT_MILLIS
        && (attempts == 0 || job.deliveries() + 2 < attempts)
        && !job.isSuspect()
        && !jobs.ready.hasLeasedSuspects()
        && options.value(QueueOption.MAXLEASED) == 0
        && !isRateLimited(job)
        && (timeLimit == 0 || timeLimit >= 10 * WORKER_WAIT_MILLIS)
        && !job.isStale(now + lease);
  }

  private long maxDeliveries(QueueJob job) {
    long own = ownLimits(job).maxDeliveries();
    return own > 0 ? own : options.maxDeliveries();
  }

  /**
   * The limits from the job's put. Those of a dead letter apply only once it is back in its
   * original queue.
   */
  private static JobLimits ownLimits(QueueJob job) {
    return job.origin() == null ? job.limits() : JobLimits.NONE;
  }

  /**
   * Notes the client that has just got a job, in case it is one of the {@link GuardedJobs}, or has
   * the id of one of the {@link RevokedLeases}.
   */
  public void fetchedBy(QueueJob job, long client) {
    jobs.guarded.fetched(job, client);
    RevokedLeases revoked = history.revoked();
    if (revoked != null) {
      revoked.fetched(job.id(idView), client);
      idView.clear();
    }
  }

  /** Remembers the lease of a job that is about to be removed, until it would have ended. */
  void revoke(QueueJob job) {
    history.revoke(RevokedLeases.hash(job.id(new Slice())), job.due);
  }

  /** Whether any lease is remembered since its job was canceled or purged. */
  public boolean hasRevokedLeases() {
    return history.revoked() != null;
  }

  /** Whether a client that names no delivery might mean a removed job that had this id. */
  public boolean isRevokedFor(Slice id, long client, long now) {
    RevokedLeases revoked = history.revoked();
    return revoked != null && revoked.excludes(id, client, now);
  }

  /**
   * Returns the leased jobs in a new list.
   *
   * @param group null for all groups
   */
  public List<QueueJob> leased(@Nullable Slice group) {
    List<QueueJob> leased = new ArrayList<>();
    JobGroup wanted = group == null ? null : group(group);
    if (group == null) {
      forEach(JobState.LEASED, 0, Long.MAX_VALUE, leased::add);
    } else if (wanted != null) {
      wanted.forEach(new JobPager(JobState.LEASED, 0, Long.MAX_VALUE, leased::add));
    }
    return leased;
  }

  /** Whether a client that names no delivery might mean an earlier payload of this leased job. */
  public boolean isGuardedFrom(QueueJob job, long client) {
    return jobs.guarded.excludes(job, client);
  }

  /** Changes the end of a job's lease. */
  void extend(QueueJob job, long until, long now) {
    jobs.lifecycle.extend(job, until, now);
  }

  /** Completes a leased job. Its result goes into the report to its parent. */
  void done(QueueJob job, @Nullable Slice result) {
    totals.done++;
    jobs.lifecycle.remove(job, JobOutcome.DONE);
    if (result != null && job.hasFlow()) {
      flows().result(job, result);
    }
  }

  /**
   * Stores a completed job's result until the tick {@code until}. Does nothing if the queue keeps
   * no results, or a replacement job now has this id.
   */
  void result(Slice id, Slice result, long until) {
    if (options().results() > 0 && jobs.find(id) == null) {
      history.result(id, result, until);
      history.limit(options);
    }
  }

  /** Points {@code into} at a job's result; null if there is none. */
  public @Nullable Slice result(Slice id, long now, Slice into) {
    return history.result(id, now, into);
  }

  /**
   * Records a job that is about to leave the queue in the history, where it stays for the duration
   * of the option RESULTS.
   */
  void finish(QueueJob job, JobOutcome outcome, long now) {
    history.finish(job, outcome, now, options);
    history.limit(options);
  }

  /**
   * Looks up a finished job in the history; null if there is none. A newer job in the queue may
   * have the same id.
   */
  public @Nullable FinishedJob finished(Slice id, long now) {
    return history.finished(id, now);
  }

  /** The numbers of finished jobs, by the ordinal of their {@link JobOutcome}. */
  public int[] countOutcomes(long now) {
    return history.countOutcomes(now);
  }

  /**
   * Visits the jobs of one step of a scan, in no order.
   *
   * @param cursor 0 to begin, then the result of the last call
   * @param hasMore whether the step may visit another job on disk
   * @return the next cursor; 0 when the scan is complete
   */
  public long scan(long cursor, Consumer<QueueJob> visitor, BooleanSupplier hasMore) {
    return jobs.scan(cursor, visitor, hasMore);
  }

  /**
   * Visits the finished jobs of one step of a scan of the history, and returns the next cursor; 0
   * at the end.
   */
  public long scanFinished(long cursor, long now, Consumer<FinishedJob> visitor) {
    return history.scanFinished(cursor, now, visitor);
  }

  /** The id of the oldest finished job, or null. */
  public @Nullable Slice oldestFinished() {
    return history.oldestFinished();
  }

  /** Forgets a finished job, but not its result. */
  void forgetFinished(Slice id) {
    history.forgetFinished(id);
  }

  /** Records the job's current delivery as a failed attempt that ended at the tick {@code now}. */
  void failedAttempt(QueueJob job, long now, Slice error) {
    List<JobAttempt> attempts = job.attempts();
    attempts.add(JobAttempt.failed(job, now, error));
    jobs.lifecycle.attributes.attempts(job, attempts);
  }

  /** Sets the progress of a job. */
  void progress(QueueJob job, int percent, Slice message) {
    jobs.lifecycle.attributes.progress(job, job.progress().next(percent, message.toString()));
  }

  /**
   * Counts a failed delivery. If the cause is an expired lease, the job becomes one of the {@code
   * SuspectJobs}.
   */
  void fail(QueueJob job, boolean leaseEnded) {
    totals.countFailure(leaseEnded);
    jobs.lifecycle.guard(job, false);
    jobs.lifecycle.attributes.clearExpiry(job);
    jobs.lifecycle.isolate(job, leaseEnded ? isolationAfterLoss(job) : JobIsolation.NONE);
    if (!leaseEnded) {
      jobs.lifecycle.endDelivery(job);
    }
  }

  private JobIsolation isolationAfterLoss(QueueJob job) {
    if (options.lease() == 0) {
      return JobIsolation.NONE;
    }
    boolean hasOneLeft = job.deliveries + 1L == maxDeliveries(job);
    return job.isSuspect() || hasOneLeft ? JobIsolation.ALONE : JobIsolation.SPACED;
  }

  /** Sets the message of a job's last failure; null if there is none. */
  void error(QueueJob job, byte @Nullable [] error) {
    jobs.lifecycle.attributes.error(job, error);
  }

  /**
   * Sets an optional attribute of a job.
   *
   * @throws IllegalArgumentException if the value is invalid
   */
  void attribute(QueueJob job, JobAttribute attribute, Slice value) {
    jobs.lifecycle.attributes.attribute(job, attribute, value);
    letterCheck = attribute == JobAttribute.ORIGIN ? 0 : letterCheck;
  }

  /** Whether a held job has reached the maximum number of deliveries. */
  public boolean isSpent(QueueJob job) {
    return maxDeliveries(job) > 0 && job.countedDeliveries() >= maxDeliveries(job);
  }

  /**
   * Delays a job until {@code readyAt}, or until its pending replacement is due if that is later.
   * If the time has passed, the job soon becomes ready. A job that must not run again is
   * {@linkplain #drops removed} instead.
   *
   * @param readyAt 0 for no delay
   */
  void delay(QueueJob job, long readyAt, long now) {
    if (!drops(job)) {
      long due = Math.max(readyAt, jobs.lifecycle.absorbSuccessor(job));
      jobs.lifecycle.unlink(job);
      jobs.lifecycle.place(job, due, now);
    }
  }

  /**
   * Removes a job that a consumer gives back, if it must not run again: the queue was shut down
   * immediately, or a put with RESET has replaced the job. Returns whether the job is gone.
   */
  private boolean drops(QueueJob job) {
    QueueJob successor = job.successor();
    if (emptied) {
      totals.done++;
      jobs.lifecycle.remove(job, JobOutcome.CANCELLED);
    } else if (successor != null && successor.resets) {
      jobs.lifecycle.remove(job, JobOutcome.CANCELLED);
    }
    return job.ended;
  }

  /**
   * Returns a leased job to the head of the queue without counting the delivery. A job that must
   * not run again is {@linkplain #drops removed} instead.
   */
  void release(QueueJob job) {
    jobs.lifecycle.undoDelivery(job);
    totals.delivered--;
    if (drops(job)) {
      return;
    }
    long due = jobs.lifecycle.absorbSuccessor(job);
    if (due == 0) {
      jobs.lifecycle.unlink(job);
      jobs.lifecycle.readyFirst(job);
    } else {
      postpone(job, due, 0);
    }
  }

  /**
   * Puts a job that {@link #take} has removed back at the head of the queue. Returns null if
   * another job now has its id, or the queue was shut down immediately.
   *
   * @param millis the time of its original put
   * @param group empty for none
   */
  @Nullable QueueJob restoreTaken(
      Slice id, Slice payload, int deliveries, long priority, long millis, Slice group) {
    totals.delivered--;
    totals.done--;
    if (jobs.find(id) != null || emptied) {
      return null; // a new job with this id was put meanwhile
    }
    history.forgetFinished(id);
    QueueJob job =
        jobs.lifecycle.add(QueueJob.record(id, payload, millis, jobs.recycler), priority);
    JobLifecycle.restoreDeliveries(job, deliveries, 0);
    if (!group.isEmpty()) {
      jobs.lifecycle.attributes.inheritTurn(job, group);
    }
    jobs.lifecycle.readyFirst(job);
    return job;
  }

  /**
   * Marks a job as dead, and keeps it in this queue. If a put has replaced the job during its
   * delivery, it is dropped instead, since the replacement needs its id.
   */
  void bury(QueueJob job) {
    totals.dead++;
    QueueJob successor = job.successor();
    if (successor == null) {
      jobs.lifecycle.unlink(job);
      jobs.lifecycle.dead(job);
      return;
    }
    Slice heldGroup = holdsGroupIfDead(job) ? job.group(new Slice()) : null;
    if (heldGroup != null) {
      jobs.lifecycle.beforeChange(job);
      jobs.lifecycle.attributes.inheritTurn(successor, heldGroup);
    }
    jobs.lifecycle.remove(job, JobOutcome.DISCARDED);
  }

  /** Removes a dead letter that goes back to the queue that it comes from. */
  void sendBack(QueueJob letter) {
    forgetId(letter);
    jobs.lifecycle.remove(letter, JobOutcome.MOVED);
  }

  /** Gives a dead job the next free number as its id. */
  void renumber(QueueJob job) {
    jobs.lifecycle.rename(job, nextId());
  }

  /** Removes a dead job that moves to the dead-letter queue, and frees its id. */
  void removeDead(QueueJob job) {
    forgetId(job);
    removeDeadKeepingId(job);
  }

  /** As {@link #removeDead}, but its id stays taken for the rest of the DEDUP window. */
  void removeDeadKeepingId(QueueJob job) {
    letterCheck = 0;
    totals.dead++;
    jobs.lifecycle.remove(job, JobOutcome.MOVED);
  }

  /**
   * Removes a job in any state, together with its pending replacement if it has one, and frees its
   * id.
   */
  void cancel(QueueJob job) {
    jobs.lifecycle.dropSuccessor(job);
    forgetId(job);
    jobs.lifecycle.remove(job, JobOutcome.CANCELLED);
  }

  /** Removes a job's id from deduplication, unless a successor still uses it. */
  private void forgetId(QueueJob job) {
    if (job.successor() == null) {
      history.forgetId(job.id(idView));
      idView.clear();
    }
  }

  /**
   * Removes a job whose TTL has expired. It may also be the pending replacement of a leased job.
   */
  void dropStale(QueueJob job) {
    totals.stale++;
    QueueJob leased = jobs.find(job.id(idView));
    idView.clear();
    if (leased == null || leased == job) {
      cancel(job);
    } else {
      jobs.lifecycle.dropSuccessor(leased);
    }
  }

  /** Deletes a dead job for its age, or since there are too many. */
  void discard(QueueJob job) {
    totals.discarded++;
    cancel(job);
  }

  /** Makes a dead or delayed job ready. The deliveries of a dead one are reset. */
  void retry(QueueJob job, long now) {
    jobs.lifecycle.retry(job, now);
  }

  /**
   * Shuts the queue down: no more jobs can be put.
   *
   * @param immediately whether to drop the ready, delayed and suspended jobs, and count them as
   *     done
   * @param visitor receives the dropped jobs
   */
  void shutDown(boolean immediately, Consumer<QueueJob> visitor) {
    shutDown = true;
    repeats.clear();
    if (immediately) {
      emptied = true;
      totals.done += dropJobsOnDisk(state -> state != JobState.DEAD);
      jobs.forEach(JobState.LEASED, 0, Long.MAX_VALUE, jobs.lifecycle::dropSuccessor);
      totals.done += purge(JobState.READY, null, visitor) + purge(JobState.DELAYED, null, visitor);
      totals.done += purge(JobState.SUSPENDED, null, visitor);
    }
  }

  /**
   * Removes all jobs in a state, frees their ids, and passes them to {@code visitor}. Returns their
   * number, including the successors in that state, whose ids stay with their leased jobs.
   *
   * @param group the name of the group whose jobs are removed; null for all jobs
   */
  int purge(JobState state, @Nullable Slice group, Consumer<QueueJob> visitor) {
    Consumer<QueueJob> removed =
        job -> {
          forgetId(job);
          visitor.accept(job);
        };
    JobPurge purge = new JobPurge(jobs);
    int successors = purge.purgeSuccessors(state, group);
    if (group == null) {
      return successors + purge.purge(state, removed);
    }
    JobGroup found = group(group);
    return successors + (found == null ? 0 : purge.purge(state, found, removed));
  }

  /**
   * The quick start of a {@link #purge} of all groups: drops the jobs on disk unread, if most are
   * in these states. Returns their number.
   */
  int dropJobsOnDisk(Predicate<JobState> isPurged) {
    return jobs.cold == null ? 0 : new ColdPurge(jobs, jobs.cold).drop(isPurged, history);
  }

  // ---- the whole queue

  /** OBJECT ENCODING reports the queue's order. */
  @Override
  public String encoding() {
    return options.order().name().toLowerCase(Locale.ROOT);
  }

  @Override
  public long bytes() {
    return OBJECT_BYTES
        + CompletionTimes.BYTES
        + options().deadLetterBytes()
        + jobs.bytes()
        + repeats.bytes()
        + (rates == null ? 0 : rates.bytes())
        + history.bytes();
  }

  @Override
  public long backlogBytes() {
    return jobs.backlogBytes();
  }

  @Override
  public long swapCountedBacklog(long bytes) {
    long before = countedBacklog;
    countedBacklog = bytes;
    return before;
  }

  /**
   * Whether the queue was created implicitly and never used. Other queues exist until they are
   * deleted.
   */
  @Override
  public boolean isEmpty() {
    return implicit && totals.put == 0 && repeats.isEmpty();
  }

  @Override
  public QueueMetrics metrics(int database, byte[] key, long now) {
    return QueueMetrics.of(database, key, this, now);
  }

  @Override
  public int featureVersion() {
    return IntStream.of(
            hasRevokedLeases() ? FeatureVersion.CLOCK_STEPS : FeatureVersion.FIRST,
            countAlteredGroups() > 0 ? FeatureVersion.GROUP_SHARES : FeatureVersion.FIRST,
            history.hasGroups() || !jobs.guarded.isEmpty()
                ? FeatureVersion.JOB_GROUP_LIMITS
                : FeatureVersion.FIRST,
            rates == null ? FeatureVersion.FIRST : rates.featureVersion(),
            options.featureVersion(),
            jobs.featureVersion,
            repeats.featureVersion())
        .reduce(FeatureVersion.FIRST, Math::max);
  }

  @Override
  public String moduleName() {
    return QueueFormat.MODULE;
  }

  @Override
  public int encodingVersion() {
    return QueueFormat.VERSION;
  }

  @Override
  public void write(ModuleOutput out) {
    image().save(out);
  }

  @Override
  public SnapshotIterator writeInSteps(ModuleOutput out, Runnable atEnd) {
    return image().saveInSteps(out, atEnd);
  }

  @Override
  public void digest(ModuleOutput out) {
    Hasher sum = new Hasher(false);
    hash(sum, 0);
    out.writeUnsigned(sum.takeSum());
  }

  @Override
  public void hash(Hasher out, long seed) {
    image().hash(out, seed);
  }

  @Override
  public SnapshotIterator hashInSteps(Hasher out, long seed) {
    return image().hashInSteps(out, seed);
  }

  @Override
  public void moved() {
    image().moved();
  }

  public QueueImage image() {
    return new QueueImage(this);
  }

  private int flags() {
    return (paused ? QueueVisitor.PAUSED : 0)
        | (shutDown ? QueueVisitor.SHUT_DOWN : 0)
        | (emptied ? QueueVisitor.EMPTIED : 0)
        | (implicit ? QueueVisitor.IMPLICIT : 0);
  }

  void showOwnFields(QueueVisitor image, int moreFlags) {
    image.queue(options, lastId, lastDelivery, flags() | moreFlags, totals.all());
    if (jobs.clock != 0) {
      image.entry(QueueEntry.CLOCK, new Slice(), new Slice(), jobs.clock);
    }
    if (inheritedId > lastId) {
      image.entry(QueueEntry.INHERITED_ID, new Slice(), new Slice().number(inheritedId), 0);
    }
    if (pauseEnd != 0) {
      image.entry(QueueEntry.PAUSE_END, new Slice(), new Slice(), pauseEnd);
    }
  }

  void restore(long lastId, long lastDelivery, int flags) {
    this.lastId = lastId;
    this.lastDelivery = lastDelivery;
    paused = (flags & QueueVisitor.PAUSED) != 0;
    shutDown = (flags & QueueVisitor.SHUT_DOWN) != 0;
    emptied = (flags & QueueVisitor.EMPTIED) != 0;
    implicit = (flags & QueueVisitor.IMPLICIT) != 0;
  }

  @Override
  public void recycleWith(Recycler recycler) {
    jobs.recycler = recycler;
  }

  /** Returns an independent copy, including leases. */
  @Override
  public QueueValue copy() {
    return image().copy();
  }

  @Override
  public Value shifted(TimeShift shift) {
    return image().shifted(shift);
  }

  // ---- jobs on disk

  @Override
  public @Nullable CacheArea cacheArea() {
    return jobs.cold == null ? null : jobs.cold.areaIfAny();
  }

  @Override
  public long relieve(Overflow overflow, long maxBytes) {
    return jobs.mover.relieve(overflow, maxBytes);
  }

  /** Whether {@link #moveJobs} may have work. */
  public boolean mayMoveJobs() {
    return jobs.mover.isDue();
  }

  /** Moves jobs to disk after a command. Their objects must not be used afterwards. */
  public void moveJobs(Overflow overflow) {
    jobs.mover.afterCommand(overflow);
  }

  public int jobsOnDisk() {
    return jobs.cold == null ? 0 : jobs.cold.size();
  }
}
