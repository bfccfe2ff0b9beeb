package io.miniredis.client.internal.worker;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.client.NoSuchQueueException;
import io.miniredis.client.QueueShutDownException;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.connection.DelayedExecutor;
import io.miniredis.client.internal.queue.PendingGets;
import io.miniredis.client.internal.worker.WorkerActions.Fetch;
import io.miniredis.client.internal.worker.WorkerActions.Limit;
import io.miniredis.client.internal.worker.WorkerHealth.Wait;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a worker does: when it fetches, starts, renews, gives back and interrupts jobs, and
 * when it ends. It has no thread, lock, future or clock. For each event, {@link WorkerEvents} calls
 * {@link #advanceTo}, then the event's {@code on...} method, then {@link #decide}, which returns
 * the {@link WorkerActions} to run. Times are nanoseconds since the worker's start.
 *
 * <h2>The states of a job</h2>
 *
 * <pre>
 *         fetch
 *           v         must not start
 *        WAITING ------------------------------+
 *           | a thread takes it                |
 *           v         grace period ends:       v
 *  +---> RUNNING --- handler interrupted --> RETURNING &lt;--+
 *  |      |  | handler ends, or time limit     |          |
 *  |      |  v          server answers         v release  |
 *  |      | STORING -------------------------> GONE       |
 *  |      v its batch is split                            |
 *  +-- RESERVED ------------ must not start --------------+
 * </pre>
 *
 * A job whose lease is lost is GONE at once, and its handler is interrupted. A job's time limit
 * also fails it before it has started. Leases are renewed in every state but GONE.
 *
 * <h2>When a job is given back</h2>
 *
 * A job that has not started goes back to its queue, without using an attempt, when
 *
 * <ul>
 *   <li>the worker stops ({@link #onStop}), or its client pauses the job's queue or group ({@link
 *       #onPause}), also if the job was still on its way;
 *   <li>it has waited for a second, beyond the wait for its batch, or its lease may have expired
 *       ({@link #checkDeadline});
 *   <li>it was prefetched, and the handlers have turned slow or prefetching is suspended ({@link
 *       #isSurplusDue}).
 * </ul>
 *
 * A running job goes back only at the end of a grace period. A job without a lease never does: it
 * would be lost, so it runs even during a stop. {@link #sendReleases} is the only way back.
 *
 * <h2>The phases of the worker, and what a stop does</h2>
 *
 * <pre>
 *          declared          stop            grace period ends
 * STARTING -------> RUNNING -----> DRAINING -------------------> ABANDONING
 *                                     | nothing is left              | all is answered,
 *                                     +----------> ENDED &lt;-----------+ or after a second
 * </pre>
 *
 * While DRAINING, the worker fetches nothing, and running handlers go on undisturbed. At the end of
 * the grace period they are interrupted, and their jobs go back, whatever they then return or
 * throw; the worker does not wait for their threads. A job with finished work that a full server
 * still refuses is made dead instead. Of several stops, the earliest end applies. A handler that
 * stops its own worker has at least five seconds; the others have only the grace period, unless
 * they are retrying a command.
 */
final class WorkerState {
  static final long NEVER = Long.MAX_VALUE;

  /** How long jobs that go back wait for a fetch or a pause, so that they keep their order. */
  private static final long ORDER_NANOS = MILLISECONDS.toNanos(500);

  /** How long the worker waits for the server to take jobs back. */
  private static final long RELEASE_NANOS = SECONDS.toNanos(1);

  private static final long MIN_CALLER_GRACE_NANOS = SECONDS.toNanos(5);
  private static final long PREFETCH_SUSPENSION_NANOS = SECONDS.toNanos(10);
  private static final long THREAD_RETRY_NANOS = MILLISECONDS.toNanos(100);

  /** The longest interval between heartbeats, and the age from which Q.CHECK includes a job. */
  private static final long CHECK_NANOS = MILLISECONDS.toNanos(250);

  /** The router has already retried a failed fetch with the shortest delays. */
  private static final int SKIPPED_BACKOFF_STEPS = 4;

  /** Heartbeats per lease, at least. The first after two fifths of a lease renews it. */
  private static final int BEATS = 10;

  /**
   * How long before the server's time limit a job is failed; at most a tenth of its lease. The
   * lease expires at the limit, and the server would then not accept the handler's stack trace.
   */
  private static final long REPORT_NANOS = MILLISECONDS.toNanos(500);

  /** The same for a job that retries a command; at most half of its lease. */
  private static final long LAST_RETRY_NANOS = SECONDS.toNanos(1);

  /** Each retried command keeps a value in memory, and each step also blocks a thread. */
  private static final int MAX_EXTRA_RETRIES = 1000;

  private enum Phase {
    /** Waits for the server's answer to the declarations of the queues. */
    STARTING,
    RUNNING,
    DRAINING,
    ABANDONING,
    /** Replies may still arrive, and the jobs of a late fetch still go back. */
    ENDED
  }

  enum State {
    /** Waits for a slot, or for its batch to fill. At its deadline, it goes back. */
    WAITING,
    /** Waits in a thread for a later call of the handler, since its batch was split. */
    RESERVED,
    /** Its handler runs. Its deadline is the worker's time limit. */
    RUNNING,
    /** Its outcome is on the way to the server. */
    STORING,
    /** Is about to go back, at the latest at its deadline. */
    RETURNING,
    GONE
  }

  private final WorkerOptions options;
  private final WorkerActions actions;
  private final AutoPrefetch autoPrefetch;
  private final PendingPauses pauses = new PendingPauses();
  private final List<Runnable> decided = new ArrayList<>();
  private long now;
  private long wakeAt = NEVER;

  private Phase phase = Phase.STARTING;
  private long phaseEndsAt = NEVER; // of the grace period, then of the wait for the server
  private long bystandersEndAt = NEVER; // the grace period of the jobs that are not stoppers
  private final Set<RawJob> stoppers = new HashSet<>(); // their handlers have stopped the worker
  private boolean endedInTime = true;

  /** The jobs in the order of their arrival. Those that are GONE are removed in bulk. */
  private final List<LeasedJob> jobs = new ArrayList<>();

  private int held; // the jobs that are not GONE
  private final ArrayDeque<LeasedJob> waiting = new ArrayDeque<>();
  private final List<LeasedJob> returning = new ArrayList<>();
  private int releases; // without a reply
  private long releasesOverdueAt;

  private @Nullable Fetch fetch; // without a reply
  private long fetches;
  private long cancelledFetch;
  private int failedFetches;
  private long nextFetchAt;
  private long noPrefetchUntil;
  private boolean handlersAreSlow; // jobs have waited in vain, and no handler has ended since
  private volatile int retries; // commands; the health check reads this without the lock

  private int threads; // each holds a slot, which is one unit of concurrency, unless it is parked
  private int jobsInThreads; // in any state, since a handler may ignore its interrupt
  private int parked; // handlers that have given up their slots to wait for a full server
  private final ArrayDeque<Runnable> unparking = new ArrayDeque<>(); // they want a slot again
  private boolean threadStarting;
  private long threadRetryAt = NEVER; // set while threads cannot be started
  private long turns; // how often a thread has asked for jobs

  private long beatNanos = CHECK_NANOS;
  private long nextBeatAt = NEVER;
  private boolean checking;

  WorkerState(WorkerOptions options, WorkerActions actions) {
    this.options = options;
    this.actions = actions;
    this.autoPrefetch = new AutoPrefetch(options.concurrency());
  }

  /** Sets the time, and handles the deadlines that have passed. Every event thus delivers them. */
  void advanceTo(long time) {
    now = Math.max(now, time);
    if (now >= wakeAt) {
      wakeAt = NEVER;
      jobs.forEach(this::checkDeadline);
      checkGrace();
      renewLeases();
    }
  }

  /** Returns the actions that follow from the latest event, in their order. */
  List<Runnable> decide() {
    sendReleases();
    fillSlots();
    fetchIfNeeded();
    endIfDone();
    if (jobs.size() > 2 * held) {
      jobs.removeIf(job -> job.state == State.GONE);
    }
    if (decided.isEmpty()) {
      return List.of();
    }
    List<Runnable> result = List.copyOf(decided);
    decided.clear();
    return result;
  }

  /** When {@link #advanceTo} must be called, if no event comes first; or {@link #NEVER}. */
  long wakeAt() {
    return wakeAt;
  }

  /** Whether a time has come. If not, it sets the timer, so ask only when the answer matters. */
  private boolean isDue(long time) {
    if (now < time) {
      wakeBy(time);
    }
    return now >= time;
  }

  private void wakeBy(long time) {
    wakeAt = Math.min(wakeAt, time);
  }

  private void moveTo(LeasedJob job, State state, long deadline) {
    if (job.state == State.WAITING && job.equals(waiting.peekLast())) {
      waiting.removeLast();
    } else if (job.state == State.WAITING) {
      waiting.remove(job);
    }
    if (state == State.GONE) {
      held--;
    }
    job.state = state;
    job.deadline = deadline;
    wakeBy(deadline);
  }

  private void checkDeadline(LeasedJob job) {
    if (job.state == State.RUNNING && isDue(job.deadline)) {
      timeOut(job, Limit.OF_WORKER);
    } else if (job.isUnstarted() && isDue(Math.min(job.deadline, job.leaseEndsAt))) {
      handlersAreSlow |= now >= job.deadline;
      giveBack(job);
    }
  }

  // Fetching

  void onDeclared() {
    if (phase == Phase.STARTING) {
      phase = Phase.RUNNING;
    }
  }

  private void fetchIfNeeded() {
    if (phase != Phase.RUNNING || fetch != null || hasTooManyRetries() || !isDue(nextFetchAt)) {
      return;
    }
    if (!returning.isEmpty() || (releases > 0 && !isDue(releasesOverdueAt))) {
      return; // new jobs would overtake those that go back
    }
    int room = freeCapacity();
    int prefetch = now < noPrefetchUntil ? 0 : autoPrefetch.wanted(Math.max(0, -room));
    if (prefetch > 0 || needsJobs(room)) {
      int count = Math.max(0, Math.min(room, PendingGets.MAX_COUNT));
      Fetch next = new Fetch(++fetches, count, prefetch, now, held == 0 && releases == 0);
      fetch = next;
      autoPrefetch.onFetchSent();
      pauses.onFetchSent();
      decided.add(() -> actions.fetch(next));
    }
  }

  /** How many more jobs the worker may hold; negative if it has prefetched automatically. */
  private int freeCapacity() {
    int capacity = options.maxLeased() - (now < noPrefetchUntil ? options.prefetch() : 0);
    return capacity - Math.max(0, waiting.size() + jobsInThreads - parked + unparking.size());
  }

  /** Unless a slot lacks work, waits until half of the capacity is free, to fetch many at once. */
  private boolean needsJobs(int room) {
    boolean hasIdleSlot = waiting.size() < options.batchSize() && freeSlots() > 0;
    return room > 0 && (hasIdleSlot || (!handlersAreSlow && room >= options.maxLeased() / 2));
  }

  private void cancelFetch() {
    Fetch running = fetch;
    if (running != null && running.number() != cancelledFetch) {
      cancelledFetch = running.number();
      decided.add(() -> actions.cancelFetch(running));
    }
  }

  /**
   * The fetch has been answered.
   *
   * @param postponed those of the jobs that the {@link Quarantine} has refused
   * @param replyNanos how long the latest reply to a command that does not block has taken
   */
  void onFetched(List<LeasedJob> fetched, List<LeasedJob> postponed, long replyNanos) {
    Fetch answered = Objects.requireNonNull(fetch);
    fetch = null;
    failedFetches = 0;
    autoPrefetch.onRoundTrip(Math.min(now - answered.sentAt(), replyNanos));
    autoPrefetch.onFetchAnswered(
        answered.prefetch(), Math.max(0, fetched.size() - answered.count()));
    fetched.forEach(this::add);
    postponed.forEach(job -> moveTo(job, State.STORING, NEVER));
    fetched.forEach(this::giveBackIfBarred);
  }

  private void add(LeasedJob job) {
    jobs.add(job);
    held++;
    if (job.isSuspect()) {
      waiting.addFirst(job); // the other jobs of its queue wait for it
    } else {
      waiting.addLast(job);
    }
    if (job.hasLease()) {
      job.deadline = now + options.maxWaitNanos();
      setLease(job, job.fetchedAt, job.leaseNanos());
      beatNanos = Math.min(beatNanos, job.leaseNanos() / BEATS);
      nextBeatAt = Math.min(nextBeatAt, job.fetchedAt + beatNanos);
      wakeBy(nextBeatAt);
      job.wasPaused = pauses.covers(job, now);
    }
  }

  /** The fetch has failed. A queue that is shut down ends the worker, once no job can return. */
  void onFetchFailed(Throwable problem) {
    Fetch failed = Objects.requireNonNull(fetch);
    fetch = null;
    nextFetchAt = now + DelayedExecutor.backoff(failedFetches + SKIPPED_BACKOFF_STEPS);
    failedFetches = problem instanceof NoSuchQueueException ? 0 : failedFetches + 1;
    if (problem instanceof QueueShutDownException && failed.wasIdle()) {
      drain();
    }
  }

  /** A job is about to wait in one of its steps. */
  void onJobSuspended() {
    suspendPrefetch();
  }

  /**
   * Lets the server choose each next job for a while. Prefetched jobs would overtake flows that
   * wake up, and would start although memory is short.
   */
  private void suspendPrefetch() {
    noPrefetchUntil = now + PREFETCH_SUSPENSION_NANOS;
  }

  // Running

  private int freeSlots() {
    return options.concurrency() - threads + parked;
  }

  /**
   * Gives free slots to parked handlers, and then to a new thread. Only one thread is starting at a
   * time, so quick handlers need few. After a failure one is tried even without jobs, for the
   * health check.
   */
  private void fillSlots() {
    while (!unparking.isEmpty() && freeSlots() > 0) {
      parked--;
      decided.add(unparking.remove());
    }
    if (threadStarting || freeSlots() <= 0) {
      return;
    }
    boolean hasFailed = threadRetryAt != NEVER;
    boolean isWanted = hasBatch() || (hasFailed && phase == Phase.RUNNING);
    if (isWanted && (!hasFailed || isDue(threadRetryAt))) {
      threads++;
      threadStarting = true;
      decided.add(actions::startThread);
    }
  }

  private boolean hasBatch() {
    LeasedJob first = waiting.peek();
    return first != null
        && !(now < noPrefetchUntil && hasSurplus()) // it goes back once the fetch has ended
        && (waiting.size() >= options.batchSize()
            || first.runsAlone()
            || phase != Phase.RUNNING
            || isDue(first.fetchedAt + options.batchWaitNanos()));
  }

  void onThreadNotStarted() {
    threads--;
    threadStarting = false;
    threadRetryAt = now + THREAD_RETRY_NANOS;
    if (phase == Phase.ENDED) {
      List.copyOf(waiting).forEach(this::discard);
    }
  }

  /**
   * A thread asks for jobs. Returns those that it must run, or none if it must end.
   *
   * @param finished the jobs that it has got last; none if it is new
   */
  List<LeasedJob> onThreadFree(List<LeasedJob> finished) {
    if (finished.isEmpty()) {
      threadStarting = false;
      threadRetryAt = NEVER;
    } else if (options.prefetchesAutomatically()) {
      LeasedJob job = finished.get(0);
      autoPrefetch.onJobEnded(now - job.startedAt, job.result == null ? 0 : job.result.length);
    }
    jobsInThreads -= finished.size();
    turns++;
    handlersAreSlow = false;
    if (!unparking.isEmpty() || !hasBatch()) {
      threads--;
      return List.of();
    }
    List<LeasedJob> batch = nextBatch();
    jobsInThreads += batch.size();
    batch.forEach(this::start);
    return batch;
  }

  private List<LeasedJob> nextBatch() {
    LeasedJob first = waiting.getFirst();
    return options.batchSize() == 1 || first.runsAlone()
        ? List.of(first)
        : waiting.stream().filter(job -> !job.runsAlone()).limit(options.batchSize()).toList();
  }

  private void start(LeasedJob job) {
    long limit = options.timeLimitNanos();
    job.startedAt = now;
    moveTo(job, State.RUNNING, limit == NEVER ? NEVER : now + limit);
  }

  /** A thread will call the handler for parts of its batch, each after {@link #onPartStarting}. */
  void onBatchSplit(List<LeasedJob> batch) {
    for (LeasedJob job : batch) {
      if (job.state == State.RUNNING) {
        moveTo(job, State.RESERVED, NEVER);
        checkDeadline(job);
        giveBackIfBarred(job);
      }
    }
  }

  /** Returns the jobs of a part that may still start. */
  List<LeasedJob> onPartStarting(List<LeasedJob> part) {
    List<LeasedJob> startable = part.stream().filter(job -> job.state == State.RESERVED).toList();
    startable.forEach(this::start);
    return startable;
  }

  /**
   * A handler has returned or thrown. Returns the jobs whose outcome the thread must report. The
   * others have timed out, gone back or lost their leases.
   */
  List<LeasedJob> onHandlerEnded(List<LeasedJob> call) {
    List<LeasedJob> decisive = new ArrayList<>(call.size());
    for (LeasedJob job : call) {
      if (job.state == State.RUNNING) {
        moveTo(job, job.hasLease() ? State.STORING : State.GONE, NEVER);
        decisive.add(job);
      }
    }
    return decisive;
  }

  /** The server has answered the outcomes of these jobs, or they cannot be reported. */
  void onReported(List<LeasedJob> reported) {
    for (LeasedJob job : reported) {
      if (job.state != State.RETURNING && job.state != State.GONE) {
        moveTo(job, State.GONE, NEVER);
      }
    }
  }

  /** A handler waits for a full server. It gives up its slot, since only other jobs free memory. */
  void onParked() {
    parked++;
  }

  /** A parked handler wants to go on. It gets the next free slot, with {@code resume}. */
  void onUnparking(Runnable resume) {
    unparking.add(resume);
  }

  // Refusals

  /** A command for these jobs is being retried, until {@link #onRetryEnded}. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // only one thread writes at a time
  void onRetrying(List<LeasedJob> affected) {
    retries++;
    affected.forEach(job -> job.retries++);
  }

  /**
   * The server has refused a retried command for lack of memory.
   *
   * @param withWork the jobs whose finished work it holds: a step or a result
   */
  void onServerFull(List<LeasedJob> withWork) {
    suspendPrefetch();
    withWork.forEach(job -> job.hasRefusedWork = job.retries > 0);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate")
  void onRetryEnded(List<LeasedJob> affected) {
    retries--;
    for (LeasedJob job : affected) {
      job.retries--;
      job.hasRefusedWork &= job.retries > 0;
    }
  }

  boolean hasTooManyRetries() {
    return retries - MAX_EXTRA_RETRIES >= options.maxLeased();
  }

  // Leases and time limits

  private void setLease(LeasedJob job, long from, long nanos) {
    job.leaseEndsAt = from + nanos;
    job.renewAt = from + job.leaseNanos() / 5 * 2;
  }

  /** Renews the leases that are due. At a heartbeat, also asks whether jobs are still wanted. */
  private void renewLeases() {
    boolean isBeat = isDue(nextBeatAt);
    List<LeasedJob> toRenew = new ArrayList<>();
    List<LeasedJob> toCheck = new ArrayList<>();
    for (LeasedJob job : jobs) {
      if (job.state == State.GONE || job.lost || !job.hasLease()) {
        continue;
      }
      if (isBeat) {
        giveUpIfOutOfTime(job);
      }
      // An ordinary renewal waits for a heartbeat. One near the time limit sets the timer.
      if (job.limitAt == NEVER ? now >= job.renewAt : isDue(job.renewAt)) {
        job.renewAt = NEVER;
        toRenew.add(job);
      }
      if (isBeat && !checking && now - job.fetchedAt >= CHECK_NANOS) {
        toCheck.add(job);
      }
    }
    if (isBeat) {
      nextBeatAt = held == 0 ? NEVER : now + beatNanos;
      wakeBy(nextBeatAt);
    }
    long sentAt = now;
    if (!toRenew.isEmpty()) {
      decided.add(() -> actions.renew(toRenew, sentAt));
    }
    if (!toCheck.isEmpty()) {
      checking = true;
      decided.add(() -> actions.check(toCheck));
    }
  }

  private void giveUpIfOutOfTime(LeasedJob job) {
    if (job.retries > 0 && job.limitAt - now < Math.min(LAST_RETRY_NANOS, job.leaseNanos() / 2)) {
      timeOut(job, Limit.OF_SERVER);
    } else if (job.hasRefusedWork && isPastGrace()) {
      timeOut(job, Limit.GRACE);
    }
  }

  /**
   * The server has renewed a lease. It grants less than was asked if the job's time limit comes
   * first. The worker then asks again just before that limit, since only the server's clock counts.
   */
  void onRenewed(LeasedJob job, long sentAt, long grantedNanos) {
    setLease(job, sentAt, grantedNanos);
    if (grantedNanos < job.leaseNanos()) {
      job.limitAt = job.leaseEndsAt;
      long left = grantedNanos - Math.min(REPORT_NANOS, job.leaseNanos() / 10);
      if (left <= 0) {
        timeOut(job, Limit.OF_SERVER);
      } else {
        job.renewAt = Math.min(job.renewAt, now + left);
        wakeBy(now + left);
      }
    }
    checkDeadline(job);
  }

  void onRenewalFailed(LeasedJob job) {
    job.renewAt = now + beatNanos;
  }

  /** Q.CHECK has been answered, or has failed. */
  void onChecked() {
    checking = false;
  }

  /** Q.CHECK says that a job has exceeded its own time limit, or its queue's. */
  void onOvertime(LeasedJob job) {
    timeOut(job, Limit.OF_SERVER);
  }

  /** The job was cancelled, or may run elsewhere. Nothing more is reported about it. */
  void onLeaseLost(LeasedJob job) {
    job.lost = true;
    if (job.state == State.RETURNING) {
      returning.remove(job);
      moveTo(job, State.GONE, NEVER);
    } else if (!job.hasEnded()) {
      moveTo(job, State.GONE, NEVER);
      decided.add(() -> actions.abortLost(job));
    }
  }

  /**
   * Fails a job. If it retries a command it is made dead, so that its work is not repeated. One
   * that has ended otherwise is left alone.
   */
  private void timeOut(LeasedJob job, Limit limit) {
    boolean wasUnfinished = !job.hasEnded();
    if (wasUnfinished) {
      moveTo(job, State.STORING, NEVER);
    }
    if (job.state == State.STORING && job.retries > 0) {
      decided.add(() -> actions.giveUp(job, limit, wasUnfinished));
    } else if (wasUnfinished) {
      decided.add(() -> actions.timeOut(job, limit));
    }
  }

  // Giving jobs back

  /** The worker's client is about to send Q.PAUSE for a queue, or for one of its job groups. */
  void onPause(String queue, @Nullable String group, long nanos) {
    pauses.add(queue, group, now + nanos);
    for (LeasedJob job : jobs) {
      job.wasPaused |= pauses.covers(job, now);
      giveBackIfBarred(job);
    }
  }

  /** Replaces the fetch that may have overtaken the pause. From then on the server decides. */
  void onPauseAnswered(String queue, @Nullable String group) {
    pauses.onAnswered(queue, group);
    cancelFetch();
  }

  void onResumed(String queue, @Nullable String group) {
    pauses.onResumed(queue, group);
  }

  private void giveBackIfBarred(LeasedJob job) {
    if (job.isUnstarted() && job.hasLease() && (phase != Phase.RUNNING || job.wasPaused)) {
      giveBack(job);
    }
  }

  private void giveBack(LeasedJob job) {
    moveTo(job, State.RETURNING, now + ORDER_NANOS);
    returning.add(job);
  }

  /** Whether more jobs wait than the worker has capacity for, and the last one can go back. */
  private boolean hasSurplus() {
    return freeCapacity() < 0 && !waiting.isEmpty() && waiting.getLast().hasLease();
  }

  /** Whether prefetching is suspended, or automatically prefetched jobs have waited in vain. */
  private boolean isSurplusDue() {
    long maxWait = Math.min(autoPrefetch.maxWaitNanos(), options.maxWaitNanos() / 2);
    return hasSurplus()
        && (now < noPrefetchUntil
            || (options.prefetchesAutomatically()
                && isDue(waiting.getFirst().fetchedAt + maxWait)));
  }

  /**
   * Releases all RETURNING jobs together, in their original order. It first ends the fetch, whose
   * jobs belong behind these, and which could take these again. It also waits for the reply to a
   * pause, before which other workers could take them.
   */
  private void sendReleases() {
    boolean isSurplusDue = isSurplusDue();
    if (isSurplusDue && fetch == null) {
      autoPrefetch.startOver();
      while (hasSurplus()) {
        giveBack(waiting.getLast());
      }
    }
    if (isSurplusDue || !returning.isEmpty()) {
      cancelFetch();
    }
    boolean mustWait = fetch != null || pauses.awaitsReply();
    if (returning.isEmpty() || (mustWait && !isDue(returning.get(0).deadline))) {
      return;
    }
    List<LeasedJob> inOrder =
        returning.stream().sorted(Comparator.comparingLong(job -> job.raw.delivery())).toList();
    returning.clear();
    inOrder.forEach(job -> moveTo(job, State.GONE, NEVER));
    releases++;
    releasesOverdueAt = now + RELEASE_NANOS;
    decided.add(() -> actions.release(inOrder));
  }

  void onReleased() {
    releases--;
  }

  // Stopping

  /** Stops the worker, with one grace period for all handlers. */
  void onStop(long graceNanos) {
    drain();
    if (phase == Phase.DRAINING) {
      phaseEndsAt = Math.min(phaseEndsAt, now + graceNanos);
      checkGrace();
    }
  }

  /** Stops the worker for one of its own threads, which runs the jobs {@code own}, if any. */
  void onStopByHandler(long graceNanos, List<RawJob> own) {
    stoppers.addAll(own);
    if (graceNanos < MIN_CALLER_GRACE_NANOS) {
      bystandersEndAt = Math.min(bystandersEndAt, now + graceNanos);
    }
    onStop(Math.max(graceNanos, MIN_CALLER_GRACE_NANOS));
  }

  private void drain() {
    if (phase == Phase.STARTING || phase == Phase.RUNNING) {
      phase = Phase.DRAINING;
      cancelFetch();
      jobs.forEach(this::giveBackIfBarred);
    }
  }

  private void checkGrace() {
    if (phase == Phase.DRAINING && isDue(phaseEndsAt)) {
      phase = Phase.ABANDONING;
      phaseEndsAt = now + RELEASE_NANOS;
      endedInTime = false;
      decided.add(actions::interruptHooks);
      jobs.forEach(this::abandon);
    } else if (phase == Phase.DRAINING && isDue(bystandersEndAt)) {
      bystandersEndAt = NEVER;
      for (LeasedJob job : jobs) {
        // A job that retries a command keeps the remaining time, to store its work.
        if (job.state == State.RUNNING && job.retries == 0 && !stoppers.contains(job.raw)) {
          abandon(job);
        }
      }
    }
  }

  /** Ends the grace period of a job. */
  private void abandon(LeasedJob job) {
    if (job.hasRefusedWork) {
      timeOut(job, Limit.GRACE);
    } else if (job.state == State.RUNNING) {
      endedInTime = false;
      decided.add(() -> actions.interrupt(job));
      if (job.hasLease()) {
        giveBack(job);
      } else {
        moveTo(job, State.GONE, NEVER);
      }
    } else if (job.isUnstarted()) {
      discard(job); // it has no lease, or it would have gone back
    }
  }

  private void discard(LeasedJob job) {
    moveTo(job, State.GONE, NEVER);
    decided.add(() -> actions.logDiscarded(job));
  }

  private void endIfDone() {
    boolean isAnswered = held == 0 && fetch == null && releases == 0;
    if ((phase == Phase.DRAINING && isAnswered && threads == 0)
        || (phase == Phase.ABANDONING && (isAnswered || isDue(phaseEndsAt)))) {
      phase = Phase.ENDED;
      decided.add(actions::end);
    }
    if (phase == Phase.ENDED && isAnswered) {
      decided.add(actions::allAnswered);
    }
  }

  private boolean isPastGrace() {
    return phase == Phase.ABANDONING || phase == Phase.ENDED;
  }

  boolean hasEnded() {
    return phase == Phase.ENDED;
  }

  /** Whether no grace period has ended before the worker. */
  boolean endedInTime() {
    return endedInTime;
  }

  /** What the worker waits for at a time, for its health check; null if it is busy or stopping. */
  @Nullable Wait currentWait(long time, long fetchProgress) {
    if (phase != Phase.STARTING && phase != Phase.RUNNING) {
      return null;
    } else if (threadStarting || threadRetryAt != NEVER) {
      return new Wait(WorkerHealth.NO_THREAD, turns);
    } else if (freeSlots() > 0) {
      return new Wait(WorkerHealth.NO_FETCH, fetchProgress);
    }
    long running =
        jobs.stream().filter(job -> job.state == State.RUNNING && time < job.leaseEndsAt).count();
    return running > parked ? null : new Wait(WorkerHealth.NO_SLOT, turns);
  }
}
