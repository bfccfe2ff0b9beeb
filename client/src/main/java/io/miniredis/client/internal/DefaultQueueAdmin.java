package io.miniredis.client.internal;

import io.lettuce.core.protocol.CommandArgs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Administrates and inspects a queue, without blocking commands. The methods throw the same
 * exceptions as those of {@link Queue}.
 *
 * @param <T> the type of the payloads
 */
public final class QueueAdmin<T> {
  private static final int PAGE = 1000;

  private final SharedConnection link;
  private final byte[] key;
  private final Codec<T> codec;

  QueueAdmin(AsyncQueue<T> queue) {
    this.link = queue.pendingCalls().context().link();
    this.key = PendingCalls.key(queue.name());
    this.codec = queue.codec();
  }

  private CommandArgs<byte[], byte[]> arguments() {
    return Request.arguments().addKey(key);
  }

  /**
   * Returns the options and statistics of the queue.
   *
   * @throws NoSuchQueueException if the queue does not exist
   */
  public QueueInfo info() {
    return Queue.await(link.send(QueueCommands.info(key)));
  }

  /**
   * Stops the delivery of jobs until {@link #resume}. Puts and acknowledgements continue.
   *
   * @throws QueueShutDownException if the queue is shut down and has no job left to deliver
   * @throws NoSuchQueueException if the queue does not exist
   */
  public void pause() {
    Queue.await(link.send(QueueCommands.text(Keyword.PAUSE, arguments())));
  }

  /**
   * Like {@link #pause()}, but the server resumes the queue after a time. It never shortens another
   * pause.
   *
   * @param duration at least 1 ms, in whole milliseconds
   */
  public void pause(Duration duration) {
    Queue.await(link.send(QueueCommands.pause(key, null, duration)));
  }

  /**
   * Resumes the delivery of jobs.
   *
   * @throws QueueShutDownException if the queue is shut down, unless it is paused with jobs left: a
   *     shutdown is final
   * @throws NoSuchQueueException if the queue does not exist
   */
  public void resume() {
    Queue.await(link.send(QueueCommands.text(Keyword.RESUME, arguments())));
  }

  /**
   * Returns jobs in one state without removing them: ready jobs in the order of delivery, delayed
   * and leased ones by their due time, dead ones by their time of death. {@link #finished} lists
   * the others.
   *
   * @param start index of the first job, from 0
   * @param count maximum number of jobs
   */
  public List<JobInfo<T>> peek(JobState state, int start, int count) {
    CommandArgs<byte[], byte[]> arguments =
        arguments().add("STATE").add(state.name()).add(start).add(count);
    return Queue.await(link.send(new Request<>(Keyword.PEEK, arguments, true, this::jobs)));
  }

  private List<JobInfo<T>> jobs(@Nullable Object reply) {
    List<JobInfo<T>> jobs = new ArrayList<>();
    for (Object job : Replies.list(reply)) {
      jobs.add(new JobInfo<>(job, codec));
    }
    return jobs;
  }

  /**
   * Returns the finished jobs that the queue keeps, the newest first.
   *
   * @param start index of the first job, from 0
   * @param count maximum number of jobs
   * @see QueueOptions#results()
   */
  public List<JobInfo<T>> finished(int start, int count) {
    CommandArgs<byte[], byte[]> arguments =
        arguments().add("STATE").add("FINISHED").add(start).add(count);
    return Queue.await(link.send(new Request<>(Keyword.PEEK, arguments, true, this::jobs)));
  }

  /** Returns the consumers that hold a job, wait for one, or got one within the last minute. */
  public List<ConsumerInfo> consumers() {
    return Queue.await(
        link.send(
            new Request<>(
                Keyword.INFO,
                arguments().add("CONSUMERS"),
                true,
                reply -> Replies.list(reply).stream().map(ConsumerInfo::new).toList())));
  }

  /** Returns a job by its ID, also a finished one while the queue keeps it; else empty. */
  public Optional<JobInfo<T>> job(String id) {
    return Queue.await(
        link.send(
            new Request<>(
                Keyword.JOB, arguments().add(PendingCalls.key(id)), true, reply -> job(reply))));
  }

