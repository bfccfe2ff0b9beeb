package io.miniredis.client;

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
 * server. It ends by itself when its queue is shut down and empty, and by {@link #stop}.
 */
public final class Worker implements AutoCloseable {
  /** How long a fetched job may wait for a handler before it returns to the queue. */
  private static final long MAX_PREFETCH_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long a worker that abandons its handlers waits for the server to take their jobs back. */
  private static final long RELEASE_SECONDS = 1;

  private static final ThreadLocal<Boolean> IS_HANDLER = new ThreadLocal<>();

  private final WorkerOptions options;
  private final DelayedExecutor timer;
  private final PendingCalls client;
  private final List<String> names;
  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<LeasedJob> fetched = new ArrayDeque<>();
  private final CompletableFuture<Void> terminated = new CompletableFuture<>();
  private final LeasedJobs held;
  private final Fetcher fetcher;
  private final JobRunner runner;
  private volatile boolean declared;
  private int threads;
  private boolean starting; // a thread has not asked for its first job yet
  private boolean stalled; // jobs were released, and no handler has ended since
  private boolean releaseScheduled;
  private boolean stopping;
  private boolean drained;

  Worker(AsyncQueue<?> queue, List<String> names, WorkerOptions options, JobRunner.Body body) {
    this.options = options;
    this.names = names;
    client = queue.pendingCalls();
    ClientContext context = client.context();
    timer = context.timer();
    held = new LeasedJobs(context, options, this::overtime);
    runner = new JobRunner(context, held, options, client.interceptors(), body);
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
        raw -> {
          handler.handle(raw.decode(codecs.getOrDefault(raw.queue(), first)));
          return null;
        });
  }

  /**
   * Returns a builder for a worker whose handler returns results, for {@link Queue#result}.
   *
   * @param results the codec of the results
   */
  public static <T, R> WorkerBuilder builder(
      Queue<T> queue, ResultHandler<T, R> handler, Codec<R> results) {
    Codec<T> codec = queue.async().codec();
    return new WorkerBuilder(
        List.of(queue), raw -> results.encode(handler.handle(raw.decode(codec))));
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
    return IS_HANDLER.get() != null;
  }

  private void overtime(LeasedJob job) {
    runner.timeOut(job, "the time limit of its queue");
  }

  private void fetchMore() {
    int wanted;
    lock.lock();
    try {
      wanted = wanted();
    } finally {
      lock.unlock();
    }
    fetcher.fetch(wanted);
  }

  /** The number of jobs to fetch: 0 unless threads are idle, or half of the maximum is free. */
  private int wanted() {
    int room = options.maxLeased() - held.size();
    boolean hasIdleThreads = fetched.isEmpty() && threads < options.concurrency();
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
    fetchMore();
  }

  private static boolean isSuspect(LeasedJob job) {
    return job.raw.isolation() >= Quarantine.SUSPECT && canReturn(job);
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
      timer.after(MAX_PREFETCH_WAIT_NANOS - waited, this::releaseUnstarted);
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
        if (canReturn(job) && now - job.fetchedAt >= MAX_PREFETCH_WAIT_NANOS) {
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
    lock.lock();
    try {
      drained = true;
    } finally {
      lock.unlock();
    }
    endIfNothingLeft();
  }

  /**
   * Counts a new thread if a job waits for one. That starts the next, so quick handlers need few.
   */
  private boolean claimThread() {
    if (starting || fetched.isEmpty() || threads >= options.concurrency()) {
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
      } finally {
        lock.unlock();
      }
      endIfNothingLeft();
    }
  }

  private void runJobs() {
    IS_HANDLER.set(true);
    for (LeasedJob job = next(true); job != null; job = next(false)) {
      runner.run(job);
    }
    endIfNothingLeft();
  }

  /** Returns the next job, or null if this thread should end. Fetches more in time. */
  private @Nullable LeasedJob next(boolean first) {
    LeasedJob job;
    int wanted;
    boolean needsThread;
    lock.lock();
    try {
      if (first) {
        starting = false;
      }
      stalled = false;
      job = fetched.poll();
      if (job == null) {
        threads--;
      }
      needsThread = claimThread();
      wanted = wanted();
    } finally {
      lock.unlock();
    }
    if (needsThread) {
      startThread();
    }
    fetcher.fetch(wanted);
    return job;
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
   * the server is silent or has no leader, or it refuses the command. The worker keeps trying. This
   * method sends nothing; a silent server shows within about five seconds.
   *
   * @return empty if the worker can fetch, or has {@linkplain #terminated ended}
   */
  public Optional<QueueException> fetchFailure() {
    if (terminated.isDone()) {
      return Optional.empty();
    }
    QueueException failure = fetcher.failure();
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
   * not count. If such a handler still finishes, its job runs twice.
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
    List<LeasedJob> unstarted;
    lock.lock();
    try {
      stopping = true;
      unstarted = fetched.stream().filter(Worker::canReturn).toList();
      fetched.removeIf(Worker::canReturn);
    } finally {
      lock.unlock();
    }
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
    List<LeasedJob> late = held.all();
    runner.release(late);
    late.forEach(LeasedJob::interrupt);
    return CompletableFuture.allOf(fetcher.whenIdle(), runner.whenIdle())
        .completeOnTimeout(null, RELEASE_SECONDS, TimeUnit.SECONDS)
        .thenRun(() -> terminated.complete(null));
  }

  @Override
  public String toString() {
    return "worker " + options.name();
  }
}
