package io.miniredis.client;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a job.
 *
 * @param <T> the type of the payload
 */
public final class JobInfo<T> {
  private final String id;
  private final JobState state;
  private final byte[] bytes;
  private final Codec<T> codec;
  private final int deliveries;
  private final long priority;
  private final Instant put;
  private final Optional<Duration> dueIn;
  private final Optional<String> error;
  private final Optional<String> group;
  private final Optional<Integer> maxDeliveries;
  private final Optional<Duration> timeLimit;
  private final Optional<String> origin;
  private final Optional<String> consumer;
  private final Optional<Progress> progress;
  private final List<JobAttempt> attempts;
  private final Optional<Instant> finished;
  private final Optional<WaitReason> waitsFor;
  private final Optional<String> blockedBy;
  private final Optional<String> waitsIn;
  private final Optional<String> fullQueue;
  private final Optional<String> noWorker;
  private final Optional<String> failedStep;
  private final List<String> sent;

  JobInfo(@Nullable Object reply, Codec<T> codec) {
    QueueInfo.Facts facts = new QueueInfo.Facts(reply);
    long due = facts.number("due-in");
    id = facts.text("id");
    state = JobState.valueOf(facts.text("state").toUpperCase(Locale.ROOT));
    bytes = facts.get("payload") == null ? new byte[0] : Replies.bytes(facts.get("payload"));
    this.codec = codec;
    deliveries = (int) facts.number("deliveries");
    priority = facts.number("priority");
    put = Instant.ofEpochMilli(facts.number("put"));
    dueIn = due < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(due));
    error = facts.optional("error");
    group = facts.optional("group");
    waitsFor = WaitReason.read(facts);
    blockedBy = facts.optional("blocked-by");
    waitsIn = facts.optional("waits-in");
    fullQueue = facts.optional("full-queue");
    noWorker = facts.optional("no-worker");
    failedStep = facts.optional("failed-step");
    sent = facts.get("sent") == null ? List.of() : List.copyOf(Replies.texts(facts.get("sent")));
    maxDeliveries = facts.optional("maxdeliveries").map(Integer::valueOf);
    timeLimit = facts.optional("timelimit").map(Long::valueOf).map(Duration::ofMillis);
    origin = facts.optional("origin");
    consumer = facts.optional("consumer");
    progress = Progress.read(facts);
    attempts =
        facts.get("attempts") == null
            ? List.of()
            : Replies.list(facts.get("attempts")).stream().map(JobAttempt::new).toList();
    finished =
        facts.optional("finished").map(millis -> Instant.ofEpochMilli(Long.parseLong(millis)));
  }

  /** The ID, unique in the queue. */
  public String id() {
    return id;
  }

  /** The state, or the outcome of a finished job. */
  public JobState state() {
    return state;
  }

  /** The encoded payload; empty for a finished job. */
  public byte[] bytes() {
    return bytes;
  }

  /** The codec for {@link #payload}. */
  public Codec<T> codec() {
    return codec;
  }

  /** The number of deliveries so far. */
  public int deliveries() {
    return deliveries;
  }

  /** The priority; 0 unless the queue has {@link Order#PRIORITY}. */
  public long priority() {
    return priority;
  }

  /** The time of the put, in whole milliseconds. */
  public Instant put() {
    return put;
  }

  /**
   * The time until a delayed or sleeping job is ready, until a wait times out, or until the lease
   * of a leased one expires.
   */
  public Optional<Duration> dueIn() {
    return dueIn;
  }

  /** The error of the last failed attempt. */
  public Optional<String> error() {
    return error;
  }

  /** The {@linkplain PutOptions#group(String) job group}. */
  public Optional<String> group() {
    return group;
  }

  /** The {@linkplain PutOptions#maxDeliveries(int) limit of deliveries} that its put has set. */
  public Optional<Integer> maxDeliveries() {
    return maxDeliveries;
  }

  /** The {@linkplain PutOptions#timeLimit(Duration) time limit} that its put has set. */
  public Optional<Duration> timeLimit() {
    return timeLimit;
  }

  /** The queue from which a dead letter comes. */
  public Optional<String> origin() {
    return origin;
  }

  /** The consumer that holds the lease, or has held it until the job's end. */
  public Optional<String> consumer() {
    return consumer;
  }

  /** The last report of its consumer. */
  public Optional<Progress> progress() {
    return progress;
  }

  /** The last ten failed deliveries and the final one, the oldest first. */
  public List<JobAttempt> attempts() {
    return attempts;
  }

  /** The time at which the job left the queue; empty while it is there. */
  public Optional<Instant> finished() {
    return finished;
  }

  /**
   * Returns the decoded payload.
   *
   * @throws QueueCodecException if it cannot be decoded; {@link #bytes} is still available
   * @throws IllegalStateException if the job is finished: the queue keeps no payload then
   */
  public T payload() {
    if (finished.isPresent()) {
      throw new IllegalStateException("job " + id + " is finished, and its payload is not kept");
    }
    try {
      return codec.decode(bytes);
    } catch (Exception e) {
      throw new QueueCodecException("cannot decode job " + id + ": " + e.getMessage(), e);
    }
  }

  /** What a suspended job waits for, or why the group of a ready job delivers nothing. */
  public Optional<WaitReason> waitsFor() {
    return waitsFor;
  }

  /** The ID of a job that the group of a ready job waits for. */
  public Optional<String> blockedBy() {
    return blockedBy;
  }

  /** The name of the step in which a suspended job waits. */
  public Optional<String> waitsIn() {
    return waitsIn;
  }

  /** The queue that has no room for the job's children, with {@link WaitReason#MAXSIZE}. */
  public Optional<String> fullQueue() {
    return fullQueue;
  }

  /** A queue that the job waits for and that has no worker. It shows within ten seconds. */
  public Optional<String> noWorker() {
    return noWorker;
  }

  /** The step in which the last delivery has failed, for {@link QueueAdmin#retryFrom}. */
  public Optional<String> failedStep() {
    return failedStep;
  }

  /** The names of the {@linkplain Queue#send sent} values that the job has not awaited yet. */
  public List<String> sent() {
    return sent;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof JobInfo<?> that && components().equals(that.components());
  }

  @Override
  public int hashCode() {
    return components().hashCode();
  }

  @Override
  public String toString() {
    return components().toString();
  }

  private Components components() {
    return new Components(
        "JobInfo",
        "id",
        id,
        "state",
        state,
        "bytes",
        bytes,
        "deliveries",
        deliveries,
        "priority",
        priority,
        "put",
        put,
        "dueIn",
        dueIn,
        "error",
        error,
        "group",
        group,
        "maxDeliveries",
        maxDeliveries,
        "timeLimit",
        timeLimit,
        "origin",
        origin,
        "consumer",
        consumer,
        "progress",
        progress,
        "attempts",
        attempts,
        "finished",
        finished,
        "waitsFor",
        waitsFor,
        "blockedBy",
        blockedBy,
        "waitsIn",
        waitsIn,
        "fullQueue",
        fullQueue,
        "noWorker",
        noWorker,
        "failedStep",
        failedStep,
        "sent",
        sent);
  }
}
