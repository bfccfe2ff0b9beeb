package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.steps.DeferredGather;
import io.miniredis.server.queue.value.steps.JobChildren;
import io.miniredis.server.queue.value.steps.JobStep;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes a queue's flows, so that the leader can decide which of them get memory. It tracks their
 * ages, their memory use, their ready jobs, and the gathers that wait for room. It holds only
 * derived data and local timers, and so is neither saved nor logged.
 */
public final class FlowIndex {
  /**
   * The milliseconds without progress after which a flow counts as stuck, so that another flow may
   * get priority for memory too.
   */
  private static final long PATIENCE_MILLIS = 5000;

  /**
   * How long a job that was woken or refused memory keeps its precedence over other jobs, in
   * milliseconds. It is expected to repeat its request within this time.
   */
  private static final long RETURN_MILLIS = 1000;

  /**
   * The maximum total wait for memory, as a multiple of its timeout. The timeout restarts whenever
   * memory is freed, so the wait might otherwise never end.
   */
  private static final int MAX_WAITS = 6;

  private static final long FORGET_MILLIS = 60_000;
  private static final long MAX_CHECK_MILLIS = 256;

  private static final Comparator<Ticket> ORDER =
      Comparator.comparingLong(Ticket::priority)
          .thenComparingLong(Ticket::round)
          .thenComparingLong(Ticket::flow)
          .thenComparingLong(Ticket::serial);

  /**
   * The sort key of a job in a waiting line. {@code priority} and {@code round} (for round-robin
   * between groups) are used only when it waits for a full queue.
   *
   * @param flow the number of the job's flow, which orders flows by age
   */
  record Ticket(Line line, long priority, long round, long flow, long serial) {}

  /**
   * A waiting line of jobs. There is one for each full queue that gathers wait for, and one for
   * each queue whose flows wait for memory.
   */
  public static final class Line {
    private final Map<Long, Line> owner;
    private final long key;
    private final TreeMap<Ticket, QueueJob> jobs = new TreeMap<>(ORDER);

    /** The same jobs by {@linkplain HeldMemory#ownerOf owner}, the last that was served last. */
    private final SequencedMap<Integer, TreeMap<Ticket, QueueJob>> byGroup = new LinkedHashMap<>();

    private long round;
    private @Nullable QueueJob woken;
    private long wokenAt;

    private Line(Map<Long, Line> owner, long key) {
      this.owner = owner;
      this.key = key;
    }

    public @Nullable QueueJob first() {
      return jobs.isEmpty() ? null : jobs.firstEntry().getValue();
    }

    /**
     * A view of the waiting jobs whose flow number is at least this one. Only for a line that waits
     * for memory; must not be changed.
     */
    public Collection<QueueJob> from(long flow) {
      return jobs.tailMap(new Ticket(this, 0, 0, flow, Long.MIN_VALUE)).values();
    }

    /** The first job of each group; none if there is only one group. Only for a wait for memory. */
    public Iterable<QueueJob> firstOfEachGroup() {
      return byGroup.size() < 2
          ? List.of()
          : () -> byGroup.values().stream().map(some -> some.firstEntry().getValue()).iterator();
    }

    private void add(Ticket ticket, QueueJob job) {
      jobs.put(ticket, job);
      byGroup.computeIfAbsent(job.flow().owner, _ -> new TreeMap<>(ORDER)).put(ticket, job);
    }

    private void remove(Ticket ticket, QueueJob job) {
      jobs.remove(ticket);
      TreeMap<Ticket, QueueJob> ofGroup = Objects.requireNonNull(byGroup.remove(job.flow().owner));
      ofGroup.remove(ticket);
      if (!ofGroup.isEmpty()) {
        byGroup.put(job.flow().owner, ofGroup);
      }
      if (jobs.isEmpty()) {
        owner.remove(key);
      }
    }

    /**
     * Remembers the job that is being woken, so that the next in line waits until it has tried
     * again.
     */
    public void wakes(QueueJob job, long now) {
      round = Objects.requireNonNull(job.flow().ticket).round;
      woken = job;
      wokenAt = now;
    }

