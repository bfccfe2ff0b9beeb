package io.miniredis.client.internal;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs a handler for the jobs of one or more queues, several at a time.
 *
 * <pre>{@code
 * Worker worker = Worker.builder(emails, job -> send(job.payload())).concurrency(20).start();
 * ...
 * worker.close(); // finishes the running jobs
 * }</pre>
 *
 * <p>The lease, the time limit and the retries are those of each job's queue, unless the builder
 * sets others.
 *
 * <p>The leases of running jobs are extended until the handler has returned. Its thread is
 * interrupted if the job is cancelled, if its lease is lost, or if it exceeds a time limit. {@link
 * RetryPolicy} decides about failed jobs. A worker survives lost connections and restarts of the
 * server. If the server refuses a step or a result for now, the worker keeps the lease and repeats
 * the command, not the work. It ends by itself when its queue is shut down and empty, and by {@link
 * #stop}.
 */
public final class Worker implements AutoCloseable {
  /**
   * How long a fetched job may wait for a handler, after the wait for its batch, before it returns
   * to the queue.
   */
  private static final long MAX_PREFETCH_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long a worker that abandons its handlers waits for the server to take their jobs back. */
  private static final long RELEASE_SECONDS = 1;

  /** How long nothing is prefetched after a suspension, or a refusal for lack of memory. */
  private static final long PREFETCH_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * How many commands may be repeated, beyond one for each job that the worker may hold, before it
   * stops fetching. Each keeps a value in memory, and that of a step also a thread.
   */
  private static final int MAX_EXTRA_REPEATS = 1000;

  private static final ThreadLocal<Worker> OF_THREAD = new ThreadLocal<>();

  private final WorkerOptions options;
  private final DelayedExecutor timer;
  private final PendingCalls client;
  private final List<String> names;
  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<LeasedJob> fetched = new ArrayDeque<>();
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();
  private final LeasedJobs held;
  private final RetryingSender stores;
  private final Fetcher fetcher;
  private final JobRunner runner;
  private volatile boolean declared;
  private int threads;
  private int parked; // threads whose handlers have left their places
  private final ArrayDeque<CompletableFuture<Void>> reentering = new ArrayDeque<>(); // of those
  private boolean prefetchPaused;
  private long prefetchPausedAt;
  private boolean starting; // a thread has not asked for its first job yet
  private boolean stalled; // jobs were released, and no handler has ended since
  private boolean releaseScheduled;
  private boolean batchScheduled; // a timer ends the wait for a batch
  private boolean stopping;
  private boolean drained;

  Worker(AsyncQueue<?> queue, List<String> names, WorkerOptions options, JobRunner.Body body) {
    this.options = options;
    this.names = names;
    client = queue.pendingCalls();
    ClientContext context = client.context();
    timer = context.timer();
    stores =
        new RetryingSender(
            context.link(), options.warnings(), this::storesChanged, this::pausePrefetch);
    held = new LeasedJobs(context, options, stores, this::overtime);
    runner =
        new JobRunner(
            context, held, stores, this::pausePrefetch, options, client.interceptors(), body);
    fetcher =
        new Fetcher(
            queue.pendingCalls(), names, options, this::arrived, this::isIdle, this::drained);
  }

  /** Returns a builder for a worker of one queue. */
  public static <T> WorkerBuilder builder(Queue<T> queue, Handler<T> handler) {
    return builder(List.of(queue), handler);
  }

  /**
   * Returns a builder for a worker of several queues. It takes each job from the first queue that
   * has one.
   *
   * @throws IllegalArgumentException if {@code queues} is empty, or they differ in their client or
   *     in {@link Queue#withLease}
   */
  public static <T> WorkerBuilder builder(List<Queue<T>> queues, Handler<T> handler) {
    Map<String, Codec<T>> codecs = new HashMap<>();
    queues.forEach(queue -> codecs.putIfAbsent(queue.name(), queue.async().codec()));
    Codec<T> first = WorkerBuilder.first(queues).codec();
    return new WorkerBuilder(
        queues,
        jobs -> {
          RawJob raw = jobs.get(0).raw;
          handler.handle(raw.decode(codecs.getOrDefault(raw.queue(), first)));
        });
  }

  /**
   * Returns a builder for a worker whose handler returns results, for {@link Queue#result}.
   *
   * @param results the codec of the results; one that it cannot encode makes the job dead
   */
  public static <T, R> WorkerBuilder builder(
      Queue<T> queue, ResultHandler<T, R> handler, Codec<R> results) {
    Codec<T> codec = queue.async().codec();
    return new WorkerBuilder(
        List.of(queue),
        jobs -> {
          LeasedJob job = jobs.get(0);
          job.result = encodeResult(results, handler.handle(job.raw.decode(codec)));
        });
  }

  /** The work is done, so a failure must not make it run again. */
  static <R> byte[] encodeResult(Codec<R> codec, R result) {
    try {
      return codec.encode(result);
    } catch (Exception e) {
      throw new DoNotRetryException("cannot encode the result: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a builder for a worker whose handler gets several jobs in one call. A batch starts when
   * it is full, or when its first job has waited for {@code maxWait}. {@link
   * WorkerBuilder#concurrency} is the number of batches that run at a time.
   *
   * <p>Only first deliveries share a batch. A job that has failed or lost its lease runs alone,
   * since it may be poison. A job whose payload cannot be decoded fails without reaching the
   * handler. The handler is interrupted only when all of its jobs are cancelled, lost or out of
   * time.
   *
   * @param maxSize the maximum number of jobs in a call, from 1 to 10,000
   * @param maxWait from zero to 30 minutes; it counts toward the time limit of the queue
   * @throws IllegalStateException if the client has a {@link JobInterceptor} that is no {@link
   *     BatchInterceptor}
   */
  public static <T> WorkerBuilder batchBuilder(
      Queue<T> queue, int maxSize, Duration maxWait, BatchHandler<T> handler) {
    Codec<T> codec = queue.async().codec();
    return new WorkerBuilder(List.of(queue), jobs -> handleBatch(jobs, codec, handler))
        .batches(maxSize, maxWait);
  }

  private static <T> void handleBatch(List<LeasedJob> jobs, Codec<T> codec, BatchHandler<T> handler)
      throws Exception {
    List<LeasedJob> valid = new ArrayList<>(jobs.size());
    List<Job<T>> decoded = new ArrayList<>(jobs.size());
    for (LeasedJob job : jobs) {
      try {
        decoded.add(job.raw.decode(codec));
        valid.add(job);
      } catch (QueueCodecException e) {
        job.failure = e;
      }
    }
    if (!valid.isEmpty()) {
      Batch<T> batch = new Batch<>(decoded);
      try {
        handler.handle(batch);
      } finally {
        batch.close(valid);
      }
    }
  }

  void start() {
    client.workers().keepJvmAlive(terminated);
    for (String name : names) {
      Runnable stopWatching =
          client
              .workers()
              .deathWatches()
              .add(new DeathWatch(client.context().link(), name, options.warnings()));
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

  /** Whether the calling thread runs the handlers of a worker. */
  static boolean isHandlerThread() {
    return OF_THREAD.get() != null;
  }

  /** See {@link Queue#steps}. */
  static Steps steps(Job<?> job, StepSupport support) {
    Worker worker = OF_THREAD.get();
    LeasedJob leased = worker == null ? null : worker.held.find(job);
    if (worker == null || leased == null) {
      throw new IllegalStateException(
          "steps are for the thread in which a Worker runs the handler of job " + job.id());
    }
    if (worker.options.batchSize() > 1) {
      throw new DoNotRetryException(
          "a handler of batches cannot use steps, since a job that waits would end it for all");
    }
    if (leased.raw.isAtMostOnce()) {
      throw new DoNotRetryException(
          "steps need a lease, but queue "
              + job.queue()
              + " has none: its jobs are done when they are delivered");
    }
    if (leased.steps == null) {
      StepRunner stepRunner =
          new StepRunner(
              leased, worker.stores, worker.new HandlerPlaces(), () -> worker.held.lose(leased));
      leased.stepRunner = stepRunner;
      leased.steps = new Steps(worker.client, leased, stepRunner, support);
    }
    return leased.steps;
  }

  /**
   * A handler that has left its place gets the next free one, before any job that has not begun.
   */
  private final class HandlerPlaces implements StepRunner.Places {
    @Override
    public void leave() {
      changeAndDispatch(() -> parked++);
      fetchMore();
    }

    @Override
    public CompletableFuture<Void> reenter() {
      CompletableFuture<Void> place = new CompletableFuture<>();
      changeAndDispatch(() -> reentering.add(place));
      return place;
    }
  }

  /** The number of handlers that may start or continue. */
  private int freePlaces() {
    return options.concurrency() - threads + parked;
  }

  private void readmit() {
    while (!reentering.isEmpty() && freePlaces() > 0) {
      parked--;
      reentering.remove().complete(null);
    }
  }

  private boolean repeatsTooMuch() {
    return stores.repeatedCount() - MAX_EXTRA_REPEATS >= options.maxLeased();
  }

  private void storesChanged() {
    held.startHeartbeat();
    fetchMore();
  }

  /**
   * Leaves it to the server which job begins next. Prefetched jobs would begin ahead of those that
   * wake, and although memory is short.
   */
  private void pausePrefetch() {
    if (options.prefetch() > 0) {
      changeAndDispatch(
          () -> {
            prefetchPaused = true;
            prefetchPausedAt = System.nanoTime();
          });
      releaseSurplus();
    }
  }

  /** How many more jobs the worker may hold; negative if it has too many. */
  private int room() {
    prefetchPaused = prefetchPaused && System.nanoTime() - prefetchPausedAt < PREFETCH_PAUSE_NANOS;
    int withPlace = held.size() - parked + reentering.size();
    return options.maxLeased() - (prefetchPaused ? options.prefetch() : 0) - Math.max(0, withPlace);
  }

  /** Returns the prefetched jobs while prefetching is paused. */
  private void releaseSurplus() {
    ArrayDeque<LeasedJob> surplus = new ArrayDeque<>();
    lock.lock();
    try {
      while (prefetchPaused && room() < 0 && !fetched.isEmpty() && canReturn(fetched.getLast())) {
        surplus.addFirst(fetched.removeLast());
        held.remove(surplus.getFirst());
      }
    } finally {
      lock.unlock();
    }
    runner.release(List.copyOf(surplus));
  }

  private void overtime(LeasedJob job) {
    runner.timeOut(job, "the TIMELIMIT of its job or queue");
  }

  private void fetchMore() {
    int wanted;
    lock.lock();
    try {
      wanted = reserveFetch();
    } finally {
      lock.unlock();
    }
    fetcher.fetch(wanted);
  }

  /** Returns the number of jobs that the caller must fetch after it has released the lock. */
  private int reserveFetch() {
    int wanted = wanted();
    return wanted > 0 && fetcher.reserve() ? wanted : 0;
  }

  /** The number of jobs to fetch: 0 unless threads are idle, or half of the maximum is free. */
  private int wanted() {
    if (repeatsTooMuch()) {
      return 0;
    }
    int room = room();
    boolean hasIdleThreads = fetched.size() < options.batchSize() && freePlaces() > 0;
    boolean prefetches = !stalled && room >= options.maxLeased() / 2;
    return !stopping && !drained && (hasIdleThreads || prefetches) ? room : 0;
  }

  private void arrived(List<RawJob> jobs) {
    options.listener().fetched(jobs.size());
    List<LeasedJob> taken = new ArrayList<>(jobs.size());
    List<LeasedJob> suspects = new ArrayList<>(0);
    for (LeasedJob job : held.add(jobs)) {
      if (!isSuspect(job)) {
        taken.add(job);
      } else if (runner.admitSuspect(job)) {
        suspects.add(job);
      }
    }
    boolean tooLate;
    boolean needsThread = false;
    lock.lock();
    try {
      fetcher.free();
      tooLate = stopping && taken.stream().allMatch(Worker::canReturn);
      if (!tooLate) {
        suspects.forEach(fetched::addFirst); // the others of their queues wait for them
        fetched.addAll(taken);
        needsThread = claimThread();
        scheduleRelease();
      }
    } finally {
      lock.unlock();
    }
    if (needsThread) {
      startThread();
    } else if (tooLate) {
      taken.addAll(0, suspects);
      runner.release(taken);
    }
    releaseSurplus();
    fetchMore();
  }

  private static boolean isSuspect(LeasedJob job) {
    return job.raw.isolation() >= Quarantine.SUSPECT && canReturn(job);
  }

  /**
   * Whether a job has failed or lost a lease. It may be poison, or on its last attempt, which
   * another job's crash must not take from it.
   */
  private static boolean runsAlone(LeasedJob job) {
    return job.raw.deliveries() > 1 || job.raw.isolation() >= Quarantine.SUSPECT;
  }

  /** Whether a handler may start. If a batch is still filling, a timer will ask again. */
  private boolean hasBatch() {
    LeasedJob first = fetched.peek();
    if (first == null) {
      return false;
    }
    if (fetched.size() >= options.batchSize() || runsAlone(first) || stopping || drained) {
      return true;
    }
    long left = options.batchWaitNanos() - (System.nanoTime() - first.fetchedAt);
    if (left > 0 && !batchScheduled) {
      batchScheduled = true;
      timer.after(left, () -> changeAndDispatch(() -> batchScheduled = false));
    }
    return left <= 0;
  }

  /** Removes the first job, and those that may run with it. */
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

  /** Makes a change under the lock, and starts a thread if that has ended the wait of a batch. */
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

  private long maxWaitNanos() {
    return options.batchWaitNanos() + MAX_PREFETCH_WAIT_NANOS;
  }

  /** Keeps one timer for the oldest job that waits for a handler. */
  private void scheduleRelease() {
    LeasedJob oldest =
        releaseScheduled
            ? null
            : fetched.stream().filter(Worker::canReturn).findFirst().orElse(null);
    if (oldest != null) {
      releaseScheduled = true;
      long waited = System.nanoTime() - oldest.fetchedAt;
      timer.after(maxWaitNanos() - waited, this::releaseUnstarted);
    }
  }

  /** Returns the jobs that have waited too long for a handler, so that others can run them. */
  private void releaseUnstarted() {
    List<LeasedJob> late = new ArrayList<>();
    lock.lock();
    try {
      long now = System.nanoTime();
      for (Iterator<LeasedJob> jobs = fetched.iterator(); jobs.hasNext(); ) {
        LeasedJob job = jobs.next();
        if (canReturn(job) && now - job.fetchedAt >= maxWaitNanos()) {
          jobs.remove();
          late.add(job);
        }
      }
      stalled |= !late.isEmpty();
      releaseScheduled = false;
      scheduleRelease();
    } finally {
      lock.unlock();
    }
    runner.release(late);
  }

  /** A job without a lease would be lost, so the worker runs it also while it stops. */
  private static boolean canReturn(LeasedJob job) {
    return !job.raw.isAtMostOnce();
  }

  /** Whether the worker holds no job, and none is on its way back to the queue. */
  private boolean isIdle() {
    return held.size() == 0 && runner.isIdle();
  }

  private void drained() {
    changeAndDispatch(() -> drained = true);
    endIfNothingLeft();
  }

  /**
   * Gives free places to the handlers that wait to continue, then counts a new thread if a batch
   * waits for one. That starts the next, so quick handlers need few.
   */
  private boolean claimThread() {
    readmit();
    if (starting || freePlaces() <= 0 || !hasBatch()) {
      return false;
    }
    threads++;
    starting = true;
    return true;
  }

  /** Called without the lock, for which the thread would have to wait as soon as it runs. */
  private void startThread() {
    try {
      options.threads().execute(this::runJobs);
    } catch (RuntimeException | OutOfMemoryError e) {
      // the jobs wait for a running thread, or are released
      options.warnings().warn("cannot start a handler thread", e);
      lock.lock();
      try {
        threads--;
        starting = false;
        readmit();
      } finally {
        lock.unlock();
      }
      endIfNothingLeft();
    }
  }

  private void runJobs() {
    OF_THREAD.set(this);
    for (List<LeasedJob> batch = next(true); batch != null; batch = next(false)) {
      runner.run(batch);
    }
    endIfNothingLeft();
  }

  /** Returns the next batch, or null if this thread should end. Fetches more in time. */
  private @Nullable List<LeasedJob> next(boolean first) {
    List<LeasedJob> batch;
    int wanted;
    boolean needsThread;
    lock.lock();
    try {
      if (first) {
        starting = false;
      }
      stalled = false;
      batch = reentering.isEmpty() && hasBatch() ? takeBatch() : null;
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
      if (!(stopping || drained) || threads > 0 || !fetched.isEmpty()) {
        return;
      }
    } finally {
      lock.unlock();
    }
    CompletableFuture.allOf(fetcher.whenIdle(), runner.whenIdle())
        .whenComplete((nothing, problem) -> terminated.complete(null));
  }

  /**
   * Returns why the worker cannot fetch jobs at present, for a health check: it has no connection,
   * the server is silent or has no leader, or it refuses the command, or the finished work of about
   * a thousand jobs. The worker keeps trying. This method sends nothing; a silent server shows
   * within about five seconds.
   *
   * @return empty if the worker can fetch, or has {@linkplain #terminated ended}
   */
  public Optional<QueueException> fetchFailure() {
    if (terminated.isDone()) {
      return Optional.empty();
    }
    QueueException failure = fetcher.failure();
    if (failure == null && repeatsTooMuch()) {
      failure = new QueueException("the server refuses too many steps or results of " + names);
    }
    return failure == null && !declared
        ? Optional.of(new QueueException("no server has answered the declaration of " + names))
        : Optional.ofNullable(failure);
  }

  /**
   * Completes when the worker has ended: after {@link #stop}, or because its queue is shut down and
   * empty.
   */
  public CompletableFuture<Void> terminated() {
    return terminated.copy();
  }

  /**
   * Waits until the worker has ended.
   *
   * @throws InterruptedException if interrupted before that; the worker continues
   */
  public void join() throws InterruptedException {
    try {
      terminated.get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /**
   * Stops the worker. Fetched jobs that have not started are released, running handlers may finish.
   * Handlers that exceed {@code grace} are interrupted and their jobs released; the attempt does
   * not count. If such a handler still finishes, its job runs twice. A job whose step or result a
   * full server still refuses is dead instead.
   *
   * @param grace time limit for running handlers
   * @return whether all handlers finished in time
   * @throws InterruptedException if interrupted during the wait; the handlers are then interrupted,
   *     too
   */
  public boolean stop(Duration grace) throws InterruptedException {
    stopFetching();
    try {
      terminated.get(grace.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    } finally {
      if (!terminated.isDone()) {
        abandonHandlers().join();
      }
    }
  }

  /**
   * Like {@link #stop} with the builder's grace period, without blocking: for many workers that are
   * to stop at the same time.
   */
  public CompletableFuture<Boolean> stopAsync() {
    stopFetching();
    return terminated
        .thenApply(ended -> true)
        .completeOnTimeout(false, options.grace().toNanos(), TimeUnit.NANOSECONDS)
        .thenCompose(
            inTime ->
                inTime
                    ? CompletableFuture.completedFuture(true)
                    : abandonHandlers().thenApply(ended -> false));
  }

  /**
   * Like {@link #stop}, with the builder's grace period; with none if the thread is interrupted.
   */
  @Override
  public void close() {
    try {
      stop(options.grace());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void stopFetching() {
    List<LeasedJob> unstarted = new ArrayList<>();
    changeAndDispatch(
        () -> {
          stopping = true;
          fetched.stream().filter(Worker::canReturn).forEach(unstarted::add);
          fetched.removeIf(Worker::canReturn);
        });
    fetcher.stop();
    runner.release(unstarted);
    endIfNothingLeft();
  }

  private CompletableFuture<Void> abandonHandlers() {
    lock.lock();
    try {
      fetched.clear();
    } finally {
      lock.unlock();
    }
    runner.giveUpStores();
    List<LeasedJob> late = held.all();
    runner.release(late);
    late.forEach(LeasedJob::abort);
    return CompletableFuture.allOf(fetcher.whenIdle(), runner.whenIdle())
        .completeOnTimeout(null, RELEASE_SECONDS, TimeUnit.SECONDS)
        .thenRun(() -> terminated.complete(null));
  }

  @Override
  public String toString() {
    return "worker " + options.name();
  }
}
