package io.miniredis.client.internal;

import io.lettuce.core.protocol.CommandArgs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A queue with an API of futures. They fail with the exceptions of the same methods of {@link
 * Queue}, and complete on the client's network threads: dependent stages must not block.
 *
 * <p>Cancelling a future removes its wait from the server. A job that arrives at the same moment
 * returns to the head of its queue; a put that succeeds at the same moment stays.
 *
 * @param <T> the type of the payloads
 */
public final class AsyncQueue<T> {
  /** The lease that was set when the queue was created. */
  static final long LEASE_OF_QUEUE = -1;

  private static final Duration LAST_ASK = Duration.ofSeconds(10);
  private static final Duration MIN_ACK_WAIT = Duration.ofSeconds(30);

  private final PendingCalls pendingCalls;
  private final SharedConnection link;
  private final String name;
  private final byte[] key;
  private final Codec<T> codec;
  private final long leaseMillis;

  AsyncQueue(PendingCalls pendingCalls, String name, Codec<T> codec, long leaseMillis) {
    this.pendingCalls = pendingCalls;
    this.link = pendingCalls.context().link();
    this.name = name;
    this.key = PendingCalls.key(name);
    this.codec = codec;
    this.leaseMillis = leaseMillis;
  }

  /** The name of the queue, which is its key. */
  public String name() {
    return name;
  }

  PendingCalls pendingCalls() {
    return pendingCalls;
  }

  byte[] key() {
    return key;
  }

  Codec<T> codec() {
    return codec;
  }

  /**
   * The lease of this queue's jobs in milliseconds; 0 for none, {@link #LEASE_OF_QUEUE} for the
   * queue's own.
   */
  long leaseMillis() {
    return leaseMillis;
  }

  AsyncQueue<T> lease(long millis) {
    return new AsyncQueue<>(pendingCalls, name, codec, millis);
  }

  /** See {@link Queue#create}. */
  public CompletableFuture<Void> create(QueueOptions options) {
    return toVoid(link.send(QueueCommands.create(key, options)));
  }

  /** See {@link Queue#createOrAlter}. */
  public CompletableFuture<Void> createOrAlter(QueueOptions options) {
    return toVoid(
        link.send(QueueCommands.alter(key, options))
            .exceptionallyCompose(
                problem ->
                    Connector.cause(problem) instanceof NoSuchQueueException
                        ? link.send(QueueCommands.create(key, options))
                        : CompletableFuture.failedFuture(problem)));
  }

  /** See {@link Queue#put(Object)}. */
  public CompletableFuture<String> put(T payload) {
    return start(payload);
  }

  /** See {@link Queue#put(Object, PutOptions)}. */
  public CompletableFuture<Optional<String>> put(T payload, PutOptions options) {
    return start(payload, options);
  }

  /** See {@link Queue#put(Object, PutOptions, Duration)}. */
  public CompletableFuture<Optional<String>> put(T payload, PutOptions options, Duration timeout) {
    return start(payload, options, timeout);
  }

  /** See {@link Queue#putNowait(Object)}. */
  public CompletableFuture<String> putNowait(T payload) {
    return put(payload, PutOptions.defaults(), Put.NOWAIT, AsyncQueue::onlyId);
  }

  /** See {@link Queue#putNowait(Object, PutOptions)}. */
  public CompletableFuture<Optional<String>> putNowait(T payload, PutOptions options) {
    return put(payload, options, Put.NOWAIT, AsyncQueue::idIfPut);
  }

  /** See {@link Queue#putAll(Collection)}. */
  public CompletableFuture<List<String>> putAll(Collection<? extends T> payloads) {
    return putAll(payloads, PutOptions.defaults());
  }

  /** See {@link Queue#putAll(Collection, PutOptions)}. */
  public CompletableFuture<List<String>> putAll(
      Collection<? extends T> payloads, PutOptions options) {
    return startAll(payloads, options);
  }

  /** See {@link Queue#putAllNowait}. */
  public CompletableFuture<List<String>> putAllNowait(
      Collection<? extends T> payloads, PutOptions options) {
    return putAll(payloads, options, Put.NOWAIT);
  }

