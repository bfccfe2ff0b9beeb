package io.miniredis.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Administrates and inspects a queue, without blocking commands. The methods throw the same
 * exceptions as those of {@link Queue}.
 *
 * @param <T> the type of the payloads
 */
public interface QueueAdmin<T> {

  /**
   * Returns the options and statistics of the queue.
   *
   * @throws NoSuchQueueException if the queue does not exist
   */
  QueueInfo info();

  /**
   * Stops the delivery of jobs until {@link #resume}. Puts and acknowledgements continue.
   *
   * @throws QueueShutDownException if the queue is shut down and has no job left to deliver
   * @throws NoSuchQueueException if the queue does not exist
   */
  void pause();

  /**
   * Like {@link #pause()}, but the server resumes the queue after a time. It never shortens another
   * pause.
   *
   * @param duration at least 1 ms, in whole milliseconds
   */
  void pause(Duration duration);

  /**
   * Resumes the delivery of jobs.
   *
   * @throws QueueShutDownException if the queue is shut down, unless it is paused with jobs left: a
   *     shutdown is final
   * @throws NoSuchQueueException if the queue does not exist
   */
  void resume();

  /**
   * Returns jobs in one state without removing them: ready jobs in the order of delivery, delayed
   * and leased ones by their due time, dead ones by their time of death. {@link #finished} lists
   * the others.
   *
   * @param start index of the first job, from 0
   * @param count maximum number of jobs
   */
  List<JobInfo<T>> peek(JobState state, int start, int count);

  /**
   * Returns the finished jobs that the queue keeps, the newest first.
   *
   * @param start index of the first job, from 0
   * @param count maximum number of jobs
   * @see QueueOptions#results()
   */
  List<JobInfo<T>> finished(int start, int count);

  /** Returns the consumers that hold a job, wait for one, or got one within the last minute. */
  List<ConsumerInfo> consumers();

  /** Returns a job by its ID, also a finished one while the queue keeps it; else empty. */
  Optional<JobInfo<T>> job(String id);

  /**
   * Returns the steps of a job in their order, also those of a finished job while the queue keeps
   * it.
   *
   * @throws NoSuchJobException if the job is unknown
   */
  List<StepInfo> steps(String id);

  /**
   * Makes a dead job ready again, with its attempts reset, or a delayed job ready at once.
   *
   * @return whether there was such a job
   * @throws QueueCommandException if the job would fail in the same way, and needs {@link
   *     #retryFrom}
   */
  boolean retry(String id);

  /**
   * Retries a dead job from one of its {@link #steps}. Earlier steps stay stored; this one and all
   * later ones run again. A gather with failed children repeats only those, if it is given the same
   * children.
   *
   * @return whether there was such a job
   * @throws QueueCommandException if the job is not dead, or has no such step
   */
  boolean retryFrom(String id, String step);

  /**
   * Makes all dead jobs ready again, except those that need {@link #retryFrom}; returns their
   * number.
   *
   * <p>The server retries a large backlog in steps, while the client's other calls go on. If that
   * outlasts the timeout of the URI, the call throws, and the server continues.
   */
  long retryAll();

  /**
   * Like {@link #retryFrom}, for all dead jobs whose {@linkplain JobInfo#failedStep failed step}
   * has this name; returns their number.
   */
  long retryAllFrom(String step);

  /**
   * Ends the backoff of all failed jobs, as after an outage; returns their number. A job that was
   * put with a delay keeps it.
   */
  long wakeAll();

  /** Removes all ready, delayed and dead jobs; returns their number. */
  long purge();

  /** Removes all jobs in one state; returns their number. */
  long purge(JobState state);

  /**
   * Returns the state of a job group; all counts are 0 if it has no jobs.
   *
   * @throws NoSuchQueueException if the queue does not exist
   */
  GroupInfo group(String name);

