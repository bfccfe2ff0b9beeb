package io.miniredis.client;

import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How a child of {@link Steps#gatherSettled} has ended.
 *
 * @param <R> the type of the result
 */
public final class ChildOutcome<R> {
  /** The ways in which a child ends. */
  public enum State {
    /** Acknowledged by its worker. */
    DONE,
    /** Failed permanently, or its parent had no room for its result. */
    DEAD,
    /** Cancelled, purged, or dropped by a shutdown of its queue. */
    CANCELLED,
    /** Its queue was deleted, renamed or replaced. */
    LOST,
    /** Unfinished at the timeout of the gather, and therefore cancelled. */
    TIMEOUT
  }

  private final String queue;
  private final String id;
  private final State state;
  private final @Nullable R result;
  private final @Nullable String error;

  ChildOutcome(String queue, String id, State state, @Nullable R result, @Nullable String error) {
    this.queue = queue;
    this.id = id;
    this.state = state;
    this.result = result;
    this.error = error;
  }

  /** The name of the child's queue. */
  public String queue() {
    return queue;
  }

  /** The ID of the child in its queue; "0" if the gather timed out before there was room for it. */
  public String id() {
    return id;
  }

  /** How it has ended. */
  public State state() {
    return state;
  }

  /** Whether the state is {@link State#DONE}. */
  public boolean isDone() {
    return state == State.DONE;
  }

  /** The result; empty unless the child is done and has returned one. */
  public Optional<R> result() {
    return Optional.ofNullable(result);
  }

  /** The first line of the last error of a dead child, cut at 256 bytes. */
  public Optional<String> error() {
    return Optional.ofNullable(error);
  }

  @Override
  public String toString() {
    return "job "
        + id
        + (state == State.TIMEOUT
            ? " has timed out"
            : " is " + state.name().toLowerCase(Locale.ROOT))
        + (error == null ? "" : ": " + error);
  }
}