  private Optional<JobInfo<T>> job(@Nullable Object reply) {
    return reply == null ? Optional.empty() : Optional.of(new JobInfo<>(reply, codec));
  }

  /**
   * Returns the steps of a job in their order, also those of a finished job while the queue keeps
   * it.
   *
   * @throws NoSuchJobException if the job is unknown
   */
  public List<StepInfo> steps(String id) {
    return Queue.await(
        link.send(
            new Request<>(
                Keyword.STEPS,
                arguments().add(PendingCalls.key(id)),
                true,
                reply -> steps(id, reply))));
  }

  private List<StepInfo> steps(String id, @Nullable Object reply) {
    if (reply == null) {
      throw new NoSuchJobException("queue " + Replies.text(key) + " has no job " + id);
    }
    return Replies.list(reply).stream().map(StepInfo::new).toList();
  }

  /**
   * Makes a dead job ready again, with its attempts reset, or a delayed job ready at once.
   *
   * @return whether there was such a job
   * @throws QueueCommandException if the job would fail in the same way, and needs {@link
   *     #retryFrom}
   */
  public boolean retry(String id) {
    return Queue.await(
            link.send(QueueCommands.number(Keyword.RETRY, arguments().add(PendingCalls.key(id)))))
        > 0;
  }

  /**
   * Retries a dead job from one of its {@link #steps}. Earlier steps stay stored; this one and all
   * later ones run again. A gather with failed children repeats only those, if it is given the same
   * children.
   *
   * @return whether there was such a job
   * @throws QueueCommandException if the job is not dead, or has no such step
   */
  public boolean retryFrom(String id, String step) {
    CommandArgs<byte[], byte[]> arguments =
        arguments().add(PendingCalls.key(id)).add("FROM").add(PendingCalls.key(step));
    return Queue.await(link.send(new Request<>(Keyword.RETRY, arguments, false, Replies::number)))
        > 0;
  }

  /**
   * Makes all dead jobs ready again, except those that need {@link #retryFrom}; returns their
   * number.
   */
  public long retryAll() {
    return Queue.await(link.send(QueueCommands.number(Keyword.RETRY, arguments().add("ALL"))));
  }

  /**
   * Like {@link #retryFrom}, for all dead jobs whose {@linkplain JobInfo#failedStep failed step}
   * has this name; returns their number.
   */
  public long retryAllFrom(String step) {
    CommandArgs<byte[], byte[]> arguments =
        arguments().add("ALL").add("FROM").add(PendingCalls.key(step));
    return Queue.await(link.send(new Request<>(Keyword.RETRY, arguments, false, Replies::number)));
  }

  /** Removes all ready, delayed and dead jobs; returns their number. */
  public long purge() {
    return Queue.await(link.send(QueueCommands.number(Keyword.PURGE, arguments())));
  }

  /** Removes all jobs in one state; returns their number. */
  public long purge(JobState state) {
    return Queue.await(
        link.send(QueueCommands.number(Keyword.PURGE, arguments().add("STATE").add(state.name()))));
  }

  /**
   * Returns the state of a job group; all counts are 0 if it has no jobs.
   *
   * @throws NoSuchQueueException if the queue does not exist
   */
  public GroupInfo group(String name) {
    return Queue.await(link.send(new Request<>(Keyword.INFO, ofGroup(name), true, GroupInfo::new)));
  }

  /**
   * Returns the job groups that have jobs or are paused, in no order. The stream fetches them in
   * pages as it is consumed. A group that exists all the while comes at least once, rarely twice.
   */
  public Stream<GroupInfo> groups() {
    return scan(Keyword.GROUPS, null).map(GroupInfo::new);
  }

  /** Like {@link #groups}, for the IDs of a group's unfinished and dead jobs. */
  public Stream<String> jobsOfGroup(String name) {
    return scan(Keyword.PEEK, Objects.requireNonNull(name)).map(Replies::text);
  }

  private Stream<@Nullable Object> scan(Keyword keyword, @Nullable String group) {
    return Stream.iterate(
            Optional.of(page(keyword, "0", group)),
            Optional::isPresent,
            last ->
                last.map(Page::cursor)
                    .filter(next -> !next.equals("0"))
                    .map(next -> page(keyword, next, group)))
        .flatMap(page -> page.orElseThrow().elements.stream());
  }

