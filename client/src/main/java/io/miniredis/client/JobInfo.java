package io.miniredis.client;

import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.LogText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a job.
 *
 * @param <T> the type of the payload
 */
public final class JobInfo<T> extends Reply {

  private final Codec<T> codec;

  JobInfo(Fields fields, Codec<T> codec) {
    super(fields);
    this.codec = codec;
  }

  /** The ID, unique in the queue. */
  public String id() {
    return fields.text("id");
  }

  /** The state, or the outcome of a finished job. */
  public JobState state() {
    return Fields.constant(fields.text("state"), JobState.UNKNOWN);
  }

  /** The encoded payload; empty for a finished job. */
  public byte[] bytes() {
    return fields.bytes("payload");
  }

  /** The number of deliveries so far. */
  public int deliveries() {
    return (int) fields.number("deliveries");
  }

  /** The priority; 0 unless the queue has {@link QueueOrder#PRIORITY}. */
  public long priority() {
    return fields.number("priority");
  }

  /** The time of the put, in whole milliseconds. */
  public Instant putAt() {
    return Instant.ofEpochMilli(fields.number("put"));
  }

  /**
   * The time until a delayed or sleeping job is ready, until a wait times out, or until the lease
   * of a leased one expires.
   */
  public Optional<Duration> dueIn() {
    return fields.duration("due-in");
  }

  /** The error of the last failed attempt. */
  public Optional<String> error() {
    return fields.optional("error");
  }

  /** The {@linkplain PutOptions#withGroup(String) job group}. */
  public Optional<String> group() {
    return fields.optional("group");
  }

  /**
   * The {@linkplain PutOptions#withMaxDeliveries(int) limit of deliveries} that its put has set.
   */
  public Optional<Integer> maxDeliveries() {
    return fields.optional("maxdeliveries").map(Integer::valueOf);
  }

  /** The {@linkplain PutOptions#withTimeLimit(Duration) time limit} that its put has set. */
  public Optional<Duration> timeLimit() {
    return fields.duration("timelimit");
  }

  /** The {@linkplain PutOptions#withCost cost}; empty if it is 1, or the job is finished. */
  public Optional<Integer> cost() {
    return fields.optional("cost").map(Integer::valueOf);
  }

  /** The queue from which a dead letter comes. */
  public Optional<String> origin() {
    return fields.optional("origin");
  }

  /** The consumer that holds the lease, or has held it until the job's end. */
  public Optional<String> consumer() {
    return fields.optional("consumer");
  }

  /**
   * The last report of its consumer. Without one, a job that waits in a gather has the percentage
   * of its children that have ended.
   */
  public Optional<Progress> progress() {
    return fields
        .optional("progress-message")
        .map(any -> new Progress(fields.startingWith("progress")));
  }

  /** The last ten failed deliveries and the final one, the oldest first. */
  public List<JobAttempt> attempts() {
    return fields.maps("attempts").stream().map(JobAttempt::new).toList();
  }

  /** The time at which the job left the queue; empty while it is there. */
  public Optional<Instant> finishedAt() {
    return fields.instant("finished");
  }

  /**
   * Returns the decoded payload.
   *
   * @throws QueueCodecException if it cannot be decoded; {@link #bytes} is still available
   * @throws IllegalStateException if the job is finished: the queue keeps no payload then
   */
  public T payload() {
    if (finishedAt().isPresent()) {
      throw new IllegalStateException(
          "job " + LogText.escape(id()) + " is finished, and its payload is not kept");
    }
    try {
      return codec.decode(bytes());
    } catch (Exception e) {
      throw Codecs.cannotDecode("job " + id(), e);
    }
  }

  /** What a suspended job waits for, or why a ready job is held back. */
  public Optional<WaitReason> waitsFor() {
    return fields.waitReason();
  }

  /** The ID of a job that the group of a ready job waits for. */
  public Optional<String> blockedBy() {
    return fields.optional("blocked-by");
  }

  /** The name of the step in which a suspended job waits. */
  public Optional<String> waitsIn() {
    return fields.optional("waits-in");
  }

  /** The number of children, if the job's last step is a gather; else 0. */
  public long children() {
    return fields.count("children");
  }

  /** The number of its {@link #children} that have not ended. */
  public long childrenUnfinished() {
    return fields.count("children-unfinished");
  }

  /** The number of its {@link #children} that have ended without success. */
  public long childrenFailed() {
    return fields.count("children-failed");
  }

  /** The queue that has no room for the job's children, with {@link WaitReason#MAXSIZE}. */
  public Optional<String> fullQueue() {
    return fields.optional("full-queue");
  }

  /** A queue that the job waits for and that has no worker. It shows within ten seconds. */
  public Optional<String> noWorker() {
    return fields.optional("no-worker");
  }

  /** The step in which the last delivery has failed, for {@link QueueAdmin#retryFrom}. */
  public Optional<String> failedStep() {
    return fields.optional("failed-step");
  }

  /** The names of the {@linkplain Queue#send sent} values that the job has not awaited yet. */
  public List<String> sent() {
    return fields.texts("sent");
  }
}
