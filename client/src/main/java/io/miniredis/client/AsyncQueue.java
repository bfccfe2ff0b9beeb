package io.miniredis.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue with an API of futures. They fail with the exceptions of the same methods of {@link
 * Queue}, and complete on the client's network threads: dependent stages must not block.
 *
 * <p>Cancelling a future removes its wait from the server. A job that arrives at the same moment
 * returns to the head of its queue; a put that succeeds at the same moment stays. So {@code
 * orTimeout} on the future of a get strands no job, but it does on a dependent stage, whose end
 * does not reach the get.
 *
 * @param <T> the type of the payloads
 */
public interface AsyncQueue<T> {

  /** The name of the queue, which is its key. */
  String name();

  /** See {@link Queue#create}. */
  CompletableFuture<Void> create(QueueOptions options);

  /** See {@link Queue#createOrAlter}. */
  CompletableFuture<Void> createOrAlter(QueueOptions options);

  /** See {@link Queue#put(Object)}. */
  CompletableFuture<String> put(T payload);

  /** See {@link Queue#put(Object, PutOptions)}. */
  CompletableFuture<String> put(T payload, PutOptions options);

  /** See {@link Queue#put(Object, PutOptions, Duration)}. */
  CompletableFuture<String> put(T payload, PutOptions options, Duration timeout);

  /** See {@link Queue#putIfAbsent}. */
  CompletableFuture<Boolean> putIfAbsent(String id, T payload, PutOptions options);

  /** See {@link Queue#putNowait(Object)}. */
  CompletableFuture<String> putNowait(T payload);

  /** See {@link Queue#putNowait(Object, PutOptions)}. */
  CompletableFuture<String> putNowait(T payload, PutOptions options);

  /** See {@link Queue#putAll(Collection)}. */
  CompletableFuture<List<String>> putAll(Collection<? extends T> payloads);

  /** See {@link Queue#putAll(Collection, PutOptions)}. */
  CompletableFuture<List<String>> putAll(Collection<? extends T> payloads, PutOptions options);

  /** See {@link Queue#putAllNowait}. */
  CompletableFuture<List<String>> putAllNowait(
      Collection<? extends T> payloads, PutOptions options);

  /** See {@link Queue#get()}. */
  CompletableFuture<Job<T>> get();

  /** See {@link Queue#get(Duration)}. */
  CompletableFuture<Job<T>> get(Duration timeout);

  /** See {@link Queue#getBatch(int)}. */
  CompletableFuture<List<Job<T>>> getBatch(int maxJobs);

  /** See {@link Queue#getBatch(int, Duration)}. */
  CompletableFuture<List<Job<T>>> getBatch(int maxJobs, Duration timeout);

  /** See {@link Queue#getNowait()}. */
  CompletableFuture<Job<T>> getNowait();

  /** See {@link Queue#getBatchNowait}. */
  CompletableFuture<List<Job<T>>> getBatchNowait(int maxJobs);

  /** See {@link Queue#taskDone(Job)}. */
  CompletableFuture<Void> taskDone(Job<?> job);

  /** See {@link Queue#taskDone(Job, Object, Codec)}. */
  <R> CompletableFuture<Void> taskDone(Job<?> job, @Nullable R result, Codec<R> codec);

  /** See {@link Queue#taskDone(Collection)}. */
  CompletableFuture<Void> taskDone(Collection<? extends Job<?>> jobs);

  /** See {@link Queue#fail(Job)}. */
  CompletableFuture<JobState> fail(Job<?> job);

  /** See {@link Queue#fail(Job, FailOptions)}. */
  CompletableFuture<JobState> fail(Job<?> job, FailOptions options);

  /** See {@link Queue#release}. */
  CompletableFuture<Void> release(Job<?> job);

  /** See {@link Queue#extend}. */
  CompletableFuture<Void> extend(Job<?> job, Duration lease);

  /** See {@link Queue#progress}. */
  CompletableFuture<Void> progress(Job<?> job, int percent, String message);

  /**
   * One step of {@link Queue#follow}: completes when a job has further progress, or is dead or
   * finished.
   *
   * @param reports {@link Progress#reports} of the last known progress; 0 for none
   */
  CompletableFuture<JobInfo<T>> follow(String id, long reports);

  /** See {@link Queue#send(String, String, Object, Codec)}. */
  <V> CompletableFuture<SendResult> send(String id, String name, @Nullable V value, Codec<V> codec);

  /** See {@link Queue#cancel}. */
  CompletableFuture<Boolean> cancel(String id);

  /** See {@link Queue#update}. */
  CompletableFuture<Boolean> update(String id, Consumer<JobUpdate<T>> changes);

  /** See {@link Queue#join()}. */
  CompletableFuture<Void> join();

  /** See {@link Queue#join(Duration)}. */
  CompletableFuture<Boolean> join(Duration timeout);

  /** See {@link Queue#result}. */
  <R> CompletableFuture<Outcome<R>> result(String id, Codec<R> codec, Duration timeout);

  /** See {@link Queue#size}. */
  CompletableFuture<Long> size();

  /** See {@link QueueAdmin#info}. */
  CompletableFuture<QueueInfo> info();

  /** See {@link Queue#shutdown}. */
  CompletableFuture<Void> shutdown(boolean immediate);
}
