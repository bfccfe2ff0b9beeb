package io.miniredis.client.internal;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue with blocking calls, for virtual threads. Names and rules follow Python's {@code
 * asyncio.Queue}; {@link #async} has the same calls with futures.
 *
 * <p>Jobs are delivered at least once. A delivered job is leased to its consumer. Unless it is
 * acknowledged ({@link #taskDone}), failed ({@link #fail}) or extended ({@link #extend}) before the
 * lease expires, it is delivered again.
 *
 * <p>An interrupt removes a call that declares {@link InterruptedException} from the server. Other
 * calls end with the server's reply. After a lost connection a call is repeated; a put never makes
 * a second job that way. A call throws a {@link QueueTimeoutException} if no server replied in
 * time, a {@link QueueConnectionException} if the client is closed or the outcome is unknown, and a
 * {@link QueueCommandException} for any other error of the server. An acknowledgement is repeated
 * until it is answered, even after its caller has got a timeout.
 *
 * @param <T> the type of the payloads
 */
public final class Queue<T> {
  private final AsyncQueue<T> async;

  Queue(AsyncQueue<T> async) {
    this.async = async;
  }

  /** The same queue with futures. */
  public AsyncQueue<T> async() {
    return async;
  }

  /** The key of the queue. */
  public String name() {
    return async.name();
  }

  /**
   * Returns the same queue with another lease for the jobs that it delivers.
   *
   * @param lease at least 1 ms, in whole milliseconds
   */
  public Queue<T> withLease(Duration lease) {
    if (lease.toMillis() < 1) {
      throw new IllegalArgumentException("a lease must be at least 1 ms, was " + lease);
    }
    return new Queue<>(async.lease(lease.toMillis()));
  }

  /**
   * Returns the same queue with delivery at most once: the server acknowledges a job when it
   * delivers it. The job is lost if this program or its connection fails before it was processed.
   */
  public Queue<T> atMostOnce() {
    return new Queue<>(async.lease(0));
  }

  /**
   * Creates the queue. Does nothing if it exists with these options.
   *
   * @throws QueueCommandException if it was created with other options, or the key has another type
   * @throws QueueShutDownException if the queue is shut down and has no job left to deliver
   */
  public void create(QueueOptions options) {
    await(async.create(options));
  }

  /**
   * Creates the queue, or sets these options of the existing one; for programs whose options change
   * with a deployment.
   *
   * @throws QueueCommandException if the {@link Order} would change while the queue has jobs, or
   *     the key has another type
   */
  public void createOrAlter(QueueOptions options) {
    await(async.createOrAlter(options));
  }

  /**
   * Gives the queue its options and schedules, now or as soon as a server answers, and again
   * whenever the server has lost them. Returns at once. Call it before starting a worker, which
   * then takes no job before the options are set.
   *
   * @throws QueueCodecException if the payload of a schedule cannot be encoded
   */
  public Declaration declare(QueueDefinition<T> definition) {
    return async.pendingCalls().declarations().add(async, definition);
  }

  /**
   * Puts a job; waits while the queue is full.
   *
   * @return the job's ID
   * @throws QueueShutDownException if the queue is shut down, before or during the wait
   * @throws QueueCodecException if the payload cannot be encoded
   * @throws InterruptedException if interrupted before the job was accepted
   */
  public String put(T payload) throws InterruptedException {
    return awaitPut(async.start(payload));
  }

  /**
   * Like {@link #put(Object)}, with options.
   *
   * @return the job's ID; empty if nothing was put, because the ID of {@code options} is taken
   */
  public Optional<String> put(T payload, PutOptions options) throws InterruptedException {
    return awaitPut(async.start(payload, options));
  }

  /**
   * Like {@link #put(Object, PutOptions)}, with a limit for the wait.
   *
   * @throws QueueFullException if the queue was full until the timeout
   * @throws QueueTimeoutException if no server answered within the timeout, or within two seconds
   *     if that is longer
   */
  public Optional<String> put(T payload, PutOptions options, Duration timeout)
      throws InterruptedException {
    return awaitPut(async.start(payload, options, timeout));
  }

  /**
   * Puts a job without waiting.
   *
   * @return the job's ID
   * @throws QueueFullException if the queue is full
   * @throws QueueShutDownException if the queue is shut down
   */
  public String putNowait(T payload) {
    return await(async.putNowait(payload));
  }

  /** Like {@link #putNowait(Object)}, with options and the result of {@link #put}. */
  public Optional<String> putNowait(T payload, PutOptions options) {
    return await(async.putNowait(payload, options));
  }

  /**
   * Puts several jobs at once, in this order; waits until the queue has room for all of them.
   *
   * @return their IDs
   * @throws QueueShutDownException if the queue is shut down, before or during the wait
   * @throws QueueCommandException if there are more jobs than the queue can hold
   */
  public List<String> putAll(Collection<? extends T> payloads) throws InterruptedException {
    return putAll(payloads, PutOptions.defaults());
  }

  /** Like {@link #putAll(Collection)}, with options for every job. They must not contain an ID. */
  public List<String> putAll(Collection<? extends T> payloads, PutOptions options)
      throws InterruptedException {
    return awaitPut(async.startAll(payloads, options));
  }

  /**
   * Puts all jobs or none, without waiting.
   *
   * @return their IDs
   * @throws QueueFullException if the queue has no room for all of them
   * @throws QueueShutDownException if the queue is shut down
   */
  public List<String> putAllNowait(Collection<? extends T> payloads, PutOptions options) {
    return await(async.putAllNowait(payloads, options));
  }

  /**
   * Returns the next job; waits while there is none.
   *
   * @throws QueueShutDownException if the queue is shut down and empty
   * @throws NoSuchQueueException if the queue was deleted during the wait
   * @throws QueueCodecException if the payload cannot be decoded; the job counts as failed
   * @throws InterruptedException if interrupted before a job arrived
   */
  public Job<T> get() throws InterruptedException {
    return awaitInterruptibly(async.get());
  }

  /**
   * Like {@link #get()}, with a limit for the wait.
   *
   * @throws QueueEmptyException if no job arrived in time
   */
  public Job<T> get(Duration timeout) throws InterruptedException {
    return awaitInterruptibly(async.get(timeout));
  }

  /**
   * Returns one to {@code maxJobs} jobs: waits for the first like {@link #get()}, and adds those
   * that are ready.
   */
  public List<Job<T>> getBatch(int maxJobs) throws InterruptedException {
    return awaitInterruptibly(async.getBatch(maxJobs));
  }

  /**
   * Like {@link #getBatch(int)}, with a limit for the wait.
   *
   * @throws QueueEmptyException if no job arrived in time
   */
  public List<Job<T>> getBatch(int maxJobs, Duration timeout) throws InterruptedException {
    return awaitInterruptibly(async.getBatch(maxJobs, timeout));
  }

  /**
   * Returns the next job without waiting.
   *
   * @throws QueueEmptyException if no job is ready
   * @throws QueueShutDownException if the queue is shut down and empty
   * @throws QueueCodecException if the payload cannot be decoded; the job counts as failed
   */
  public Job<T> getNowait() {
    return await(async.getNowait());
  }

  /** Returns up to {@code maxJobs} jobs that are ready, possibly none. */
  public List<Job<T>> getBatchNowait(int maxJobs) {
    return await(async.getBatchNowait(maxJobs));
  }

  /**
   * Acknowledges a job, which removes it from the queue.
   *
   * @throws NotLeasedException if this delivery has expired, or the job is done already
   */
  public void taskDone(Job<?> job) {
    await(async.taskDone(job));
  }

  /** Like {@link #taskDone(Job)}, and stores a result for {@link #result}. */
  public void taskDone(Job<?> job, byte[] result) {
    await(async.taskDone(job, result));
  }

  /**
   * Acknowledges several jobs. If one of them is not leased to the caller, no job of its queue is
   * acknowledged.
   *
   * @throws NotLeasedException in that case, with the IDs of such jobs
   */
  public void taskDone(Collection<? extends Job<?>> jobs) {
    await(async.taskDone(jobs));
  }

  /**
   * Reports a failed attempt. The job is retried after the queue's backoff, or is dead after the
   * last attempt.
   *
   * @return the new state of the job
   * @throws NotLeasedException if this delivery has expired, or the job is done already
   */
  public JobState fail(Job<?> job) {
    return await(async.fail(job));
  }

  /** Like {@link #fail(Job)}, with options. */
  public JobState fail(Job<?> job, FailOptions options) {
    return await(async.fail(job, options));
  }

  /**
   * Returns a job to the head of the queue. The delivery does not count as an attempt.
   *
   * @throws NotLeasedException if this delivery has expired, or the job is done already
   */
  public void release(Job<?> job) {
    await(async.release(job));
  }

  /**
   * Restarts the lease of a job; a heartbeat for long work.
   *
   * @param lease time from now until it expires, in whole milliseconds
   * @throws NotLeasedException if this delivery has expired, or the job is done already
   */
  public void extend(Job<?> job, Duration lease) {
    await(async.extend(job, lease));
  }

  /**
   * Reports the progress of a job, for {@link #follow}. It does not extend the lease.
   *
   * @param percent from 0 to 100
   * @param message at most 1024 bytes; may be empty
   * @throws NotLeasedException if this delivery has expired, or the job was cancelled or is done
   */
  public void progress(Job<?> job, int percent, String message) {
    await(async.progress(job, percent, message));
  }

  /**
   * Returns the steps of a job, with the {@linkplain StepSupport#standard standard codecs}. Call it
   * in the handler of a {@link Worker}. It sends no command.
   *
   * @throws IllegalStateException if this thread does not run the job's handler
   * @throws DoNotRetryException if the handler takes batches, or the queue has no leases
   */
  public Steps steps(Job<?> job) {
    return steps(job, StepSupport.standard());
  }

  /** Like {@link #steps(Job)}, with other codecs. The first call for a delivery chooses them. */
  public Steps steps(Job<?> job, StepSupport support) {
    return Worker.steps(job, support);
  }

  /**
   * Sends a value to a job, for its {@link Steps#await} of that name. The job keeps a value that it
   * does not wait for yet. The first value counts, so the call is safe to repeat.
   *
   * @param value encoded by its class, with the {@linkplain StepSupport#standard standard codecs}
   * @return false if the name had a value already; after a lost connection, that may be this one
   * @throws NoSuchJobException if the job is unknown, or has finished without such a value
   * @throws NoSuchQueueException if the queue does not exist
   * @throws QueueCommandException with the code {@code TIMEDOUT} if the wait has timed out
   * @throws QueueCodecException if the value cannot be encoded
   */
  public boolean send(String id, String name, Object value) {
    return await(async.send(id, name, value));
  }

  /** Like {@link #send(String, String, Object)}, with a codec for the value. */
  public <V> boolean send(String id, String name, V value, Codec<V> codec) {
    return await(async.send(id, name, value, codec));
  }

  /**
   * Waits until a job is dead or finished, and passes its progress to a listener in the calling
   * thread. Of reports in quick succession the listener may get only the last.
   *
   * @return the final state of the job
   * @throws NoSuchJobException if the job is unknown, or has ended and is not kept
   * @throws InterruptedException if interrupted before that
   */
  public JobInfo<T> follow(String id, Consumer<Progress> listener) throws InterruptedException {
    long seen = 0;
    while (true) {
      JobInfo<T> job = awaitInterruptibly(async.follow(id, seen));
      Progress progress = job.progress().orElse(null);
      long reports = progress == null ? 0 : progress.reports();
      if (progress != null && reports != seen) {
        listener.accept(progress);
      }
      if (job.finished().isPresent() || job.state() == JobState.DEAD) {
        return job;
      }
      seen = reports;
    }
  }

  /**
   * Removes a job in any state. A {@link Worker} that runs it interrupts the handler within a
   * second. Its unfinished {@linkplain Steps#gather children} are cancelled too.
   *
   * @return whether there was such a job
   */
  public boolean cancel(String id) {
    return await(async.cancel(id));
  }

  /**
   * Changes a job that is ready or delayed. It keeps whatever is not given, also its attempts and
   * its backoff.
   *
   * @param payload null to keep it
   * @param changes any of {@link PutOptions#delay(Duration)}, counted from now, {@link
   *     PutOptions#priority(long)} and {@link PutOptions#reset}
   * @return whether there was such a job; false also while it runs
   * @throws IllegalArgumentException for any other option, or if there is nothing to change
   */
  public boolean update(String id, @Nullable T payload, PutOptions changes) {
    return await(async.update(id, payload, changes));
  }

  /**
   * Waits until every job is done or dead.
   *
   * @throws NoSuchQueueException if the queue does not exist, or was deleted during the wait
   * @throws InterruptedException if interrupted before that
   */
  public void join() throws InterruptedException {
    awaitInterruptibly(async.join());
  }

  /** Like {@link #join()}, with a limit for the wait; returns false after a timeout. */
  public boolean join(Duration timeout) throws InterruptedException {
    return awaitInterruptibly(async.join(timeout));
  }

  /**
   * Waits for the result with which a job is acknowledged.
   *
   * @return the result; empty if the job is not done after the timeout
   * @throws NoResultException if the job is dead, cancelled, or done without a result
   * @throws NoSuchJobException if the ID is unknown, or the queue has forgotten the job
   * @throws QueueTimeoutException if no server answers within ten seconds after the timeout
   */
  public Optional<byte[]> result(String id, Duration timeout) throws InterruptedException {
    return awaitInterruptibly(async.result(id, timeout));
  }

  /**
   * Shuts the queue down: new and waiting puts fail with {@link QueueShutDownException}. The
   * remaining jobs are still delivered; after that, gets fail as well.
   *
   * @param immediate whether to drop the jobs that were not delivered yet
   * @throws NoSuchQueueException if the queue does not exist
   */
  public void shutdown(boolean immediate) {
    await(async.shutdown(immediate));
  }

  /** The number of ready and delayed jobs; 0 if the queue does not exist. */
  public long size() {
    return await(async.size());
  }

  /** Administration and inspection of the queue. */
  public QueueAdmin<T> admin() {
    return new QueueAdmin<>(async);
  }

  static <R> R await(CompletableFuture<R> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw rethrown(e);
    }
  }

  /**
   * Waits for {@code future}. A result that arrives at the moment of an interrupt is returned, and
   * the thread stays interrupted.
   */
  static <R> R awaitInterruptibly(CompletableFuture<R> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw rethrown(e);
    } catch (InterruptedException e) {
      if (future.cancel(true)) {
        throw e;
      }
      Thread.currentThread().interrupt();
      return await(future);
    }
  }

  /**
   * Waits for a put. If it succeeds in spite of an interrupt, its ID is returned, and the thread
   * stays interrupted.
   */
  private static <R> R awaitPut(PutFuture<R> putter) throws InterruptedException {
    try {
      return putter.get();
    } catch (ExecutionException e) {
      throw rethrown(e);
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

  /** Copies the exception, so that its stack trace is the caller's. */
  private static RuntimeException rethrown(Exception wrapper) {
    Throwable cause = wrapper.getCause();
    if (cause instanceof QueueException problem) {
      return Replies.copyOf(problem);
    }
    return cause instanceof RuntimeException unexpected
        ? unexpected
        : new QueueException(String.valueOf(cause), cause);
  }

  @Override
  public String toString() {
    return async.toString();
  }
}
