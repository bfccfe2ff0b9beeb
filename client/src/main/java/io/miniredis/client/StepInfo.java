package io.miniredis.client;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A step of a job, from {@link QueueAdmin#steps}. Times are in whole milliseconds. */
public final class StepInfo {
  private final String name;
  private final String type;
  private final String outcome;
  private final Instant started;
  private final Optional<Instant> ended;
  private final long children;
  private final long unfinished;
  private final long failed;

  StepInfo(@Nullable Object reply) {
    QueueInfo.Facts facts = new QueueInfo.Facts(reply);
    name = facts.text("name");
    type = facts.text("type");
    outcome = facts.text("outcome");
    started = Instant.ofEpochMilli(facts.number("started"));
    ended = Optional.of(facts.number("ended")).filter(at -> at >= 0).map(Instant::ofEpochMilli);
    children = facts.optional("children").map(Long::valueOf).orElse(0L);
    unfinished = facts.optional("unfinished").map(Long::valueOf).orElse(0L);
    failed = facts.optional("failed").map(Long::valueOf).orElse(0L);
  }

  /** The name that the handler has given it. */
  public String name() {
    return name;
  }

  /** One of {@code value}, {@code sleep}, {@code gather} and {@code await}. */
  public String type() {
    return type;
  }

  /**
   * One of {@code waiting}, {@code done}, {@code failed}, {@code timeout} and {@code cancelled}.
   */
  public String outcome() {
    return outcome;
  }

  /**
   * When it began. For a value, that is the end of the step before, or the start of the delivery.
   */
  public Instant started() {
    return started;
  }

  /** When it ended; empty while it waits. */
  public Optional<Instant> ended() {
    return ended;
  }

  /** The number of children of a gather; else 0. */
  public long children() {
    return children;
  }

  /** The number of children that have not ended. */
  public long unfinished() {
    return unfinished;
  }

  /** The number of children that have ended and are not done. */
  public long failed() {
    return failed;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StepInfo that && components().equals(that.components());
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
        "StepInfo",
        "name",
        name,
        "type",
        type,
        "outcome",
        outcome,
        "started",
        started,
        "ended",
        ended,
        "children",
        children,
        "unfinished",
        unfinished,
        "failed",
        failed);
  }
}
