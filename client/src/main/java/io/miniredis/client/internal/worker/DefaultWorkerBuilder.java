package io.miniredis.client.internal.worker;

import io.miniredis.client.Batch;
import io.miniredis.client.BatchHandler;
import io.miniredis.client.Codec;
import io.miniredis.client.Handler;
import io.miniredis.client.Job;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueCodecException;
import io.miniredis.client.ResultHandler;
import io.miniredis.client.RetryPolicy;
import io.miniredis.client.Worker;
import io.miniredis.client.WorkerBuilder;
import io.miniredis.client.WorkerListener;
import io.miniredis.client.internal.ApiAccess;
import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.queue.DefaultAsyncQueue;
import io.miniredis.client.internal.queue.WorkerRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Checks the settings of a worker, and adapts its handler to a {@link JobRunner.Body}. */
public final class DefaultWorkerBuilder<T> implements WorkerBuilder<T> {
  private static final int MAX_NAME_LENGTH = 512;
  private static final int MAX_BATCH_SIZE = 10_000;
  private static final Duration MAX_BATCH_WAIT = Duration.ofMinutes(30);

  private final DefaultAsyncQueue<?> queue;
  private final List<String> names;
  private final JobRunner.Body body;
  private final Function<LeasedJob, Job<T>> decoder;
  private int concurrency = 10;
  private int batchSize = 1;
  private Duration batchWait = Duration.ZERO;
  private @Nullable Integer prefetch; // null for automatic
  private long leaseMillis = DefaultAsyncQueue.LEASE_OF_QUEUE;
  private @Nullable String name;
  private @Nullable Duration timeLimit;
  private RetryPolicy retry = RetryPolicy.ofQueue();
  private @Nullable Function<Throwable, JobRunner.Body> onDead;
  private Duration grace = Duration.ofSeconds(25);
  private WorkerRegistry.ThreadStarter threads;
  private @Nullable WorkerListener listener;

  private DefaultWorkerBuilder(List<Queue<T>> queues, JobRunner.Body body) {
    this.queue = first(queues);
    this.names = first(queues).namesOf(queues);
    this.body = body;
    this.decoder = decoder(queues);
    this.threads = queue.client().workers().threads(false);
    if (queue.leaseMillis() == 0) {
      throw new IllegalArgumentException(
          "a worker acknowledges its jobs, so it cannot use a queue with atMostOnce():"
              + " create the queue with a lease of zero instead");
    }
    if (queue.leaseMillis() != DefaultAsyncQueue.LEASE_OF_QUEUE) {
      lease(Duration.ofMillis(queue.leaseMillis()));
    }
  }

  public static <T> WorkerBuilder<T> builder(List<Queue<T>> queues, Handler<T> handler) {
    Function<LeasedJob, Job<T>> decoder = decoder(queues);
    return new DefaultWorkerBuilder<>(queues, jobs -> handler.handle(decoder.apply(jobs.get(0))));
  }

  public static <T, R> WorkerBuilder<T> builder(
      Queue<T> queue, Codec<R> results, ResultHandler<T, R> handler) {
    Objects.requireNonNull(results, "results");
    Codec<T> codec = DefaultAsyncQueue.of(queue).codec();
    Codecs codecs = DefaultAsyncQueue.of(queue).client().codecs();
    return new DefaultWorkerBuilder<>(
        List.of(queue),
        jobs -> {
          LeasedJob job = jobs.get(0);
          job.result = codecs.encodeResult(results, handler.handle(job.decode(codec)));
        });
  }

  public static <T> WorkerBuilder<T> batchBuilder(
      Queue<T> queue, int maxSize, Duration maxWait, BatchHandler<T> handler) {
    Codec<T> codec = DefaultAsyncQueue.of(queue).codec();
    Codecs codecs = DefaultAsyncQueue.of(queue).client().codecs();
    return new DefaultWorkerBuilder<>(
            List.of(queue), jobs -> handleBatch(jobs, codec, codecs, handler))
        .setBatchLimits(maxSize, maxWait);
  }

