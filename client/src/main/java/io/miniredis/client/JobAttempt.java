package io.miniredis.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A delivery of a job that has ended. */
public final class JobAttempt {
  private final Instant started;
  private final Duration duration;
  private final Optional<String> error;

  JobAttempt(@Nullable Object reply) {
    QueueInfo.Facts facts = new QueueInfo.Facts(reply);
    started = Instant.ofEpochMilli(facts.number("started"));
    duration = facts.millis("duration");
    error = facts.optional("error");
  }

  /** The time of the delivery, in whole milliseconds. */
  public Instant started() {
    return started;
  }

  /** The time until the server learned of its end. */
  public Duration duration() {
    return duration;
  }

  /** The first 512 bytes of its error; empty if there was none. */
  public Optional<String> error() {
    return error;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof JobAttempt that && components().equals(that.components());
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
    return new Components("JobAttempt", "started", started, "duration", duration, "error", error);
  }
}
