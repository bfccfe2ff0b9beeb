package io.miniredis.client;

import io.miniredis.client.internal.Fields;
import java.time.Instant;
import java.util.Optional;

/**
 * A step of a job, from {@link QueueAdmin#steps}. Times are in whole milliseconds.
 *
 * <p><b>Experimental:</b> flows may change in a minor release.
 */
public final class StepInfo extends Reply {

  StepInfo(Fields fields) {
    super(fields);
  }

  /** The name that the handler has given it. */
  public String name() {
    return fields.text("name");
  }

  /** The kind of step. */
  public Type type() {
    return Fields.constant(fields.text("type"), Type.UNKNOWN);
  }

  /** Whether it waits, or how it has ended. */
  public State state() {
    return Fields.constant(fields.text("outcome"), State.UNKNOWN);
  }

  /**
   * When it began. For a value, that is the end of the step before, or the start of the delivery.
   */
  public Instant started() {
    return Instant.ofEpochMilli(fields.number("started"));
  }

  /** When it ended; empty while it waits. */
  public Optional<Instant> ended() {
    return fields.instant("ended");
  }

  /** The number of children of a gather; else 0. */
  public long children() {
    return fields.count("children");
  }

  /** The number of children that have not ended. */
  public long unfinished() {
    return fields.count("unfinished");
  }

  /** The number of children that have ended and are not done. */
  public long failed() {
    return fields.count("failed");
  }

  /** The kinds of steps. */
  public enum Type {
    /** From {@link Steps#run} or {@link Steps#save}. */
    VALUE,
    /** From {@link Steps#sleep}. */
    SLEEP,
    /** From {@link Steps#gather} or {@link Steps#gatherSettled}. */
    GATHER,
    /** From {@link Steps#await}. */
    AWAIT,
    /** Sent by a newer server, and not known to this client. */
    UNKNOWN
  }

  /** The states of a step. */
  public enum State {
    /** The job is suspended in it. */
    WAITING,
    /** It has succeeded. */
    DONE,
    /** Its work or one of its children has failed. */
    FAILED,
    /** Its timeout has ended it. */
    TIMEOUT,
    /** The job has ended while it waited. */
    CANCELLED,
    /** Sent by a newer server, and not known to this client. */
    UNKNOWN
  }
}