  PutFuture<String> start(T payload) {
    return put(payload, PutOptions.defaults(), null, AsyncQueue::onlyId);
  }

  PutFuture<Optional<String>> start(T payload, PutOptions options) {
    return put(payload, options, null, AsyncQueue::idIfPut);
  }

  PutFuture<List<String>> startAll(Collection<? extends T> payloads, PutOptions options) {
    return putAll(payloads, options, null);
  }

  PutFuture<Optional<String>> start(T payload, PutOptions options, Duration timeout) {
    return put(payload, options, timeout, AsyncQueue::idIfPut);
  }

  private <R> PutFuture<R> put(
      T payload, PutOptions options, @Nullable Duration wait, Function<List<String>, R> result) {
    PutFuture<R> outcome = new PutFuture<>();
    Put put = new Put(this, List.of(encodeForPut(payload)), options, false, wait, outcome);
    outcome.follow(put.send(), result);
    return outcome;
  }

  private PutFuture<List<String>> putAll(
      Collection<? extends T> payloads, PutOptions options, @Nullable Duration wait) {
    PutFuture<List<String>> outcome = new PutFuture<>();
    if (payloads.isEmpty()) {
      outcome.complete(List.of());
    } else {
      Put put = new Put(this, encodeAll(payloads), options, true, wait, outcome);
      outcome.follow(put.send(), ids -> ids);
    }
    return outcome;
  }

  private static String onlyId(List<String> ids) {
    if (ids.isEmpty()) {
      throw new QueueException(
          "nothing was put: the id that the interceptor gave the job is taken");
    }
    return ids.get(0);
  }

  private static Optional<String> idIfPut(List<String> ids) {
    return ids.isEmpty() ? Optional.empty() : Optional.of(ids.get(0));
  }

  private List<byte[]> encodeAll(Collection<? extends T> payloads) {
    List<byte[]> encoded = new ArrayList<>(payloads.size());
    for (T payload : payloads) {
      encoded.add(encodeForPut(payload));
    }
    return encoded;
  }

  /** A put that an interceptor defers returns before it is sent: the caller may reuse its array. */
  private byte[] encodeForPut(T payload) {
    byte[] encoded = encode(payload);
    return payload instanceof byte[] && !pendingCalls.interceptors().ofPuts().isEmpty()
        ? encoded.clone()
        : encoded;
  }

  private byte[] encode(T payload) {
    try {
      return codec.encode(payload);
    } catch (Exception e) {
      throw new QueueCodecException(
          "cannot encode a payload for queue " + name + ": " + e.getMessage(), e);
    }
  }

  /** See {@link Queue#get()}. */
  public CompletableFuture<Job<T>> get() {
    return decoded(pendingCalls.take(List.of(name), leaseMillis, 1), jobs -> decode(jobs.get(0)));
  }

  /** See {@link Queue#get(Duration)}. */
  public CompletableFuture<Job<T>> get(Duration timeout) {
    return emptyAfter(get(), timeout);
  }

  /** See {@link Queue#getBatch(int)}. */
  public CompletableFuture<List<Job<T>>> getBatch(int maxJobs) {
    return decoded(
        pendingCalls.take(List.of(name), leaseMillis, atLeastOne(maxJobs)), this::decodeAll);
  }

  /** See {@link Queue#getBatch(int, Duration)}. */
  public CompletableFuture<List<Job<T>>> getBatch(int maxJobs, Duration timeout) {
    return emptyAfter(getBatch(maxJobs), timeout);
  }

  /** See {@link Queue#getNowait()}. */
  public CompletableFuture<Job<T>> getNowait() {
    return decoded(
        takeNowait(1),
        jobs -> {
          if (jobs.isEmpty()) {
            throw new QueueEmptyException("no job is ready in queue " + name);
          }
          return decode(jobs.get(0));
        });
  }

  /** See {@link Queue#getBatchNowait}. */
  public CompletableFuture<List<Job<T>>> getBatchNowait(int maxJobs) {
    return decoded(takeNowait(atLeastOne(maxJobs)), this::decodeAll);
  }