    /**
     * Whether the job that was woken last has not yet repeated its gather, so that its room must
     * not be given to another.
     */
    public boolean awaitsWoken(long now) {
      QueueJob job = woken;
      if (job == null
          || job.ended
          || job.flow().deferred == null
          || job.state == JobState.SUSPENDED
          || now - wokenAt >= RETURN_MILLIS) {
        woken = null;
      }
      return woken != null;
    }
  }

  private final QueueJobs jobs;
  private final TreeMap<Long, QueueJob> roots = new TreeMap<>(); // of the active flows, by number
  private final Map<Long, Line> ready = new LinkedHashMap<>();
  private final Map<Long, Line> forMemory = new LinkedHashMap<>();
  private final Map<Long, Line> forQueues = new LinkedHashMap<>();
  private final TreeMap<Long, Integer> dormant = new TreeMap<>(); // jobs, by their flow
  private final MemoryStall stall = new MemoryStall();
  private long finished = -1; // jobs of the queue
  private long finishedAt;
  private long serial;
  private long dormantBytes;
  private long deadBytes; // of these
  private long heldBytes;
  private @Nullable HeldMemory heldByGroup; // since memory was first short
  private boolean linesUpReady; // since memory was first short
  private int readyJobs;
  private int waitingChildren;
  private int deferredGathers;
  private int withoutWorker;
  private long restingBytes;
  private long restingSize;
  private long lastResult;
  private @Nullable QueueJob eldest;
  private @Nullable QueueJob turn;
  private long startedRefusedAt;
  private long exhaustedUntil;
  private long waitsSince; // for others to free memory
  private long leastFree; // since then
  private long firstWait; // since the last store
  private long lastWait;
  private long waitedInVain; // milliseconds
  private boolean holdsDeliveries;
  private long nextCheck;
  private long checkMillis = 1;

  FlowIndex(QueueJobs jobs) {
    this.jobs = jobs;
  }

  // ---- following the jobs

  /** Indexes a job again after its state or its steps have changed. */
  void add(QueueJob job) {
    holdsDeliveries &= job.state == JobState.LEASED;
    JobFlow flow = job.flow();
    if (flow.number() == 0) {
      return;
    }
    flow.owner = HeldMemory.ownerOf(job);
    tally(job, 1);
    if (flow.parent == null && isActive(job)) {
      roots.putIfAbsent(flow.number, job);
    }
    lineUp(job);
  }

  private void lineUp(QueueJob job) {
    JobFlow flow = job.flow();
    long root = flow.parent == null ? 0 : flow.parent.rootHash;
    DeferredGather deferred = job.state == JobState.SUSPENDED ? flow.deferred : null;
    Slice fullQueue = deferred == null ? null : deferred.fullQueue();
    if (fullQueue != null) {
      Line line = line(forQueues, Hashing.hash(fullQueue));
      JobGroup group = job.group();
      long ahead = group == null ? line.jobs.size() : group.count(JobState.SUSPENDED);
      enter(line, job, job.priority(), line.round + ahead);
    } else if (deferred != null || (linesUpReady && job.state == JobState.READY)) {
      enter(line(deferred == null ? ready : forMemory, root), job, 0, 0);
    }
  }

  private static Line line(Map<Long, Line> lines, long key) {
    return lines.computeIfAbsent(key, absent -> new Line(lines, key));
  }

  private void enter(Line line, QueueJob job, long priority, long round) {
    JobFlow flow = job.flow();
    long number = (flow.hasBegun() ? Long.MIN_VALUE : 0) + ++serial;
    flow.ticket = new Ticket(line, priority, round, flow.number(), number);
    line.add(flow.ticket, job);
  }

  /**
   * Takes a job out of the index: before its state or its steps change, or when it leaves the
   * queue.
   */
  void remove(QueueJob job) {
    JobFlow flow = job.flow();
    if (flow.number() == 0) {
      return;
    }
    tally(job, -1);
    if (flow.parent == null) {
      roots.remove(flow.number, job);
    }
    Ticket ticket = flow.ticket;
    if (ticket != null) {
      flow.ticket = null;
      ticket.line.remove(ticket, job);
    }
    turn = job == turn && job.ended ? null : turn;
    eldest = job == eldest && job.ended ? null : eldest;
    changed(job);
  }

