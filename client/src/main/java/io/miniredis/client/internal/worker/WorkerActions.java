package io.miniredis.client.internal.worker;

import java.util.List;

/**
 * What {@link WorkerState} can decide. The actions of one event run in their order, in the thread
 * of that event and without the lock, so those of another thread's event may overtake them.
 */
interface WorkerActions {
  /**
   * One Q.GET.
   *
   * @param number counts the worker's fetches, from 1
   * @param count the jobs that the worker takes in any case; with 0, the command does not block
   * @param prefetch further jobs, if the server finds that they may wait for a slot
   * @param wasIdle whether the worker held no job that could still return to the queue
   */
  record Fetch(long number, int count, int prefetch, long sentAt, boolean wasIdle) {}

  /** The time limits of a job. */
  enum Limit {
    OF_WORKER,
    OF_SERVER,
    GRACE
  }

  /** Sends Q.GET. Its end is {@code onFetched} or {@code onFetchFailed}. */
  void fetch(Fetch fetch);

  /** Makes a fetch end soon, if necessary without jobs. */
  void cancelFetch(Fetch fetch);

  /** Starts a thread, which calls {@code onThreadFree}; else {@code onThreadNotStarted} follows. */
  void startThread();

  /** Sends Q.EXTEND for each job. */
  void renew(List<LeasedJob> jobs, long sentAt);

  /** Sends Q.CHECK. Its end is {@code onChecked}. */
  void check(List<LeasedJob> jobs);

  /** Puts jobs back at the heads of their queues, in this order. Its end is {@code onReleased}. */
  void release(List<LeasedJob> jobs);

  /** Interrupts the handler of a job. */
  void interrupt(LeasedJob job);

  /** Interrupts the running {@code onDead} hooks. */
  void interruptHooks();

  /** Interrupts the handler of a job whose lease is lost, and logs the reason. */
  void abortLost(LeasedJob job);

  /** Fails a job with its handler's stack trace, and interrupts the handler. */
  void timeOut(LeasedJob job, Limit limit);

  /**
   * Ends the retries of the commands that store a job's work, and makes the job dead.
   *
   * @param wasUnfinished whether its handler had not ended, and must be interrupted
   */
  void giveUp(LeasedJob job, Limit limit, boolean wasUnfinished);

  /** Logs that a job without a lease will never run. */
  void logDiscarded(LeasedJob job);

  /** Tells those who wait for the worker that it has ended. */
  void end();

  /** Tells the client that an ended worker needs its connections no more. May be repeated. */
  void allAnswered();
}
