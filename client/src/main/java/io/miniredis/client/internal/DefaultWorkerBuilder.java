package io.miniredis.client.internal;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Configures and starts a {@link Worker}. */
public final class WorkerBuilder {
  private static final int MAX_NAME_LENGTH = 512;
  private static final int MAX_BATCH_SIZE = 10_000;
  private static final Duration MAX_BATCH_WAIT = Duration.ofMinutes(30);

  private final AsyncQueue<?> queue;
  private final List<String> names;
  private final JobRunner.Body body;
  private int concurrency = 10;
  private int batchSize = 1;
  private Duration batchWait = Duration.ZERO;
  private int prefetch;
  private long leaseMillis = AsyncQueue.LEASE_OF_QUEUE;
  private @Nullable String name;
  private @Nullable Duration timeLimit;
  private RetryPolicy retry = RetryPolicy.ofQueue();
  private @Nullable Function<Throwable, JobRunner.Body> onDead;
  private Duration grace = Duration.ofSeconds(30);
  private Executor threads;
  private WorkerListener listener = WorkerOptions.NO_LISTENER;

  <T> WorkerBuilder(List<Queue<T>> queues, JobRunner.Body body) {
    this.queue = first(queues);
    this.names = first(queues).namesOf(queues);
    this.body = body;
    this.threads = queue.pendingCalls().workers().threads(false);
    if (queue.leaseMillis() == 0) {
      throw new IllegalArgumentException(
          "a worker acknowledges its jobs, so it cannot use a queue with atMostOnce():"
              + " create the queue with a lease of zero instead");
    }
    if (queue.leaseMillis() != AsyncQueue.LEASE_OF_QUEUE) {
      lease(Duration.ofMillis(queue.leaseMillis()));
    }
  }

  static <T> AsyncQueue<T> first(List<Queue<T>> queues) {
    if (queues.isEmpty()) {
      throw new IllegalArgumentException("a worker needs a queue");
    }
    return queues.get(0).async();
  }

  WorkerBuilder batches(int size, Duration wait) {
    if (size < 1 || size > MAX_BATCH_SIZE) {
      throw new IllegalArgumentException(
          "the batch size must be from 1 to " + MAX_BATCH_SIZE + ", was " + size);
    }
    if (wait.isNegative() || wait.compareTo(MAX_BATCH_WAIT) > 0) {
      throw new IllegalArgumentException(
          "the wait for a batch must be from 0 to 30 minutes, was " + wait);
    }
    if (size > 1) {
      queue.pendingCalls().interceptors().requireBatchSupport();
    }
    this.batchSize = size;
    this.batchWait = wait;
    return this;
  }

  /**
   * Sets the name for {@link QueueAdmin#consumers}; by default the host, the process ID and a
   * number.
   *
   * @param name from 1 to 512 bytes
   */
  public WorkerBuilder name(String name) {
    int length = PendingCalls.key(name).length;
    if (length < 1 || length > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "a name must have from 1 to " + MAX_NAME_LENGTH + " bytes, had " + length);
    }
    this.name = name;
    return this;
  }

  /**
   * Sets the maximum number of concurrent handlers; default 10. One that waits for a full server to
   * store its step does not count, and continues when a place is free.
   */
  public WorkerBuilder concurrency(int concurrency) {
    this.concurrency = positive("concurrency", concurrency, 1);
    return this;
  }

  /**
   * Sets how many fetched jobs may wait for a free handler; default 0. A higher number avoids
   * pauses between short jobs. A job that has not begun after a second returns to the queue, so
   * that it waits neither for a slow handler nor ahead of a pause or an urgent job. For ten seconds
   * after a job was suspended, or refused by a full server, nothing is prefetched, so that started
   * jobs go first.
   */
  public WorkerBuilder prefetch(int jobs) {
    this.prefetch = positive("prefetch", jobs, 0);
    return this;
  }

  /**
   * Sets the lease: how long the server waits for a heartbeat before it delivers a job again. By
   * default that of {@link Queue#withLease}, else the {@linkplain QueueOptions#lease() option} of
   * each job's queue; if that is zero, a job runs at most once. Handlers may take longer, because
   * leases are extended while they run.
   *
   * @param lease at least 10 ms, in whole milliseconds
   */
  public WorkerBuilder lease(Duration lease) {
    positive("lease in milliseconds", (int) Math.min(lease.toMillis(), Integer.MAX_VALUE), 10);
    leaseMillis = lease.toMillis();
    return this;
  }

  /**
   * Sets the maximum run time of a handler; by default that of the queue, which is an hour unless
   * set otherwise and always applies. After it the handler's thread is interrupted, and the job
   * fails with a {@link java.util.concurrent.TimeoutException}. A handler that ignores the
   * interrupt keeps its place among the concurrent ones.
   */
  public WorkerBuilder timeLimit(Duration limit) {
    positive("time limit in milliseconds", (int) Math.min(limit.toMillis(), Integer.MAX_VALUE), 1);
    this.timeLimit = limit;
    return this;
  }

  /** Sets the policy for failed jobs; default {@link RetryPolicy#ofQueue}. */
  public WorkerBuilder retry(RetryPolicy policy) {
    this.retry = policy;
    return this;
  }

  /**
   * Sets a hook for the jobs that become dead after a failure in this worker. While it runs, it
   * occupies the place of a handler.
   *
   * @param codec decodes the payloads; with {@link Codec#bytes} the hook also gets invalid ones
   */
  public <T> WorkerBuilder onDead(Codec<T> codec, DeadJobHandler<T> hook) {
    this.onDead = failure -> jobs -> hook.handle(jobs.get(0).raw.decode(codec), failure);
    return this;
  }

  /** Sets how long {@link Worker#close} waits for running handlers; default 30 seconds. */
  public WorkerBuilder grace(Duration grace) {
    this.grace = grace;
    return this;
  }

  /**
   * Sets whether handlers run on virtual threads, from Java 21 on; by default they run on a pool of
   * platform threads. Virtual threads suit a concurrency of thousands. But they are not preempted:
   * handlers that calculate hold up all other virtual threads of the JVM.
   */
  public WorkerBuilder virtualThreads(boolean virtual) {
    this.threads = queue.pendingCalls().workers().threads(virtual);
    return this;
  }

  /** Sets a factory for the handlers' threads, each of which ends when it finds no further job. */
  public WorkerBuilder threads(ThreadFactory factory) {
    this.threads = Workers.threads(factory);
    return this;
  }

  /** Sets the listener for metrics and logs. */
  public WorkerBuilder listener(WorkerListener listener) {
    this.listener = listener;
    return this;
  }

  /** Starts the worker. It keeps the JVM alive until it has ended, or its client is closed. */
  public Worker start() {
    Worker worker =
        new Worker(
            queue,
            names,
            new WorkerOptions(
                name == null ? WorkerName.next() : name,
                concurrency,
                batchSize,
                batchWait.toNanos(),
                prefetch,
                leaseMillis,
                timeLimit,
                retry,
                onDead,
                grace,
                threads,
                listener,
                new RateLimitedLog(LoggerFactory.getLogger(Worker.class))),
            body);
    worker.start();
    return worker;
  }

  private static int positive(String what, int value, int min) {
    if (value < min) {
      throw new IllegalArgumentException(what + " must be at least " + min + ", was " + value);
    }
    return value;
  }
}