  /**
   * Runs {@code change}, and updates this index's counters for the job. The change must not affect
   * the job's position in a waiting line; an example is recording a child's outcome.
   */
  void recount(QueueJob job, Runnable change) {
    tally(job, -1);
    change.run();
    tally(job, 1);
    changed(job);
  }

  private void changed(QueueJob job) {
    noWorker(job, null);
    progressed(job);
    nextCheck = 0; // the change may have made room
    checkMillis = 1;
  }

  private void tally(QueueJob job, int sign) {
    JobFlow flow = job.flow();
    long held = heldBy(job);
    if (held > 0) {
      heldBytes += sign * held;
      if (heldByGroup != null) {
        heldByGroup.count(flow.owner, held, sign);
      }
    } else if (flow.hasBegun()) {
      restingBytes += sign * flow.bytes();
      restingSize += sign * flow.size();
    }
    if (flow.hasBegun() && !isActive(job)) {
      flow.wasDormant = true;
      dormantBytes += sign * flow.bytes();
      deadBytes += job.state == JobState.DEAD || job.origin() != null ? sign * flow.bytes() : 0;

      dormant.merge(flow.number(), sign, Integer::sum);
      dormant.remove(flow.number(), 0);
    }
    readyJobs += job.state == JobState.READY ? sign : 0;
    waitingChildren += flow.parent != null && !flow.hasBegun() && job.isWaiting() ? sign : 0;
    deferredGathers += flow.deferred != null && job.state == JobState.SUSPENDED ? sign : 0;
  }

  private static long heldBy(QueueJob job) {
    JobFlow flow = job.flow();
    JobChildren open = flow.open();
    return isActive(job) && (job.state == JobState.LEASED || open != null || flow.deferred != null)
        ? flow.bytes() + (open == null ? 0 : open.unfinishedBytes())
        : 0;
  }

  /**
   * Whether a flow has reached a step and can progress by itself. One that sleeps, awaits a value
   * or is dead is <i>dormant</i> instead.
   */
  private static boolean isActive(QueueJob job) {
    JobFlow flow = job.flow();
    return flow.hasBegun()
        && job.state != JobState.DEAD
        && (job.origin() == null || !job.isWaiting())
        && !flow.waitsIn(JobStep.Type.SLEEP)
        && !flow.waitsIn(JobStep.Type.AWAIT);
  }

  // ---- figures

  /**
   * The memory that active flows use for their stored steps and their unfinished children, in
   * bytes.
   */
  public long heldBytes() {
    return heldBytes;
  }

  /** The {@link #heldBytes} by job group. The first call visits all jobs. */
  public HeldMemory heldByGroup() {
    if (heldByGroup == null) {
      HeldMemory held = new HeldMemory();
      jobs.forEach(job -> {
        if (job.flow().number() != 0 && heldBy(job) > 0) {
          held.count(job.flow().owner, heldBy(job), 1);
        }
      });
      heldByGroup = held;
    }
    return heldByGroup;
  }

  /**
   * Returns the heap size of the steps of dormant jobs: those that sleep, await a value or are
   * dead. Returns 0 if no dormant flow is older than {@code flow}.
   *
   * @param flow the number of the flow that asks for memory; 0 for a job that has not begun one
   * @param held the bytes used by running flows. If that is more than dead jobs use, dead jobs are
   *     left out, since they may never be retried.
   */
  public long dormantBytes(long flow, long held) {
    if (flow != 0 && dormant.lowerKey(flow) == null) {
      return 0;
    }
    return held > deadBytes ? dormantBytes - deadBytes : dormantBytes;
  }

  /**
   * The memory used by the steps of flows that sleep, await a value or are dead, or that have just
   * woken and wait for a worker, in bytes.
   */
  public long restingBytes() {
    return restingBytes;
  }

  /**
   * The data size of the step values and child results stored by flows that are dormant or have
   * just woken. {@link #restingBytes} is their heap size.
   */
  public long restingSize() {
    return restingSize;
  }

  /**
   * The size of the latest result of a child, as an estimate for the next ones. It is only updated
   * while memory is short.
   */
  public long lastResult() {
    return lastResult;
  }

