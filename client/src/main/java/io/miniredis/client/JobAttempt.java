package io.miniredis.client;

import io.miniredis.client.internal.Fields;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** A delivery of a job that has ended. */
public final class JobAttempt extends Reply {

  JobAttempt(Fields fields) {
    super(fields);
  }

  /** The time of the delivery, in whole milliseconds. */
  public Instant started() {
    return Instant.ofEpochMilli(fields.number("started"));
  }

  /** The time until the server learned of its end. */
  public Duration duration() {
    return Duration.ofMillis(fields.number("duration"));
  }

  /** The first 512 bytes of its error; empty if there was none. */
  public Optional<String> error() {
    return fields.optional("error");
  }
}
