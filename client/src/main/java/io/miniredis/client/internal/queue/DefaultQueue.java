package io.miniredis.client.internal.queue;

import static io.miniredis.client.internal.Futures.await;
import static io.miniredis.client.internal.Futures.awaitInterruptibly;

import io.miniredis.client.Codec;
import io.miniredis.client.Declaration;
import io.miniredis.client.FailOptions;
import io.miniredis.client.Job;
import io.miniredis.client.JobInfo;
import io.miniredis.client.JobState;
import io.miniredis.client.JobUpdate;
import io.miniredis.client.Outcome;
import io.miniredis.client.Progress;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueAdmin;
import io.miniredis.client.QueueDefinition;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.SendResult;
import io.miniredis.client.internal.Futures;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The blocking API of a queue. Each method calls {@link DefaultAsyncQueue}, and waits for its
 * future.
 */
final class DefaultQueue<T> implements Queue<T> {
  private final DefaultAsyncQueue<T> async;

  DefaultQueue(DefaultAsyncQueue<T> async) {
    this.async = async;
  }

  @Override
  public DefaultAsyncQueue<T> async() {
    return async;
  }

  @Override
  public String name() {
    return async.name();
  }

  @Override
  public Queue<T> withLease(Duration lease) {
    if (lease.toMillis() < 1) {
      throw new IllegalArgumentException("a lease must be at least 1 ms, was " + lease);
    }
    return new DefaultQueue<>(async.lease(lease.toMillis()));
  }

  @Override
  public Queue<T> atMostOnce() {
    return new DefaultQueue<>(async.lease(0));
  }

  @Override
  public void create(QueueOptions options) {
    await(async.create(options));
  }

  @Override
  public void createOrAlter(QueueOptions options) {
    await(async.createOrAlter(options));
  }

  @Override
  public Declaration declare(Consumer<QueueDefinition<T>> definition) {
    DefaultQueueDefinition<T> wanted = new DefaultQueueDefinition<>();
    definition.accept(wanted);
    async.client().groupLimits.onOptions(name(), wanted.options());
    return async.client().declarations().add(name(), async.codec(), wanted);
  }

  @Override
  public String put(T payload) throws InterruptedException {
    return put(payload, PutOptions.defaults());
  }

  @Override
  public String put(T payload, PutOptions options) throws InterruptedException {
    return awaitPut(async.start(payload, options, null));
  }

  @Override
  public String put(T payload, PutOptions options, Duration timeout) throws InterruptedException {
    return awaitPut(async.start(payload, options, timeout));
  }

  @Override
  public boolean putIfAbsent(String id, T payload, PutOptions options) throws InterruptedException {
    return awaitPut(async.startIfAbsent(id, payload, options));
  }

  @Override
  public String putNowait(T payload) {
    return await(async.putNowait(payload));
  }

  @Override
  public String putNowait(T payload, PutOptions options) {
    return await(async.putNowait(payload, options));
  }

  @Override
  public List<String> putAll(Collection<? extends T> payloads) throws InterruptedException {
    return putAll(payloads, PutOptions.defaults());
  }

  @Override
  public List<String> putAll(Collection<? extends T> payloads, PutOptions options)
      throws InterruptedException {
    return awaitPut(async.startAll(payloads, options));
  }

  @Override
  public List<String> putAllNowait(Collection<? extends T> payloads, PutOptions options) {
    return await(async.putAllNowait(payloads, options));
  }

  @Override
  public Job<T> get() throws InterruptedException {
    return fetched(awaitInterruptibly(async.get()));
  }

  @Override
  public Job<T> get(Duration timeout) throws InterruptedException {
    return fetched(awaitInterruptibly(async.get(timeout)));
  }

  @Override
  public List<Job<T>> getBatch(int maxJobs) throws InterruptedException {
    return fetched(awaitInterruptibly(async.getBatch(maxJobs)));
  }

