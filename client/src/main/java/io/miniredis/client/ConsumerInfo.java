package io.miniredis.client;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A consumer of a queue. {@link JobInfo#consumer} names the one that holds a job. */
public final class ConsumerInfo {
  private final String name;
  private final int leased;
  private final boolean waiting;
  private final Optional<Duration> idle;

  ConsumerInfo(@Nullable Object reply) {
    QueueInfo.Facts facts = new QueueInfo.Facts(reply);
    name = facts.text("name");
    leased = (int) facts.number("leased");
    waiting = facts.number("waiting") > 0;
    idle = Optional.of(facts.millis("idle")).filter(idle -> !idle.isNegative());
  }

  /**
   * The {@linkplain WorkerBuilder#name name of a worker}; for other consumers the name of the
   * connection, or {@code client-} with its ID.
   */
  public String name() {
    return name;
  }

  /** The number of jobs that it holds. */
  public int leased() {
    return leased;
  }

  /** Whether it waits for a job. */
  public boolean waiting() {
    return waiting;
  }

  /** The time since its last delivery; empty if the queue knows of none. */
  public Optional<Duration> idle() {
    return idle;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ConsumerInfo that && components().equals(that.components());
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
        "ConsumerInfo", "name", name, "leased", leased, "waiting", waiting, "idle", idle);
  }
}