  /**
   * Returns the job groups that have jobs, a pause or options of their own, in no order. The stream
   * fetches them in pages as it is consumed. A group that exists all the while comes at least once,
   * rarely twice.
   */
  Stream<GroupInfo> groups();

  /** Like {@link #groups}, but only those with {@linkplain GroupInfo#options their own options}. */
  Stream<GroupInfo> alteredGroups();

  /**
   * Gives a job group its own limits or a weight. Options that are not set keep their values. They
   * stay while the group has no jobs, and when the queue is declared again.
   *
   * @throws NoSuchQueueException if the queue does not exist
   * @throws QueueCommandException if a value is out of range; nothing is changed then
   * @throws IllegalArgumentException if no option is set
   */
  void alterGroup(String name, GroupOptions options);

  /**
   * Removes all options of a job group, which then has the limits of the queue and a weight of 1.
   *
   * @throws NoSuchQueueException if the queue does not exist
   */
  void resetGroup(String name);

  /**
   * Returns the IDs of a group's ready, delayed, leased, suspended and dead jobs, each state in the
   * order of {@link #peek}. All are fetched before it returns, so the caller may retry or cancel
   * them one by one. If the group changes during the call, some may come last instead.
   */
  Stream<String> jobsOfGroup(String name);

  /**
   * Like {@link #retryAll}, for the dead jobs or dead letters of one job group. They return in the
   * order of their deaths, behind the group's waiting jobs.
   */
  long retryGroup(String name);

  /**
   * Like {@link #retryGroup(String)}, in a shared dead-letter queue.
   *
   * @param origin the queue whose dead letters return
   */
  long retryGroup(String name, String origin);

  /** Like {@link #wakeAll}, for one job group. */
  long wakeGroup(String name);

  /** Like {@link #pause()}, for one job group, which need not have jobs yet. */
  void pauseGroup(String name);

  /** Like {@link #pause(Duration)}, for one job group. */
  void pauseGroup(String name, Duration duration);

  /** Ends the pause of a job group. {@link #resume} does not. */
  void resumeGroup(String name);

  /** Removes the ready, delayed and dead jobs of a job group; returns their number. */
  long purgeGroup(String name);

  /** Removes the jobs of a job group that are in one state; returns their number. */
  long purgeGroup(String name, JobState state);

  /**
   * Removes all jobs of a job group, with their history, results, steps and deduplication IDs, and
   * the group's own options. A running job ends as after {@link Queue#cancel}. Dead letters in
   * another queue stay.
   *
   * @return the number of unfinished and dead jobs that were removed
   */
  long eraseGroup(String name);

  /** Like {@link #repeat(String, Duration, Object, RepeatOptions)}, with the default options. */
  void repeat(String name, Duration every, T payload);

  /**
   * Puts a job periodically, for the first time after {@code every}. Replaces an earlier schedule
   * of the same name. A time is skipped while the previous job is ready or runs; one that has
   * failed is retried then.
   *
   * @param every the interval, in whole milliseconds
   * @throws QueueShutDownException if the queue is shut down
   * @throws IllegalArgumentException if {@code options} have a time zone
   */
  void repeat(String name, Duration every, T payload, RepeatOptions options);

  /** Like {@link #repeatByCron(String, String, Object, RepeatOptions)}, in UTC. */
  void repeatByCron(String name, String cron, T payload);

  /**
   * Like {@link #repeat}, with a cron expression.
   *
   * @param cron six fields or a macro as for Spring's {@code CronExpression}: {@code 0 0 4 * *
   *     MON-FRI}; or five fields as in crontab(5)
   * @throws QueueCommandException if the expression is invalid
   */
  void repeatByCron(String name, String cron, T payload, RepeatOptions options);

  /** The periodic jobs, in no particular order. */
  List<RepeatInfo<T>> repeats();

  /**
   * Ends a periodic job. A job that was put already stays.
   *
   * @return whether there was a schedule of this name
   */
  boolean unrepeat(String name);
}