  /** Gets a job of one of {@code queues}, of which this is the first. */
  CompletableFuture<Job<T>> getFrom(List<Queue<T>> queues) {
    List<String> names = namesOf(queues);
    return decoded(
        pendingCalls.take(names, leaseMillis, 1),
        jobs -> queues.get(names.indexOf(jobs.get(0).queue())).async().decode(jobs.get(0)));
  }

  /** One command reads all of {@code queues}, with the connection and the lease of this one. */
  List<String> namesOf(List<Queue<T>> queues) {
    for (Queue<T> queue : queues) {
      if (queue.async().pendingCalls != pendingCalls) {
        throw new IllegalArgumentException(queue + " belongs to another client than " + this);
      }
      if (queue.async().leaseMillis != leaseMillis) {
        throw new IllegalArgumentException(
            queue + " has another lease than " + this + ": call withLease on all or on none");
      }
    }
    return queues.stream().map(Queue::name).toList();
  }

  private CompletableFuture<List<RawJob>> takeNowait(int maxJobs) {
    GetArguments arguments =
        new GetArguments(GetArguments.shared(List.of(key), leaseMillis).add("NOWAIT"), maxJobs);
    return link.send(new Request<>(Keyword.GET, arguments, true, Replies::jobs));
  }

  /**
   * Decodes the jobs of {@code raw}. Jobs that arrive after the returned future was cancelled are
   * released.
   */
  private <R> CompletableFuture<R> decoded(
      CompletableFuture<List<RawJob>> raw, Function<List<RawJob>, R> reader) {
    CompletableFuture<R> decoded = new CompletableFuture<>();
    raw.whenComplete(
        (jobs, problem) -> {
          if (problem != null) {
            decoded.completeExceptionally(Connector.cause(problem));
            return;
          }
          R read;
          try {
            read = reader.apply(jobs);
          } catch (QueueException e) {
            decoded.completeExceptionally(e);
            return;
          }
          if (!decoded.complete(read)) {
            pendingCalls.release(jobs);
          }
        });
    decoded.whenComplete(
        (read, problem) -> {
          if (problem != null && !raw.isDone()) {
            raw.cancel(false);
          }
        });
    return decoded;
  }

  private List<Job<T>> decodeAll(List<RawJob> raw) {
    List<Job<T>> jobs = new ArrayList<>(raw.size());
    QueueCodecException unreadable = null;
    for (RawJob job : raw) {
      try {
        jobs.add(decode(job));
      } catch (QueueCodecException e) {
        unreadable = e;
      }
    }
    if (jobs.isEmpty() && unreadable != null) {
      throw unreadable;
    }
    return jobs;
  }

  /**
   * Decodes a job. One that cannot be decoded is failed on the server, so that the attempt counts
   * and the next may run elsewhere.
   */
  private Job<T> decode(RawJob job) {
    try {
      return job.decode(codec);
    } catch (QueueCodecException e) {
      if (!job.isAtMostOnce()) {
        link.send(
            Acknowledgements.fail(
                job.key(),
                job.id(),
                job.delivery(),
                FailOptions.defaults().error(ErrorText.of(e))));
      }
      throw e;
    }
  }

  private <R> CompletableFuture<R> emptyAfter(CompletableFuture<R> future, Duration timeout) {
    Runnable stop =
        pendingCalls
            .context()
            .timer()
            .after(
                timeout.toNanos(),
                () ->
                    future.completeExceptionally(
                        new QueueEmptyException(
                            "no job in queue " + name + " within " + timeout.toMillis() + " ms")));
    future.whenComplete((read, problem) -> stop.run());
    return future;
  }

  private static int atLeastOne(int maxJobs) {
    if (maxJobs < 1) {
      throw new IllegalArgumentException("the number of jobs must be at least 1, was " + maxJobs);
    }
    return maxJobs;
  }

  /** See {@link Queue#taskDone(Job)}. */
  public CompletableFuture<Void> taskDone(Job<?> job) {
    return taskDone(List.of(job));
  }

