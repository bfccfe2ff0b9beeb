package io.miniredis.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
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
 * calls end with the server's reply. The {@linkplain io.miniredis.client package} has the rules for
 * timeouts and lost connections. A call throws a {@link QueueConnectionException} if its outcome is
 * unknown, and a {@link QueueCommandException} for any other error of the server. An
 * acknowledgement is repeated until it is answered, even after its caller has got that exception.
 *
 * @param <T> the type of the payloads
 */
public interface Queue<T> {

  /** The same queue with futures. */
  AsyncQueue<T> async();

  /** The key of the queue. */
  String name();

  /**
   * Returns the same queue with another lease for the jobs that it delivers.
   *
   * @param lease at least 1 ms, in whole milliseconds
   */
  Queue<T> withLease(Duration lease);

  /**
   * Returns the same queue with delivery at most once: the server acknowledges a job when it
   * delivers it. The job is lost if this program or its connection fails before it was processed.
   */
  Queue<T> atMostOnce();

  /**
   * Creates the queue. Does nothing if it exists with these options.
   *
   * @throws QueueCommandException if it was created with other options, or the key has another type
   * @throws QueueShutDownException if the queue is shut down and has no job left to deliver
   */
  void create(QueueOptions options);

  /**
   * Creates the queue, or sets these options of the existing one; for programs whose options change
   * with a deployment.
   *
   * @throws QueueCommandException if the {@link QueueOrder} would change while the queue has jobs,
   *     or the key has another type
   */
  void createOrAlter(QueueOptions options);

  /**
   * Gives the queue its options and schedules, now or as soon as a server answers, and again
   * whenever the server has lost them. Returns at once. Call it before starting a worker, which
   * then takes no job before the options are set.
   *
   * @param definition called at once, as in {@code queue -> queue.options(options)}
   * @throws QueueCodecException if the payload of a schedule cannot be encoded
   */
  Declaration declare(Consumer<QueueDefinition<T>> definition);

  /**
   * Puts a job; waits while the queue or the job group is full.
   *
   * @return the job's ID
   * @throws QueueShutDownException if the queue is shut down, before or during the wait
   * @throws QueueCodecException if the payload cannot be encoded
   * @throws InterruptedException if interrupted before the job was accepted
   */
  String put(T payload) throws InterruptedException;

  /**
   * Like {@link #put(Object)}, with options.
   *
   * @return the job's ID, also if nothing was put because a job has the ID of {@code options}
   *     already
   */
  String put(T payload, PutOptions options) throws InterruptedException;

  /**
   * Like {@link #put(Object, PutOptions)}, with a limit for the wait.
   *
   * @throws QueueFullException if the queue or the job group was full until the timeout
   * @throws QueueConnectionException if no server answered within the timeout, or within two
   *     seconds if that is longer
   */
  String put(T payload, PutOptions options, Duration timeout) throws InterruptedException;

  /**
   * Like {@link #put(Object, PutOptions)} with an {@linkplain PutOptions#withId ID}, and reports
   * whether that was free.
   *
   * @return false if nothing was put, because a job has this ID, or had it within {@link
   *     QueueOptions#dedup()}
   * @throws IllegalArgumentException if {@code options} have an ID too
   */
  boolean putIfAbsent(String id, T payload, PutOptions options) throws InterruptedException;

  /**
   * Puts a job without waiting.
   *
   * @return the job's ID
   * @throws QueueFullException if the queue or the job group is full
   * @throws QueueShutDownException if the queue is shut down
   */
  String putNowait(T payload);

  /** Like {@link #putNowait(Object)}, with options. */
  String putNowait(T payload, PutOptions options);

  /**
   * Puts several jobs at once, in this order; waits until the queue has room for all of them.
   *
   * @return their IDs
   * @throws QueueShutDownException if the queue is shut down, before or during the wait
   * @throws QueueCommandException if there are more jobs than the queue can hold
   */
  List<String> putAll(Collection<? extends T> payloads) throws InterruptedException;

  /**
   * Like {@link #putAll(Collection)}, with options for every job. They may have {@linkplain
   * PutOptions#withIds an ID} and {@linkplain PutOptions#withCosts a cost} for each.
   *
   * @throws IdTakenException if one of the IDs is taken
   * @throws IllegalArgumentException if the options have a single ID, or another number of IDs or
   *     costs than there are payloads
   */
  List<String> putAll(Collection<? extends T> payloads, PutOptions options)
      throws InterruptedException;

  /**
   * Puts all jobs or none, without waiting.
   *
   * @return their IDs
   * @throws QueueFullException if the queue has no room for all of them
   * @throws QueueShutDownException if the queue is shut down
   */
  List<String> putAllNowait(Collection<? extends T> payloads, PutOptions options);

  /**
   * Returns the next job; waits while there is none.
   *
   * @throws QueueShutDownException if the queue is shut down and empty
   * @throws NoSuchQueueException if the queue was deleted during the wait
   * @throws QueueCodecException if the payload cannot be decoded; the job counts as failed
   * @throws InterruptedException if interrupted before a job arrived
   */
  Job<T> get() throws InterruptedException;

  /**
   * Like {@link #get()}, with a limit for the wait.
   *
   * @throws QueueEmptyException if no job arrived in time
   */
  Job<T> get(Duration timeout) throws InterruptedException;

  /**
   * Returns one to {@code maxJobs} jobs: waits for the first like {@link #get()}, and adds those
   * that are ready.
   */
  List<Job<T>> getBatch(int maxJobs) throws InterruptedException;

  /**
   * Like {@link #getBatch(int)}, with a limit for the wait.
   *
   * @throws QueueEmptyException if no job arrived in time
   */
  List<Job<T>> getBatch(int maxJobs, Duration timeout) throws InterruptedException;

