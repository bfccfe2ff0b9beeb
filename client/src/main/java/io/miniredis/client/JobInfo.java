package io.miniredis.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a job.
 *
 * @param bytes the encoded payload; empty for a finished job
 * @param codec the codec for {@link #payload}
 * @param deliveries number of deliveries so far
 * @param priority 0 unless the queue has {@link Order#PRIORITY}
 * @param put time of the put, in whole milliseconds
 * @param dueIn time until a delayed job is ready, or until the lease of a leased one expires
 * @param error the error of the last failed attempt
 * @param group the job group, whose jobs are delivered one at a time
 * @param origin the queue from which a dead letter comes
 * @param consumer the consumer that holds the lease, or has held it until the job's end
 * @param progress the last report of its consumer
 * @param attempts the last ten failed deliveries and the final one, the oldest first
 * @param finished time at which the job left the queue; empty while it is there
 * @param <T> the type of the payload
 */
public record JobInfo<T>(
    String id,
    JobState state,
    byte[] bytes,
    Codec<T> codec,
    int deliveries,
    long priority,
    Instant put,
    Optional<Duration> dueIn,
    Optional<String> error,
    Optional<String> group,
    Optional<String> origin,
    Optional<String> consumer,
    Optional<Progress> progress,
    List<JobAttempt> attempts,
    Optional<Instant> finished) {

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

  static <T> JobInfo<T> read(@Nullable Object reply, Codec<T> codec) {
    QueueInfo.Facts facts = new QueueInfo.Facts(reply);
    long due = facts.number("due-in");
    return new JobInfo<>(
        facts.text("id"),
        JobState.valueOf(facts.text("state").toUpperCase(Locale.ROOT)),
        facts.get("payload") == null ? new byte[0] : Replies.bytes(facts.get("payload")),
        codec,
        (int) facts.number("deliveries"),
        facts.number("priority"),
        Instant.ofEpochMilli(facts.number("put")),
        due < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(due)),
        facts.optional("error"),
        facts.optional("group"),
        facts.optional("origin"),
        facts.optional("consumer"),
        Progress.read(facts),
        facts.get("attempts") == null
            ? List.of()
            : Replies.list(facts.get("attempts")).stream().map(JobAttempt::read).toList(),
        facts.optional("finished").map(millis -> Instant.ofEpochMilli(Long.parseLong(millis))));
  }

  /** Compares the encoded payloads by their content, and leaves out the codecs. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof JobInfo<?> that && Arrays.deepEquals(parts(), that.parts());
  }

  @Override
  public int hashCode() {
    return Arrays.deepHashCode(parts());
  }

  private Object[] parts() {
    return new Object[] {
      id,
      state,
      bytes,
      deliveries,
      priority,
      put,
      dueIn,
      error,
      group,
      origin,
      consumer,
      progress,
      attempts,
      finished
    };
  }

  @Override
  public String toString() {
    return "JobInfo[id="
        + id
        + ", state="
        + state
        + ", bytes="
        + bytes.length
        + ", deliveries="
        + deliveries
        + ", priority="
        + priority
        + ", put="
        + put
        + ", dueIn="
        + dueIn
        + ", error="
        + error
        + ", group="
        + group
        + ", origin="
        + origin
        + ", consumer="
        + consumer
        + ", progress="
        + progress
        + ", attempts="
        + attempts
        + ", finished="
        + finished
        + "]";
  }
}