  /** See {@link Queue#taskDone(Job, byte[])}. */
  public CompletableFuture<Void> taskDone(Job<?> job, byte[] result) {
    return toVoid(
        link.send(awaited(Acknowledgements.done(keyOf(job), job.id(), job.delivery(), result))));
  }

  /** See {@link Queue#taskDone(Collection)}. */
  public CompletableFuture<Void> taskDone(Collection<? extends Job<?>> jobs) {
    Map<String, List<Job<?>>> byQueue = new LinkedHashMap<>();
    for (Job<?> job : jobs) {
      byQueue.computeIfAbsent(job.queue(), queue -> new ArrayList<>()).add(job);
    }
    List<Request<Long>> requests = new ArrayList<>(byQueue.size());
    byQueue.forEach(
        (queue, done) ->
            requests.add(awaited(Acknowledgements.done(PendingCalls.key(queue), done))));
    if (!requests.isEmpty()) {
      link.sendAll(requests);
    }
    return CompletableFuture.allOf(
        requests.stream().map(request -> request.result).toArray(CompletableFuture<?>[]::new));
  }

  /** See {@link Queue#fail(Job)}. */
  public CompletableFuture<JobState> fail(Job<?> job) {
    return fail(job, FailOptions.defaults());
  }

  /** See {@link Queue#fail(Job, FailOptions)}. */
  public CompletableFuture<JobState> fail(Job<?> job, FailOptions options) {
    return link.send(awaited(Acknowledgements.fail(keyOf(job), job.id(), job.delivery(), options)))
        .thenApply(QueueCommands::state);
  }

  /** See {@link Queue#release}. */
  public CompletableFuture<Void> release(Job<?> job) {
    return toVoid(
        link.send(awaited(Acknowledgements.release(keyOf(job), job.id(), job.delivery()))));
  }

  /** See {@link Queue#extend}. */
  public CompletableFuture<Void> extend(Job<?> job, Duration lease) {
    return toVoid(
        link.send(Acknowledgements.extend(keyOf(job), job.id(), job.delivery(), lease.toMillis())));
  }

  /** See {@link Queue#progress}. */
  public CompletableFuture<Void> progress(Job<?> job, int percent, String message) {
    if (percent < 0 || percent > 100) {
      throw new IllegalArgumentException(
          "the progress of job " + job.id() + " must be from 0 to 100, was " + percent);
    }
    return toVoid(
        link.send(
            Acknowledgements.progress(keyOf(job), job.id(), job.delivery(), percent, message)));
  }

  /**
   * One step of {@link Queue#follow}: completes when a job has further progress, or is dead or
   * finished.
   *
   * @param reports {@link Progress#reports} of the last known progress; 0 for none
   */
  public CompletableFuture<JobInfo<T>> follow(String id, long reports) {
    return waiting(
        new Request<>(
            Keyword.FOLLOW,
            new WaitArguments(job(id).add(reports)),
            true,
            reply -> followed(id, reply)));
  }

  private JobInfo<T> followed(String id, @Nullable Object reply) {
    if (reply == null) {
      throw new QueueTimeoutException("the wait for job " + id + " was aborted");
    }
    return new JobInfo<>(reply, codec);
  }

  /** Limits the wait of a caller for an acknowledgement, which is repeated even after that. */
  private <R> Request<R> awaited(Request<R> acknowledgement) {
    return acknowledgement.within(Math.max(link.replyTimeoutNanos(), MIN_ACK_WAIT.toNanos()));
  }

  private static byte[] keyOf(Job<?> job) {
    return PendingCalls.key(job.queue());
  }

  private static CompletableFuture<Void> toVoid(CompletableFuture<?> future) {
    return future.thenApply(ignored -> null);
  }

  /** See {@link Queue#send(String, String, Object)}. */
  @SuppressWarnings("unchecked") // the codec is that of the value's class
  public CompletableFuture<Boolean> send(String id, String name, Object value) {
    return send(id, name, value, (Codec<Object>) StepSupport.standard().codec(value.getClass()));
  }