  @Override
  public List<Job<T>> getBatch(int maxJobs, Duration timeout) throws InterruptedException {
    return fetched(awaitInterruptibly(async.getBatch(maxJobs, timeout)));
  }

  @Override
  public Job<T> getNowait() {
    return fetched(await(async.getNowait()));
  }

  @Override
  public List<Job<T>> getBatchNowait(int maxJobs) {
    return fetched(await(async.getBatchNowait(maxJobs)));
  }

  private Job<T> fetched(Job<T> job) {
    return fetched(List.of(job)).get(0);
  }

  private List<Job<T>> fetched(List<Job<T>> jobs) {
    RunningJobs.fetched(jobs);
    return jobs;
  }

  @Override
  public void taskDone(Job<?> job) {
    await(async.taskDone(job));
  }

  @Override
  public <R> void taskDone(Job<?> job, @Nullable R result, Codec<R> codec) {
    await(async.taskDone(job, result, codec));
  }

  @Override
  public void taskDone(Collection<? extends Job<?>> jobs) {
    await(async.taskDone(jobs));
  }

  @Override
  public JobState fail(Job<?> job) {
    return await(async.fail(job));
  }

  @Override
  public JobState fail(Job<?> job, FailOptions options) {
    return await(async.fail(job, options));
  }

  @Override
  public void release(Job<?> job) {
    await(async.release(job));
  }

  @Override
  public void extend(Job<?> job, Duration lease) {
    await(async.extend(job, lease));
  }

  @Override
  public void progress(Job<?> job, int percent, String message) {
    await(async.progress(job, percent, message));
  }

  @Override
  public <V> SendResult send(String id, String name, @Nullable V value, Codec<V> codec) {
    return await(async.send(id, name, value, codec));
  }

  @Override
  public JobInfo<T> follow(String id, Consumer<Progress> listener) throws InterruptedException {
    long seen = 0;
    while (true) {
      JobInfo<T> job = awaitInterruptibly(async.follow(id, seen));
      Progress progress = job.progress().orElse(null);
      long reports = progress == null ? 0 : progress.reports();
      if (progress != null && reports != seen) {
        listener.accept(progress);
      }
      if (job.finishedAt().isPresent() || job.state() == JobState.DEAD) {
        return job;
      }
      seen = reports;
    }
  }

  @Override
  public boolean cancel(String id) {
    return await(async.cancel(id));
  }

  @Override
  public boolean update(String id, Consumer<JobUpdate<T>> changes) {
    return await(async.update(id, changes));
  }

  @Override
  public void join() throws InterruptedException {
    awaitInterruptibly(async.join());
  }

  @Override
  public boolean join(Duration timeout) throws InterruptedException {
    return awaitInterruptibly(async.join(timeout));
  }

  @Override
  public <R> Outcome<R> result(String id, Codec<R> codec, Duration timeout)
      throws InterruptedException {
    return awaitInterruptibly(async.result(id, codec, timeout));
  }

  @Override
  public void shutdown(boolean immediate) {
    await(async.shutdown(immediate));
  }

  @Override
  public long size() {
    return await(async.size());
  }

  @Override
  public QueueAdmin<T> admin() {
    return new DefaultQueueAdmin<>(async);
  }

  /**
   * Waits for a put. If it succeeds in spite of an interrupt, its ID is returned, and the thread
   * stays interrupted.
   */
  private static <R> R awaitPut(PutFuture<R> putter) throws InterruptedException {
    try {
      return putter.get();
    } catch (ExecutionException e) {
      throw Futures.rethrown(e);
    } catch (InterruptedException e) {
      putter.abortWait();
      R answer;
      try {
        answer = putter.join();
      } catch (CompletionException | CancellationException notPut) {
        e.addSuppressed(notPut);
        throw e;
      }
      Thread.currentThread().interrupt();
      return answer;
    }
  }

  @Override
  public String toString() {
    return async.toString();
  }
}