  private record Page(String cursor, List<@Nullable Object> elements) {}

  private Page page(Keyword keyword, String cursor, @Nullable String group) {
    CommandArgs<byte[], byte[]> arguments =
        keyword == Keyword.PEEK ? arguments().add("CURSOR") : arguments();
    arguments.add(cursor).add("COUNT").add(PAGE);
    if (group != null) {
      arguments.add("GROUP").add(PendingCalls.key(group));
    }
    List<@Nullable Object> reply =
        Queue.await(link.send(new Request<>(keyword, arguments, true, Replies::list)));
    return new Page(Replies.text(reply.get(0)), Replies.list(reply.get(1)));
  }

  /** Like {@link #pause()}, for one job group, which need not have jobs yet. */
  public void pauseGroup(String name) {
    Queue.await(link.send(QueueCommands.text(Keyword.PAUSE, ofGroup(name))));
  }

  /** Like {@link #pause(Duration)}, for one job group. */
  public void pauseGroup(String name, Duration duration) {
    Queue.await(link.send(QueueCommands.pause(key, Objects.requireNonNull(name), duration)));
  }

  /** Ends the pause of a job group. {@link #resume} does not. */
  public void resumeGroup(String name) {
    Queue.await(link.send(QueueCommands.text(Keyword.RESUME, ofGroup(name))));
  }

  /** Removes the ready, delayed and dead jobs of a job group; returns their number. */
  public long purgeGroup(String name) {
    return Queue.await(link.send(QueueCommands.number(Keyword.PURGE, ofGroup(name))));
  }

  /** Removes the jobs of a job group that are in one state; returns their number. */
  public long purgeGroup(String name, JobState state) {
    return Queue.await(
        link.send(
            QueueCommands.number(Keyword.PURGE, ofGroup(name).add("STATE").add(state.name()))));
  }

  /** A null name must not select the whole queue. */
  private CommandArgs<byte[], byte[]> ofGroup(String name) {
    return QueueCommands.arguments(key, Objects.requireNonNull(name, "the name of the job group"));
  }

  /** Like {@link #repeat(String, Duration, Object, RepeatOptions)}, with the default options. */
  public void repeat(String name, Duration every, T payload) {
    repeat(name, every, payload, RepeatOptions.defaults());
  }

  /**
   * Puts a job periodically, for the first time after {@code every}. Replaces an earlier schedule
   * of the same name. A time is skipped while the previous job is ready or runs; one that has
   * failed is retried then.
   *
   * @param every the interval, in whole milliseconds
   * @throws QueueShutDownException if the queue is shut down
   * @throws IllegalArgumentException if {@code options} have a time zone
   */
  public void repeat(String name, Duration every, T payload, RepeatOptions options) {
    store(Schedule.every(name, every, payload, options));
  }

  /** Like {@link #repeatByCron(String, String, Object, RepeatOptions)}, in UTC. */
  public void repeatByCron(String name, String cron, T payload) {
    repeatByCron(name, cron, payload, RepeatOptions.defaults());
  }

  /**
   * Like {@link #repeat}, with a cron expression.
   *
   * @param cron six fields or a macro as for Spring's {@code CronExpression}: {@code 0 0 4 * *
   *     MON-FRI}; or five fields as in crontab(5)
   * @throws QueueCommandException if the expression is invalid
   */
  public void repeatByCron(String name, String cron, T payload, RepeatOptions options) {
    store(Schedule.byCron(name, cron, payload, options));
  }

  private void store(Schedule<T> schedule) {
    Queue.await(link.send(schedule.request(key, schedule.encodePayload(codec), false)));
  }

  /** The periodic jobs, in no particular order. */
  public List<RepeatInfo<T>> repeats() {
    return Queue.await(link.send(QueueCommands.repeats(key, codec)));
  }

  /**
   * Ends a periodic job. A job that was put already stays.
   *
   * @return whether there was a schedule of this name
   */
  public boolean unrepeat(String name) {
    return Queue.await(link.send(QueueCommands.unrepeat(key, name))) > 0;
  }
}