  /** See {@link Queue#send(String, String, Object, Codec)}. */
  public <V> CompletableFuture<Boolean> send(String id, String name, V value, Codec<V> codec) {
    byte[] bytes;
    try {
      bytes = codec.encode(value);
    } catch (Exception e) {
      throw new QueueCodecException(
          "cannot encode the value " + name + " for job " + id + ": " + e.getMessage(), e);
    }
    return change(Keyword.SEND, job(id).add(PendingCalls.key(name)).add(bytes));
  }

  /** See {@link Queue#cancel}. */
  public CompletableFuture<Boolean> cancel(String id) {
    return change(Keyword.CANCEL, job(id));
  }

  /** See {@link Queue#update}. */
  public CompletableFuture<Boolean> update(String id, @Nullable T payload, PutOptions changes) {
    if (!changes.isValidForUpdate()) {
      throw new IllegalArgumentException(
          "an update can only have a delay, a priority and reset, had " + changes);
    }
    if (payload == null && changes.equals(PutOptions.defaults())) {
      throw new IllegalArgumentException("the update of job " + id + " changes nothing");
    }
    CommandArgs<byte[], byte[]> arguments = job(id);
    if (payload != null) {
      arguments.add("PAYLOAD").add(encode(payload));
    }
    changes.addTo(arguments);
    return change(Keyword.UPDATE, arguments);
  }

  private CommandArgs<byte[], byte[]> job(String id) {
    return Request.arguments().addKey(key).add(PendingCalls.key(id));
  }

  private CompletableFuture<Boolean> change(
      Keyword keyword, CommandArgs<byte[], byte[]> arguments) {
    return link.send(new Request<>(keyword, arguments, true, reply -> Replies.number(reply) > 0));
  }

  /** See {@link Queue#join()}. */
  public CompletableFuture<Void> join() {
    CompletableFuture<Boolean> wait = waiting(QueueCommands.join(key));
    CompletableFuture<Void> joined = toVoid(wait);
    joined.whenComplete((nothing, problem) -> wait.cancel(false)); // only if it is still waiting
    return joined;
  }

  /** See {@link Queue#join(Duration)}. */
  public CompletableFuture<Boolean> join(Duration timeout) {
    return waiting(QueueCommands.join(key), timeout, false);
  }

  /** See {@link Queue#result(String, Duration)}. */
  public CompletableFuture<Optional<byte[]>> result(String id, Duration timeout) {
    CompletableFuture<Optional<byte[]>> wait =
        waiting(QueueCommands.result(key, id, false), timeout, Optional.empty());
    // The wait may not have reached a server, and only a server can say "not finished".
    CompletableFuture<Optional<byte[]>> result =
        wait.thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedFuture(found)
                    : link.send(QueueCommands.result(key, id, true).within(LAST_ASK.toNanos())));
    result.whenComplete((found, problem) -> wait.cancel(false));
    return result;
  }

  private <R> CompletableFuture<R> waiting(Request<R> request) {
    BlockingCommand<R> wait = BlockingCommand.start(pendingCalls.context(), request);
    CompletableFuture<R> answer = wait.result().copy();
    answer.whenComplete((read, problem) -> wait.cancel());
    return answer;
  }

  private <R> CompletableFuture<R> waiting(Request<R> request, Duration timeout, R late) {
    CompletableFuture<R> answer = waiting(request);
    return answer.completeOnTimeout(late, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** See {@link Queue#size}. */
  public CompletableFuture<Long> size() {
    return link.send(QueueCommands.number(Keyword.LEN, Request.arguments().addKey(key)));
  }

  /** See {@link QueueAdmin#info}. */
  public CompletableFuture<QueueInfo> info() {
    return link.send(QueueCommands.info(key));
  }

  /** See {@link Queue#shutdown}. */
  public CompletableFuture<Void> shutdown(boolean immediate) {
    return toVoid(link.send(QueueCommands.shutdown(key, immediate)));
  }

  @Override
  public String toString() {
    return "queue " + name;
  }
}