  /** Whether a job has slept, awaited a value or been dead, as far as this server knows. */
  public static boolean wasDormant(QueueJob job) {
    return job.flow().wasDormant;
  }

  /** The number of ready or delayed child jobs that have not reached a step of their own. */
  public int waitingChildren() {
    return waitingChildren;
  }

  /** The number of jobs whose gather is postponed until there is room for its children. */
  public int deferredGathers() {
    return deferredGathers;
  }

  /** The bytes of the largest gather that waits for memory; 0 if none does. Visits all of them. */
  public long largestDeferredGather() {
    return forMemory.values().stream()
        .flatMap(line -> line.jobs.values().stream())
        .mapToLong(job -> Objects.requireNonNull(job.flow().deferred).childrenBytes())
        .max()
        .orElse(0);
  }

  /** The number of parents that wait for children in a queue that has no worker. */
  public int withoutWorker() {
    return withoutWorker;
  }

  /**
   * Records that a suspended job waits for children in a queue that has no worker; null clears
   * that.
   */
  public void noWorker(QueueJob job, byte @Nullable [] queue) {
    JobFlow flow = job.flow();
    if (flow.number() != 0) {
      withoutWorker += (queue == null ? 0 : 1) - (flow.noWorker == null ? 0 : 1);
      flow.noWorker = queue;
    }
  }

  /**
   * Returns the tick at which the queue was last seen to finish a job. Sets it to {@code now} first
   * if the count of finished jobs in {@code totals} has changed since the previous call.
   */
  public long lastFinish(QueueStats totals, long now) {
    if (finished != totals.finished()) {
      finished = totals.finished();
      finishedAt = now;
    }
    return finishedAt;
  }

  /** Tracks how long the flows that started in this queue have been waiting for memory. */
  public MemoryStall stall() {
    return stall;
  }

  /** Whether deliveries or gathers wait for memory, so that the queue polls for it. */
  public boolean waitsForMemory() {
    return holdsDeliveries || !forMemory.isEmpty();
  }

  /**
   * Whether the queue has no active or dormant flow, no ready job that belongs to a flow, and no
   * deliveries held back for memory.
   */
  public boolean isIdle() {
    return roots.isEmpty() && dormant.isEmpty() && readyJobs == 0 && !holdsDeliveries;
  }

  // ---- the flows that may grow while memory is short

  /**
   * Returns the job that has started a job's flow, which may be the job itself. Null for a child
   * whose root is not an active flow of this queue.
   */
  public @Nullable QueueJob rootOf(QueueJob job) {
    return job.flow().parent == null ? job : roots.get(job.flow().number());
  }

  /**
   * Records a flow's request to store a value. If it was admitted, the flow counts as making
   * progress.
   *
   * @param result the length of the value if it is a child's result, else 0
   */
  public void noteStore(QueueJob root, long result, boolean isAdmitted) {
    lastResult = result == 0 ? lastResult : result;
    if (isAdmitted) {
      firstWait = 0;
      progressed(root);
    }
  }

  /** Records that a flow was refused because the memory is exhausted, and not just rationed. */
  public void noteExhaustion(long now) {
    exhaustedUntil = now + PATIENCE_MILLIS;
  }

  /** Whether {@link #noteExhaustion} was called within the last few seconds. */
  public boolean isExhausted(long now) {
    return now < exhaustedUntil;
  }

  /**
   * Records that a flow is still waiting for memory. Returns true once the wait has lasted {@code
   * millis} without much of the {@code needed} memory being freed; later flows of the same backlog
   * then skip the wait.
   */
  public boolean hasWaitedInVain(long millis, long free, long needed, long now) {
    waitedInVain = now - lastWait > FORGET_MILLIS ? 0 : waitedInVain;
    if (now - lastWait > PATIENCE_MILLIS || free > leastFree + needed / 4) {
      waitsSince = now;
      leastFree = free;
    }
    firstWait = now - lastWait > PATIENCE_MILLIS || firstWait == 0 ? now : firstWait;
    lastWait = now;
    leastFree = Math.min(leastFree, free);
    boolean isOver = now - waitsSince >= millis || now - firstWait >= MAX_WAITS * millis;
    waitedInVain = isOver ? Math.max(waitedInVain, millis) : waitedInVain;
    return waitedInVain >= millis;
  }

