package io.miniredis.client.internal.worker;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.Job;
import io.miniredis.client.QueueException;
import io.miniredis.client.Steps;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Threads;
import io.miniredis.client.internal.connection.Connections;
import io.miniredis.client.internal.connection.DelayedExecutor;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.queue.ClientState;
import io.miniredis.client.internal.queue.DefaultAsyncQueue;
import io.miniredis.client.internal.queue.PendingGets;
import io.miniredis.client.internal.queue.WorkerRegistry;
import io.miniredis.client.internal.worker.Fetcher.Fetch;
import io.miniredis.client.internal.worker.WorkerHealth.Wait;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the jobs of a worker: it decides how many to fetch, and which thread runs them.
 *
 * <ol>
 *   <li>{@link #fetchMore} asks the {@link Fetcher} for as many jobs as there is room for, and for
 *       those that {@link AutoPrefetch} adds.
 *   <li>{@link #onJobsFetched} adds them to {@link LeaseRenewer}, which renews their leases, and to
 *       the local queue {@link #fetched}.
 *   <li>Handler threads take them from there in {@link #runJobs}, and pass them to the {@link
 *       JobRunner}, which calls the handler and reports the outcome.
 * </ol>
 *
 * <p>A <em>slot</em> is one unit of the worker's concurrency. Threads start on demand and end when
 * no job waits, so an idle worker has none. One lock guards the mutable fields; commands are sent
 * and threads are started outside of it.
 *
 * <p>Every way to end a worker begins with {@link #stopFetching}. It then ends in {@link
 * #endIfNothingLeft}, or in {@link #abandonHandlers} at the earliest end of a grace period.
 */
final class DefaultWorker implements WorkerRegistry.Running {
  private static final long THREAD_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long a worker waits for the server to take jobs back. */
  private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The least time in which a handler that has stopped its own worker may finish its job. */
  private static final Duration MIN_CALLER_GRACE = Duration.ofSeconds(5);

  /**
   * How long the worker stops prefetching jobs after a job was suspended, or the server refused a
   * command for lack of memory.
   */
  private static final long PREFETCH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * The worker stops fetching when the number of commands being retried exceeds its job capacity by
   * this much. Each such command keeps a value in memory, and each step also blocks a thread.
   */
  private static final int MAX_EXTRA_RETRIES = 1000;

  private final WorkerOptions options;
  private final DelayedExecutor timer;
  private final ClientState client;
  private final List<String> names;
  private final ReentrantLock lock = new ReentrantLock();

  /** The jobs that wait for a handler thread. */
  private final ArrayDeque<LeasedJob> fetched = new ArrayDeque<>();

  /** The fetched jobs that a handler has paused, until they go back to the server. */
  private final List<LeasedJob> withheld = new ArrayList<>();

  private final PendingPauses pauses = new PendingPauses();
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();
  private final LeaseRenewer leases;
  private final RetryingSender sender;
  private final Fetcher fetcher;
  private final JobRunner runner;
  private final AutoPrefetch autoPrefetch;
  final WorkerHealth health;
  private final Function<LeasedJob, Steps> newSteps = this::createSteps;
  private volatile boolean declared; // the server has answered the queues' declarations
  private int threads;
  private int parked; // handlers that have given up their slots to wait for a full server

  /**
   * The handlers that gave up their slot while the server was full, and now wait to get one back.
   */
  private final ArrayDeque<CompletableFuture<Void>> reentering = new ArrayDeque<>();

  private boolean prefetchPaused;
  private long prefetchPausedAt;
  private boolean prefetchInFlight; // a fetch that only prefetches, and so does not block
  private boolean prefetchCheckScheduled;
  private boolean prefetchOverdue; // automatically prefetched jobs must go back

  /**
   * Completes when the jobs that the worker gives back are in their queues again. It fetches none
   * until then, since they would overtake those.
   */
  private CompletableFuture<?> released = CompletableFuture.completedFuture(null);

  private boolean threadStarting; // a thread has not asked for its first job yet
  private boolean handlersAreSlow; // prefetched jobs waited in vain, and no handler has ended since
  private boolean releaseScheduled;
  private boolean batchScheduled; // a timer ends the wait for a batch
  private boolean stopping;
  private volatile boolean abandoned; // the grace period has ended before the worker
  private volatile boolean interruptedBystanders;
  private volatile boolean stoppedByHandler; // one of its own
  private long turns; // how often a thread has asked for its next jobs
  private boolean threadStartFailed;
  private boolean threadRetryScheduled;

  DefaultWorker(
      DefaultAsyncQueue<?> queue, List<String> names, WorkerOptions options, JobRunner.Body body) {
    this.options = options;
    this.names = names;
    client = queue.client();
    Connections connections = client.connections();
    timer = connections.timer();
    autoPrefetch = new AutoPrefetch(options.concurrency());
    sender =
        new RetryingSender(
            connections.router(), options.warnings(), this::onRetriesChanged, this::pausePrefetch);
    leases = new LeaseRenewer(connections, options, sender, this::onTimeLimit);
    runner = new JobRunner(client, leases, sender, this::pausePrefetch, options, body);
    fetcher =
        new Fetcher(client, names, options, this::onJobsFetched, this::isIdle, this::stopFetching);
    health =
        new WorkerHealth(
            "worker " + options.name() + " of " + names,
            this::refreshServerFailure,
            this::currentWait);
  }

  void start() {
    client.workers().watch(this, terminated);
    for (String name : names) {
      Runnable stopWatching =
          client
              .workers()
              .deathWatches()
              .add(new DeathWatch(client.connections().router(), name, options.warnings()));
      terminated.thenRun(stopWatching);
    }
    client
        .declarations()
        .whenAnswered(names)
        .thenRun(
            () -> {
              declared = true;
              fetchMore();
            });
  }

  @Override
  public void beforePause(
      String queue,
      @Nullable String group,
      @Nullable Duration duration,
      CompletableFuture<?> answered) {
    if (!names.contains(queue)) {
      return;
    }
    long nanos = duration == null ? Request.FOREVER : Request.nanos(duration);
    changeAndDispatch(
        () -> {
          pauses.add(queue, group, nanos, answered);
          withholdPaused(leases.all());
        });
  }

  @Override
  public void afterPause(String queue) {
    if (names.contains(queue)) {
      releaseSurplus();
      fetcher.restart();
    }
  }

  @Override
  public void afterResume(String queue, @Nullable String group) {
    changeAndDispatch(() -> pauses.onResumed(queue, group));
  }

  /**
   * Keeps those of these jobs from starting whose queue or group is paused, unless they would be
   * lost. The {@link JobRunner} gives back those that a thread has already taken.
   */
  private void withholdPaused(List<LeasedJob> jobs) {
    if (pauses.isEmpty()) {
      return;
    }
    for (LeasedJob job : jobs) {
      job.withheld = job.withheld || (canRelease(job) && pauses.covers(job));
    }
    fetched.stream().filter(job -> job.withheld).forEach(withheld::add);
    fetched.removeIf(job -> job.withheld);
  }

  /** Removes and returns the withheld jobs, for the caller to release. */
  private List<LeasedJob> takeWithheld() {
    List<LeasedJob> jobs = List.copyOf(withheld);
    withheld.clear();
    jobs.forEach(leases::remove);
    return jobs;
  }

  /** Creates the steps of a job when its handler first calls {@link Job#steps}. */
  private Steps createSteps(LeasedJob leased) {
    if (options.batchSize() > 1) {
      throw new DoNotRetryException(
          "a handler of batches cannot use steps, since a job that waits would end it for all");
    }
    if (leased.raw.isAtMostOnce()) {
      throw new DoNotRetryException(
          "steps need a lease, but queue "
              + leased.queue
              + " has none: its jobs are done when they are delivered");
    }
    StepRunner stepRunner =
        new StepRunner(leased, sender, new HandlerSlots(), () -> leases.lose(leased));
    leased.stepRunner = stepRunner;
    return new DefaultSteps(client, leased, stepRunner);
  }

  /**
   * Lets a handler give up its slot while it waits for a server that is out of memory. Afterwards
   * it gets the next free slot, ahead of new jobs.
   */
  private final class HandlerSlots implements StepRunner.Slots {
    @Override
    public void leave() {
      changeAndDispatch(() -> parked++);
      fetchMore();
    }

    @Override
    public CompletableFuture<Void> reenter() {
      CompletableFuture<Void> slot = new CompletableFuture<>();
      changeAndDispatch(() -> reentering.add(slot));
      return slot;
    }
  }

  /** How many more handlers may run before the worker's concurrency is reached. */
  private int freeSlots() {
    return options.concurrency() - threads + parked;
  }

  private void resumeParkedHandlers() {
    while (!reentering.isEmpty() && freeSlots() > 0) {
      parked--;
      reentering.remove().complete(null);
    }
  }

  private boolean hasTooManyRetries() {
    return sender.retryCount() - MAX_EXTRA_RETRIES >= options.maxLeased();
  }

  private void onRetriesChanged() {
    leases.startHeartbeat();
    fetchMore();
  }

  /**
   * Stops prefetching for a while, so that the server chooses each next job. Prefetched jobs would
   * overtake flows that wake up, and would start even when memory is short.
   */
  private void pausePrefetch() {
    if (options.prefetch() > 0 || options.prefetchesAutomatically()) {
      changeAndDispatch(
          () -> {
            prefetchPaused = true;
            prefetchPausedAt = System.nanoTime();
          });
      releaseSurplus();
    }
  }

  private void endPrefetchPauseIfDue() {
    prefetchPaused = prefetchPaused && System.nanoTime() - prefetchPausedAt < PREFETCH_PAUSE_NANOS;
  }

  /**
   * How many more jobs the worker may hold, apart from those that it prefetches automatically;
   * negative if it has more.
   */
  private int freeCapacity() {
    int withSlot = leases.size() - parked + reentering.size();
    return options.maxLeased() - (prefetchPaused ? options.prefetch() : 0) - Math.max(0, withSlot);
  }

  /**
   * Gives the withheld jobs back to the server, and all prefetched ones if they are overdue or
   * prefetching is paused. It leaves that to the arrival of jobs that are on their way, so that all
   * return in their order.
   */
  private void releaseSurplus() {
    giveBack(this::takeSurplus);
  }

  private List<LeasedJob> takeSurplus() {
    if (prefetchInFlight) {
      return List.of();
    }
    ArrayDeque<LeasedJob> surplus = new ArrayDeque<>();
    List<LeasedJob> paused = takeWithheld();
    endPrefetchPauseIfDue();
    boolean all = prefetchPaused || prefetchOverdue;
    prefetchOverdue = false;
    while (all && freeCapacity() < 0 && !fetched.isEmpty() && canRelease(fetched.getLast())) {
      surplus.addFirst(fetched.removeLast());
      leases.remove(surplus.getFirst());
    }
    surplus.addAll(paused);
    return List.copyOf(surplus);
  }

  /**
   * Gives waiting jobs back to the server, and holds back fetches until the reply has arrived or is
   * overdue. Both timers end here, and so do pauses.
   *
   * @param take removes the jobs from the worker's lists; it runs under the lock
   */
  private void giveBack(Supplier<List<LeasedJob>> take) {
    List<LeasedJob> jobs;
    CompletableFuture<Void> answered = new CompletableFuture<>();
    lock.lock();
    try {
      jobs = take.get();
      if (jobs.isEmpty()) {
        return;
      }
      holdFetchesUntil(answered);
    } finally {
      lock.unlock();
    }
    CompletableFuture<?> replies = runner.release(jobs);
    answered.thenRun(timer.after(RELEASE_NANOS, () -> answered.complete(null)));
    replies.whenComplete((all, problem) -> answered.complete(null));
  }

  private void holdFetchesUntil(CompletableFuture<Void> answered) {
    released = CompletableFuture.allOf(released, answered);
    released.thenRun(this::fetchMore);
  }

  /** Schedules {@link #checkPrefetched} if automatically prefetched jobs wait for a slot. */
  private void schedulePrefetchCheck() {
    if (!prefetchCheckScheduled && hasPrefetched()) {
      prefetchCheckScheduled = true;
      timer.after(prefetchedNanosLeft(), this::checkPrefetched);
    }
  }

  private boolean hasPrefetched() {
    return options.prefetchesAutomatically() && !fetched.isEmpty() && freeCapacity() < 0;
  }

  private long prefetchedNanosLeft() {
    long maxWait = Math.min(autoPrefetch.maxWaitNanos(), options.maxWaitNanos() / 2);
    return maxWait - (System.nanoTime() - fetched.getFirst().fetchedAt);
  }

  /**
   * Gives all prefetched jobs back if the oldest has waited too long: the jobs have turned slow.
   */
  private void checkPrefetched() {
    lock.lock();
    try {
      prefetchCheckScheduled = false;
      if (hasPrefetched() && prefetchedNanosLeft() <= 0) {
        prefetchOverdue = true;
        autoPrefetch.startOver();
      } else {
        schedulePrefetchCheck();
      }
    } finally {
      lock.unlock();
    }
    releaseSurplus();
  }

  private void onTimeLimit(LeasedJob job) {
    runner.timeOut(job, "the TIMELIMIT of its job or queue");
  }

  private void fetchMore() {
    Fetch wanted;
    lock.lock();
    try {
      wanted = reserveFetch();
    } finally {
      lock.unlock();
    }
    fetcher.fetch(wanted);
  }

  /**
   * Claims the next fetch and returns it; null if none is needed, or a fetch is running. The caller
   * sends it after releasing the lock.
   */
  private @Nullable Fetch reserveFetch() {
    if (fetcher.isReserved() || stopping || !released.isDone() || hasTooManyRetries()) {
      return null;
    }
    endPrefetchPauseIfDue();
    int room = freeCapacity();
    boolean givesBack = prefetchPaused || prefetchOverdue || !withheld.isEmpty();
    int prefetch = givesBack ? 0 : autoPrefetch.wanted(Math.max(0, -room));
    if ((prefetch == 0 && !needsJobs(room)) || !fetcher.reserve()) {
      return null;
    }
    prefetchInFlight = room <= 0;
    autoPrefetch.onFetchSent();
    pauses.onFetchSent();
    return new Fetch(
        Math.max(0, Math.min(room, PendingGets.MAX_COUNT)), prefetch, System.nanoTime());
  }

  /**
   * Whether to fill the free capacity now. Unless a slot lacks work, the worker waits until half of
   * its capacity is free, so that each Q.GET fetches many jobs.
   */
  private boolean needsJobs(int room) {
    boolean hasIdleThreads = fetched.size() < options.batchSize() && freeSlots() > 0;
    return room > 0 && (hasIdleThreads || (!handlersAreSlow && room >= options.maxLeased() / 2));
  }

  private void onJobsFetched(Fetch fetch, List<RawJob> jobs) {
    // A fetch may have waited for a job. An acknowledgement waits only for the network and a
    // commit.
    long roundTrip = Math.min(System.nanoTime() - fetch.sentAt(), runner.replyNanos());
    List<LeasedJob> leased = leases.add(jobs);
    if (!leased.isEmpty()) {
      options.listener().fetched(leased);
    }
    List<LeasedJob> taken = new ArrayList<>(jobs.size());
    List<LeasedJob> suspects = new ArrayList<>(0);
    for (LeasedJob job : leased) {
      job.newSteps = newSteps;
      if (!isSuspect(job)) {
        taken.add(job);
      } else if (runner.admitSuspect(job)) {
        suspects.add(job);
      }
    }
    List<LeasedJob> tooLate = List.of();
    boolean needsThread;
    lock.lock();
    try {
      fetcher.free();
      prefetchInFlight = false;
      autoPrefetch.onRoundTrip(roundTrip);
      autoPrefetch.onFetchAnswered(fetch.prefetch(), Math.max(0, jobs.size() - fetch.count()));
      suspects.forEach(fetched::addFirst); // the others of their queues wait for them
      fetched.addAll(taken);
      if (stopping) {
        tooLate = takeUnstarted();
      }
      withholdPaused(leased);
      needsThread = claimThread();
      scheduleRelease();
      schedulePrefetchCheck();
    } finally {
      lock.unlock();
    }
    if (needsThread) {
      startThread();
    }
    if (!tooLate.isEmpty()) {
      runner.release(tooLate);
    }

    releaseSurplus();
    fetchMore();
  }

  private static boolean isSuspect(LeasedJob job) {
    return job.raw.isolation() >= Quarantine.SUSPECT && canRelease(job);
  }

  /**
   * Whether a job must stay out of batches because it has failed or lost a lease. It may be a
   * poison job, or be on its last attempt.
   */
  private static boolean runsAlone(LeasedJob job) {
    return job.raw.deliveries() > 1 || job.raw.isolation() >= Quarantine.SUSPECT;
  }

  /**
   * Whether the fetched jobs form a batch that can run now, for example because it is full or has
   * waited long enough. If the batch is still filling, schedules another check for the end of its
   * wait.
   */
  private boolean checkForBatch() {
    LeasedJob first = fetched.peek();
    if (first == null) {
      return false;
    }
    if (fetched.size() >= options.batchSize() || runsAlone(first) || stopping) {
      return true;
    }
    long left = options.batchWaitNanos() - (System.nanoTime() - first.fetchedAt);
    if (left > 0 && !batchScheduled) {
      batchScheduled = true;
      timer.after(left, () -> changeAndDispatch(() -> batchScheduled = false));
    }
    return left <= 0;
  }

  /**
   * Removes and returns the next batch of fetched jobs, up to the batch size. A job that must run
   * alone forms a batch of its own.
   */
  private List<LeasedJob> takeBatch() {
    LeasedJob first = fetched.remove();
    if (options.batchSize() == 1 || runsAlone(first)) {
      return List.of(first);
    }
    List<LeasedJob> batch = new ArrayList<>(List.of(first));
    ArrayDeque<LeasedJob> passedOver = new ArrayDeque<>();
    while (batch.size() < options.batchSize() && !fetched.isEmpty()) {
      LeasedJob job = fetched.remove();
      (runsAlone(job) ? passedOver : batch).add(job);
    }
    passedOver.descendingIterator().forEachRemaining(fetched::addFirst);
    return batch;
  }

  /** Changes the state under the lock, then starts a handler thread if one is needed now. */
  private void changeAndDispatch(Runnable change) {
    boolean needsThread;
    lock.lock();
    try {
      change.run();
      needsThread = claimThread();
    } finally {
      lock.unlock();
    }
    if (needsThread) {
      startThread();
    }
  }

  /** Sets the timer that gives back the oldest waiting job, unless it is set already. */
  private void scheduleRelease() {
    LeasedJob oldest =
        releaseScheduled
            ? null
            : fetched.stream().filter(DefaultWorker::canRelease).findFirst().orElse(null);
    if (oldest != null) {
      releaseScheduled = true;
      long waited = System.nanoTime() - oldest.fetchedAt;
      timer.after(options.maxWaitNanos() - waited, () -> giveBack(this::takeOverdue));
    }
  }

  /** Removes and returns the jobs that have waited too long for a handler, for other workers. */
  private List<LeasedJob> takeOverdue() {
    List<LeasedJob> late = new ArrayList<>();
    long now = System.nanoTime();
    for (Iterator<LeasedJob> jobs = fetched.iterator(); jobs.hasNext(); ) {
      LeasedJob job = jobs.next();
      if (canRelease(job) && now - job.fetchedAt >= options.maxWaitNanos()) {
        jobs.remove();
        late.add(job);
      }
    }
    handlersAreSlow |= !late.isEmpty();
    late.addAll(takeWithheld()); // the fetch or the pause that they wait for may hang
    releaseScheduled = false;
    scheduleRelease();
    return late;
  }

  /**
   * Whether a job can be given back to the server. One without a lease cannot, so even a stopping
   * worker runs it.
   */
  private static boolean canRelease(LeasedJob job) {
    return !job.raw.isAtMostOnce();
  }

  /** Whether the worker holds no job, and none is on its way back to the queue. */
  private boolean isIdle() {
    return leases.size() == 0 && runner.isIdle();
  }

  /**
   * Returns whether the caller must start a handler thread, and reserves a slot for it. Handlers
   * waiting to resume get free slots first. Only one thread is starting at a time, and it starts
   * the next if jobs remain, so quick handlers need few threads.
   */
  private boolean claimThread() {
    resumeParkedHandlers();
    boolean retries = threadStartFailed && !threadRetryScheduled && !terminated.isDone();
    if (threadStarting || freeSlots() <= 0 || !(checkForBatch() || retries)) {
      return false;
    }
    threads++;
    threadStarting = true;
    return true;
  }

  /**
   * Starts the thread that {@link #claimThread} has reserved. Called without the lock, which the
   * new thread needs at once.
   */
  private void startThread() {
    options
        .threads()
        .start(this::runJobs)
        .exceptionally(
            problem -> {
              onThreadNotStarted(Futures.cause(problem));
              return null;
            });
  }

  /** The jobs now wait for a running thread, or are released. */
  private void onThreadNotStarted(Throwable problem) {
    options.warnings().warn("cannot start a handler thread", problem);
    lock.lock();
    try {
      threads--;
      threadStarting = false;
      threadStartFailed = true;
      if (!threadRetryScheduled) {
        threadRetryScheduled = true;
        timer.after(
            THREAD_RETRY_NANOS, () -> changeAndDispatch(() -> threadRetryScheduled = false));
      }
      resumeParkedHandlers();
    } finally {
      lock.unlock();
    }
    endIfNothingLeft();
  }

  private void runJobs() {
    WorkerRegistry.markHandlerThread(this);
    List<LeasedJob> batch = takeNextBatch(null, 0);
    while (batch != null) {
      long start = options.prefetchesAutomatically() ? System.nanoTime() : 0;
      runner.run(batch);
      batch = takeNextBatch(batch, start);
    }
    endIfNothingLeft();
  }

  /**
   * Returns the next jobs for this thread, or null if it should end. Also fetches more if there is
   * room.
   *
   * @param ended the jobs that this thread has just run, or null if it is new
   * @param start when it has started them, by {@link System#nanoTime}
   */
  private @Nullable List<LeasedJob> takeNextBatch(@Nullable List<LeasedJob> ended, long start) {
    long elapsed = options.prefetchesAutomatically() ? System.nanoTime() - start : 0;
    List<LeasedJob> batch;
    Fetch wanted;
    boolean needsThread;
    lock.lock();
    try {
      if (ended == null) {
        threadStarting = false;
        threadStartFailed = false;
      } else if (options.prefetchesAutomatically()) {
        byte[] result = ended.get(0).result;
        autoPrefetch.onJobEnded(elapsed, result == null ? 0 : result.length);
      }
      turns++;
      handlersAreSlow = false;
      batch = reentering.isEmpty() && checkForBatch() ? takeBatch() : null;
      if (batch == null) {
        threads--;
      }
      needsThread = claimThread();
      wanted = reserveFetch();
    } finally {
      lock.unlock();
    }
    if (needsThread) {
      startThread();
    }
    fetcher.fetch(wanted);
    return batch;
  }

  private void endIfNothingLeft() {
    lock.lock();
    try {
      if (!stopping || !released.isDone() || threads > 0 || !fetched.isEmpty()) {
        return;
      }
    } finally {
      lock.unlock();
    }
    runner.whenIdle().thenRun(this::terminate);
  }

  private void terminate() {
    Threads.runCallback(() -> terminated.complete(null));
  }

  @Override
  public Optional<QueueException> fetchFailure() {
    return terminated.isDone() ? Optional.empty() : Optional.ofNullable(health.failure());
  }

  @Override
  public void checkHealth() {
    health.check();
  }

  private @Nullable QueueException refreshServerFailure() {
    QueueException failure = fetcher.refreshFailure();
    if (failure == null && hasTooManyRetries()) {
      failure = new QueueException("the server refuses too many steps or results of " + names);
    }
    return failure == null && !declared
        ? new QueueException("no server has answered the declaration of " + names)
        : failure;
  }

  /**
   * Returns what the worker is waiting for, such as a fetch or a thread, so that {@code
   * WorkerHealth} can detect a stall. Returns null if the worker is busy with jobs or is stopping.
   */
  private @Nullable Wait currentWait() {
    OptionalLong acknowledgement = runner.unansweredAcknowledgement();
    if (acknowledgement.isPresent()) {
      return new Wait(WorkerHealth.NO_ACKNOWLEDGEMENT, acknowledgement.getAsLong());
    }
    if (!lock.tryLock()) {
      return new Wait(WorkerHealth.NO_FETCH, fetcher.progress());
    }
    try {
      if (stopping) {
        return null;
      } else if (threadStartFailed || threadStarting) {
        return new Wait(WorkerHealth.NO_THREAD, turns);
      } else if (freeSlots() <= 0) {
        return leases.countRunning() > parked ? null : new Wait(WorkerHealth.NO_SLOT, turns);
      }
      return new Wait(WorkerHealth.NO_FETCH, fetcher.progress());
    } finally {
      lock.unlock();
    }
  }

  @Override
  public CompletableFuture<Void> terminated() {
    return whenTerminated(() -> null);
  }

  /**
   * Returns a future for the application, whose dependents run as callbacks. That must hold in any
   * thread, since one that merely waits for {@link #terminated} may help to run its dependents.
   */
  private <T extends @Nullable Object> CompletableFuture<T> whenTerminated(Supplier<T> result) {
    CompletableFuture<T> own = new CompletableFuture<>();
    terminated.thenRun(() -> Threads.runCallback(() -> own.complete(result.get())));
    return own;
  }

  @Override
  public void join() throws InterruptedException {
    try {
      terminated.get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @Override
  public boolean stop(Duration grace) throws InterruptedException {
    CompletableFuture<Boolean> inTime = stopAsync(grace);
    if (Threads.isInCallback()) {
      return inTime.getNow(false);
    }
    try {
      terminated.get(Request.nanos(grace), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // This thread does the work of the client's timer, which a callback may have blocked.
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    } finally {
      abandonHandlers();
      Futures.awaitUninterruptibly(terminated, RELEASE_NANOS);
      terminate();
    }
    return endedInTime();
  }

  private boolean endedInTime() {
    return !abandoned && !interruptedBystanders;
  }

  @Override
  public CompletableFuture<Boolean> stopAsync() {
    return stopAsync(options.grace());
  }

  private CompletableFuture<Boolean> stopAsync(Duration grace) {
    if (!noteCallingHandler() || grace.compareTo(MIN_CALLER_GRACE) >= 0) {
      return stopWithin(grace);
    }
    CompletableFuture<Boolean> inTime = stopWithin(MIN_CALLER_GRACE);
    terminated.thenRun(timer.after(Request.nanos(grace), this::interruptBystanders));
    return inTime;
  }

  @Override
  public CompletableFuture<Boolean> stopWithin(Duration grace) {
    stopFetching();
    terminated.thenRun(timer.after(Request.nanos(grace), this::abandonHandlers));
    return whenTerminated(this::endedInTime);
  }

  /** Marks the jobs of the calling thread, and returns whether it works for this worker. */
  private boolean noteCallingHandler() {
    List<LeasedJob> own = leases.all().stream().filter(LeasedJob::runsInCurrentThread).toList();
    own.forEach(job -> job.hasStoppedWorker = true);
    if (own.isEmpty() && !equals(WorkerRegistry.ofCurrentThread())) { // a hook has no job
      return false;
    }
    stoppedByHandler = true;
    return true;
  }

  /**
   * Ends the grace period of the handlers that have not stopped the worker themselves. Jobs that
   * retry a command are left to {@link #abandonHandlers}, since a release would discard their work.
   */
  private void interruptBystanders() {
    List<LeasedJob> late = new ArrayList<>(leases.all());
    late.removeIf(job -> job.call == null || job.hasStoppedWorker || job.hasEnded());
    late.removeAll(sender.waitingJobs());
    if (!late.isEmpty()) {
      interruptedBystanders = true;
      releaseAndInterrupt(late);
    }
  }

  private void releaseAndInterrupt(List<LeasedJob> jobs) {
    List<LeasedJob> late = new ArrayList<>(jobs);
    late.sort(Comparator.comparingLong(job -> job.raw.delivery()));
    runner.release(late);
    late.forEach(LeasedJob::abort);
  }

  @Override
  public void close() {
    close(options.grace());
  }

  @Override
  public void finishClose() {
    boolean isTooShort = stoppedByHandler && options.grace().compareTo(MIN_CALLER_GRACE) < 0;
    close(isTooShort ? MIN_CALLER_GRACE : options.grace());
  }

  private void close(Duration grace) {
    try {
      stop(grace);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts no further job that has a lease, and gives those back. A second call does nothing. */
  private void stopFetching() {
    List<LeasedJob> unstarted;
    CompletableFuture<Void> answered = new CompletableFuture<>();
    CompletableFuture<?> allReleased;
    boolean needsThread;
    lock.lock();
    try {
      if (stopping) {
        return;
      }
      stopping = true;
      holdFetchesUntil(answered);
      allReleased = released;
      unstarted = takeUnstarted();
      needsThread = claimThread();
    } finally {
      lock.unlock();
    }
    if (needsThread) {
      startThread();
    }
    if (!unstarted.isEmpty()) { // their leases are not renewed for long, and the fetch may hang
      long waited = System.nanoTime() - unstarted.get(0).fetchedAt;
      answered.thenRun(
          timer.after(options.maxWaitNanos() - waited, () -> runner.release(unstarted)));
    }
    fetcher
        .stop() // the jobs of the last fetch go back first, so that they end up behind these
        .thenCompose(idle -> runner.release(unstarted))
        .whenComplete((all, problem) -> answered.complete(null));
    allReleased.thenRun(this::endIfNothingLeft);
  }

  /**
   * Removes and returns the waiting jobs that have a lease, for the caller to release. The {@link
   * JobRunner} gives back those that a thread has taken but not started.
   */
  private List<LeasedJob> takeUnstarted() {
    leases.all().forEach(job -> job.withheld = canRelease(job));
    List<LeasedJob> unstarted = new ArrayList<>(takeWithheld());
    fetched.stream().filter(DefaultWorker::canRelease).forEach(unstarted::add);
    fetched.removeIf(DefaultWorker::canRelease);
    return unstarted;
  }

  @Override
  public void abandonHandlers() {
    List<LeasedJob> lost;
    CompletableFuture<?> allReleased;
    CompletableFuture<Void> answered = new CompletableFuture<>();
    lock.lock();
    try {
      if (abandoned || terminated.isDone()) {
        return;
      }
      abandoned = true;
      client.workers().addUnanswered(answered);
      lost = List.copyOf(fetched);
      fetched.clear();
      allReleased = released;
    } finally {
      lock.unlock();
    }
    for (LeasedJob job : lost) {
      options
          .warnings()
          .warn(
              job + " is lost: it has no lease, and its worker has stopped before it could start",
              null);
    }
    runner.interruptHooks();
    runner.giveUpRetries();
    releaseAndInterrupt(leases.all());
    allReleased.thenCompose(all -> runner.whenIdle()).thenRun(() -> answered.complete(null));
    answered.thenRun(this::terminate);
    terminated.thenRun(timer.after(RELEASE_NANOS, this::terminate));
  }

  @Override
  public String toString() {
    return "worker " + options.name();
  }
}