  private static <T> void handleBatch(
      List<LeasedJob> jobs, Codec<T> codec, Codecs codecs, BatchHandler<T> handler)
      throws Exception {
    List<LeasedJob> valid = new ArrayList<>(jobs.size());
    List<Job<T>> decoded = new ArrayList<>(jobs.size());
    for (LeasedJob job : jobs) {
      try {
        decoded.add(job.decode(codec));
        valid.add(job);
      } catch (QueueCodecException e) {
        job.failure = e;
      }
    }
    if (!valid.isEmpty()) {
      Batch<T> batch = ApiAccess.get().batch(decoded, codecs);
      try {
        handler.handle(batch);
      } finally {
        List<Optional<byte[]>> results = ApiAccess.get().close(batch);
        for (int i = 0; i < valid.size(); i++) {
          valid.get(i).result = results.get(i).orElse(null);
          valid.get(i).failure = batch.failure(decoded.get(i)).orElse(null);
        }
      }
    }
  }

  /** Decodes each job with the codec of its queue. */
  private static <T> Function<LeasedJob, Job<T>> decoder(List<Queue<T>> queues) {
    Map<String, Codec<T>> codecs = new HashMap<>();
    queues.forEach(queue -> codecs.putIfAbsent(queue.name(), DefaultAsyncQueue.of(queue).codec()));
    Codec<T> first = first(queues).codec();
    return job -> job.decode(codecs.getOrDefault(job.queue, first));
  }

  private static <T> DefaultAsyncQueue<T> first(List<Queue<T>> queues) {
    if (queues.isEmpty()) {
      throw new IllegalArgumentException("a worker needs a queue");
    }
    return DefaultAsyncQueue.of(queues.get(0));
  }

  WorkerBuilder<T> setBatchLimits(int size, Duration wait) {
    if (size < 1 || size > MAX_BATCH_SIZE) {
      throw new IllegalArgumentException(
          "the batch size must be from 1 to " + MAX_BATCH_SIZE + ", was " + size);
    }
    if (wait.isNegative() || wait.compareTo(MAX_BATCH_WAIT) > 0) {
      throw new IllegalArgumentException(
          "the wait for a batch must be from 0 to 30 minutes, was " + wait);
    }
    if (size > 1) {
      queue.client().interceptors().requireBatchSupport();
    }
    this.batchSize = size;
    this.batchWait = wait;
    return this;
  }

  @Override
  public WorkerBuilder<T> name(String name) {
    int length = Utf8.bytes(name).length;
    if (length < 1 || length > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "a name must have from 1 to " + MAX_NAME_LENGTH + " bytes, had " + length);
    }
    this.name = name;
    return this;
  }

  @Override
  public WorkerBuilder<T> concurrency(int concurrency) {
    this.concurrency = positive("concurrency", concurrency, 1);
    return this;
  }

  @Override
  public WorkerBuilder<T> prefetch(int jobs) {
    this.prefetch = positive("prefetch", jobs, 0);
    return this;
  }

  @Override
  public WorkerBuilder<T> lease(Duration lease) {
    positive("lease in milliseconds", (int) Math.min(lease.toMillis(), Integer.MAX_VALUE), 10);
    leaseMillis = lease.toMillis();
    return this;
  }

  @Override
  public WorkerBuilder<T> timeLimit(Duration limit) {
    positive(
        "time limit in milliseconds",
        (int) Math.min(TimeUnit.MILLISECONDS.convert(limit), Integer.MAX_VALUE),
        1);
    this.timeLimit = limit;
    return this;
  }

  @Override
  public WorkerBuilder<T> retry(RetryPolicy policy) {
    this.retry = policy;
    return this;
  }

  @Override
  public WorkerBuilder<T> onDead(BiConsumer<Job<T>, Throwable> hook) {
    this.onDead = failure -> jobs -> hook.accept(decoder.apply(jobs.get(0)), failure);
    return this;
  }

  @Override
  public WorkerBuilder<T> grace(Duration grace) {
    this.grace = grace;
    return this;
  }

  @Override
  public WorkerBuilder<T> virtualThreads(boolean virtual) {
    this.threads = queue.client().workers().threads(virtual);
    return this;
  }

  @Override
  public WorkerBuilder<T> threads(ThreadFactory factory) {
    this.threads = queue.client().workers().threads(factory);
    return this;
  }

  @Override
  public WorkerBuilder<T> listener(WorkerListener listener) {
    this.listener = listener;
    return this;
  }

  @Override
  public Worker start() {
    DefaultWorker worker =
        new DefaultWorker(
            queue.client(),
            names,
            new WorkerOptions(
                name == null ? WorkerName.next() : name,
                concurrency,
                batchSize,
                batchWait.toNanos(),
                prefetch == null ? 0 : prefetch,
                prefetch == null && batchSize == 1 && batchWait.isZero(),
                leaseMillis,
                timeLimit,
                retry,
                onDead,
                grace,
                threads,
                new GuardedListener(listener),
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