  /**
   * Returns the next job without waiting.
   *
   * @throws QueueEmptyException if no job is ready
   * @throws QueueShutDownException if the queue is shut down and empty
   * @throws QueueCodecException if the payload cannot be decoded; the job counts as failed
   */
  Job<T> getNowait();

  /** Returns up to {@code maxJobs} jobs that are ready, possibly none. */
  List<Job<T>> getBatchNowait(int maxJobs);

  /**
   * Acknowledges a job, which removes it from the queue.
   *
   * @throws NotLeasedException if this delivery has expired, or the job is done already
   */
  void taskDone(Job<?> job);

  /** Like {@link #taskDone(Job)}, and stores a result for {@link #result}. */
  <R> void taskDone(Job<?> job, @Nullable R result, Codec<R> codec);

  /**
   * Acknowledges several jobs. If one of them is not leased to the caller, no job of its queue is
   * acknowledged.
   *
   * @throws NotLeasedException in that case, with the IDs of such jobs
   */
  void taskDone(Collection<? extends Job<?>> jobs);

  /**
   * Reports a failed attempt. The job is retried after the queue's backoff, or is dead after the
   * last attempt.
   *
   * @return the new state of the job
   * @throws NotLeasedException if this delivery has expired, or the job is done already
   */
  JobState fail(Job<?> job);

  /** Like {@link #fail(Job)}, with options. */
  JobState fail(Job<?> job, FailOptions options);

  /**
   * Returns a job to the head of the queue. The delivery does not count as an attempt.
   *
   * @throws NotLeasedException if this delivery has expired, or the job is done already
   */
  void release(Job<?> job);

  /**
   * Restarts the lease of a job; a heartbeat for long work.
   *
   * @param lease time from now until it expires, in whole milliseconds
   * @throws NotLeasedException if this delivery has expired, or the job is done already
   */
  void extend(Job<?> job, Duration lease);

  /**
   * Reports the progress of a job, for {@link #follow}. It does not extend the lease.
   *
   * @param percent from 0 to 100
   * @param message at most 1024 bytes; may be empty
   * @throws NotLeasedException if this delivery has expired, or the job was cancelled or is done
   */
  void progress(Job<?> job, int percent, String message);

  /**
   * Sends a value to a job, for its {@link Steps#await} of that name. The job keeps a value that it
   * does not wait for yet. The first value counts, so the call is safe to repeat.
   *
   * <p><b>Experimental:</b> flows may change in a minor release.
   *
   * @param id the ID of the job
   * @param codec the one that the job awaits the value with
   * @throws QueueCodecException if the value cannot be encoded
   */
  <V> SendResult send(String id, String name, @Nullable V value, Codec<V> codec);

  /**
   * Waits until a job is dead or finished, and passes its progress to a listener in the calling
   * thread. Of reports in quick succession the listener may get only the last. For a job that waits
   * in a {@linkplain Steps#gather gather} and has reported nothing itself, the progress is the
   * percentage of its children that have ended.
   *
   * @return the final state of the job
   * @throws NoSuchJobException if the job is unknown, or has ended and is not kept
   * @throws InterruptedException if interrupted before that
   */
  JobInfo<T> follow(String id, Consumer<Progress> listener) throws InterruptedException;

  /**
   * Removes a job in any state. A {@link Worker} that runs it interrupts the handler within a
   * second. Its unfinished {@linkplain Steps#gather children} are cancelled too.
   *
   * @return whether there was such a job
   */
  boolean cancel(String id);

  /**
   * Changes a job that is ready or delayed. It keeps whatever is not given, also its attempts and
   * its backoff.
   *
   * @param changes called at once, as in {@code job -> job.payload(newer).priority(1)}
   * @return whether there was such a job; false also while it runs
   * @throws IllegalArgumentException if there is nothing to change
   */
  boolean update(String id, Consumer<JobUpdate<T>> changes);

  /**
   * Waits until every job is done or dead.
   *
   * @throws NoSuchQueueException if the queue does not exist, or was deleted during the wait
   * @throws InterruptedException if interrupted before that
   */
  void join() throws InterruptedException;

  /**
   * Like {@link #join()}, with a limit for the wait.
   *
   * @return false if jobs are unfinished at the timeout
   * @throws QueueConnectionException if no server answers within ten seconds after the timeout
   */
  boolean join(Duration timeout) throws InterruptedException;

  /**
   * Waits until a job has ended, as in {@code queue.result(id, codec, timeout).orElseThrow()}. The
   * queue keeps results for {@link QueueOptions#results()}.
   *
   * @param codec the one that the {@linkplain Worker#builder(Queue, Codec, ResultHandler) worker}
   *     encodes results with
   * @return the result, or that the job is dead, cancelled, or unfinished at the timeout
   * @throws NoSuchJobException if the ID is unknown, or the queue has forgotten the job
   * @throws QueueCodecException if the result cannot be decoded
   * @throws QueueConnectionException if no server answers within ten seconds after the timeout
   */
  <R> Outcome<R> result(String id, Codec<R> codec, Duration timeout) throws InterruptedException;

  /**
   * Shuts the queue down: new and waiting puts fail with {@link QueueShutDownException}. The
   * remaining jobs are still delivered; after that, gets fail as well.
   *
   * @param immediate whether to drop the jobs that were not delivered yet
   * @throws NoSuchQueueException if the queue does not exist
   */
  void shutdown(boolean immediate);

  /** The number of ready and delayed jobs; 0 if the queue does not exist. */
  long size();

  /** Administration and inspection of the queue. */
  QueueAdmin<T> admin();
}