  private static void progressed(QueueJob root) {
    if (root.hasFlow()) {
      root.flow().quietSince = 0;
    }
  }

  /**
   * Whether a flow has precedence, and so may grow although memory is short. That is the oldest
   * active flow. If it is stuck, one other flow at a time gets precedence too, preferably one that
   * has already begun.
   *
   * @param root the job that started the flow
   * @param mayDisplace whether it may take over from that other flow, if that is stuck as well
   */
  public boolean takeTurn(QueueJob root, long now, boolean mayDisplace) {
    eldest = oldest();
    if (hasTurn(root)) {
      return true;
    }
    QueueJob oldest = Objects.requireNonNull(eldest);
    QueueJob holder = turn;
    boolean isFree =
        holder == null
            || holder.ended
            || holder == oldest
            || (isActive(holder)
                ? isStuck(holder, now) && mayDisplace
                : holder.state != JobState.LEASED);
    boolean hasBegun = root.flow().hasBegun();
    if (isStuck(oldest, now) && isFree && (hasBegun || now - startedRefusedAt >= RETURN_MILLIS)) {
      turn = root;
      progressed(root);
      return true;
    }
    startedRefusedAt = hasBegun ? now : startedRefusedAt;
    return false;
  }

  /** Whether a flow has precedence already: see {@link #takeTurn}. */
  public boolean hasTurn(QueueJob root) {
    QueueJob oldest = oldest();
    return oldest == null || root == oldest || root == turn;
  }

  private @Nullable QueueJob oldest() {
    if (eldest != null && isActive(eldest)) {
      return eldest;
    }
    return roots.isEmpty() ? null : roots.firstEntry().getValue();
  }

  private static boolean isStuck(QueueJob root, long now) {
    JobFlow flow = root.flow();
    flow.quietSince = flow.quietSince == 0 ? now : flow.quietSince;
    return now - flow.quietSince >= PATIENCE_MILLIS;
  }

  /** The numbers of the flows to which {@link #takeTurn} has last given priority for memory. */
  public LongStream turns() {
    return Stream.of(eldest, turn).filter(Objects::nonNull).mapToLong(job -> job.flow().number());
  }

  // ---- what waits

  /**
   * The ready jobs that belong to flows, lined up for delivery while memory is short. Callers must
   * not modify the lines.
   */
  public Collection<Line> readyLines() {
    if (!linesUpReady) {
      linesUpReady = true;
      List<QueueJob> ready = new ArrayList<>();
      jobs.forEach(job -> {
        if (job.state == JobState.READY && job.flow().number() != 0) {
          ready.add(job);
        }
      });
      ready.sort(Comparator.comparingLong(QueueJob::rank));
      ready.forEach(this::lineUp);
    }
    return ready.values();
  }

  /**
   * Returns a new list of all waiting lines of postponed gathers: first those for full queues, then
   * those for memory.
   */
  public List<Line> gatherLines() {
    List<Line> lines = new ArrayList<>(forQueues.values());
    lines.addAll(forMemory.values());
    return lines;
  }

  /** Whether any gather is waiting for room in the queue with the given key. */
  public boolean waitsForQueue(Slice key) {
    return forQueues.containsKey(Hashing.hash(key));
  }

  public boolean holdsDeliveries() {
    return holdsDeliveries;
  }

  /** Stops deliveries until a job changes, or the periodic check finds free memory. */
  public void holdDeliveries() {
    holdsDeliveries = true;
  }

  public void resumeDeliveries() {
    holdsDeliveries = false;
  }

  /**
   * The tick at which to look for room again; Long.MAX_VALUE if nothing waits for it. Any command
   * on any key can make room, so the queue polls, with exponential backoff.
   */
  public long nextCheck() {
    return holdsDeliveries || deferredGathers > 0 ? nextCheck : Long.MAX_VALUE;
  }

  /**
   * Schedules the next check for free room, and doubles the interval.
   *
   * @param after converts a delay in milliseconds to a point in time
   */
  public void checked(LongUnaryOperator after) {
    nextCheck = after.applyAsLong(checkMillis);
    checkMillis = Math.min(MAX_CHECK_MILLIS, 2 * checkMillis);
  }
}
