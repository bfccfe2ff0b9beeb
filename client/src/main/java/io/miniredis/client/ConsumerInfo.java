package io.miniredis.client;

import io.miniredis.client.internal.Fields;
import java.time.Duration;
import java.util.Optional;

/** A consumer of a queue. {@link JobInfo#consumer} names the one that holds a job. */
public final class ConsumerInfo extends Reply {

  ConsumerInfo(Fields fields) {
    super(fields);
  }

  /**
   * The {@linkplain WorkerBuilder#name name of a worker}; for other consumers the name of the
   * connection, or {@code client-} with its ID.
   */
  public String name() {
    return fields.text("name");
  }

  /** The number of jobs that it holds. */
  public int leased() {
    return (int) fields.number("leased");
  }

  /** Whether it waits for a job. */
  public boolean waiting() {
    return fields.flag("waiting");
  }

  /** The time since its last delivery; empty if the queue knows of none. */
  public Optional<Duration> idle() {
    return fields.duration("idle");
  }
}
