package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.options.QueueOptions;
import io.miniredis.server.value.bytes.Slice;

/**
 * Receives the whole contents of a queue: first the options; then jobs, recent ids, results and
 * repeating jobs. Times are in ticks. Slices are valid during the call only.
 */
public interface QueueVisitor {
  /**
   * The queue is paused. This constant and the following ones are the bits of {@code flags} in
   * {@link #queue}.
   */
  int PAUSED = 1;

  int SHUT_DOWN = 2;
  int EMPTIED = 4;
  int IMPLICIT = 8;

  /**
   * Jobs and entries are visited in no particular order, so a visitor that needs their order must
   * sort them.
   */
  int UNORDERED = 16;

  /**
   * Receives the queue's options, flags and counters, before any other content.
   *
   * @param lastId the last number used as an id
   * @param lastDelivery the number of the last lease
   * @param totals the counters of {@link QueueStats}
   */
  void queue(QueueOptions options, long lastId, long lastDelivery, int flags, long[] totals);

  /**
   * Receives a job, which is valid only during the call. The pending replacement of a leased job
   * has the same id, and is visited after that job.
   */
  void job(QueueJob job);

  /**
   * Receives an optional attribute of the job last passed to {@link #job}. The job's error is not
   * an attribute: it is part of the job.
   */
  void attribute(JobAttribute attribute, Slice value);

  /**
   * Receives a piece of the queue's other state, such as a result, a finished job or a pause.
   * {@code kind} defines the meaning of the key, the value and the time.
   */
  void entry(QueueEntry kind, Slice key, Slice value, long time);

  /**
   * Receives one of the queue's repeating jobs.
   *
   * @param at the time of its next run: a tick, or for cron milliseconds since the epoch
   * @param pending the id of the last job that it has put, or empty
   */
  void repeat(Slice name, Slice payload, RepeatSchedule schedule, long at, Slice pending);

  /** The end of the contents. */
  default void end() {}
}
