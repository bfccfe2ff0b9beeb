package io.miniredis.client;

import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * How a wait for a value has ended: for the {@linkplain Queue#result result} of a job, for a
 * {@linkplain Steps#gatherSettled child}, or for a {@linkplain Steps#await(String, Codec, Duration)
 * sent value}. Unlike an {@code Optional}, it tells null from a timeout.
 *
 * @param <V> the type of the value
 */
public interface Outcome<V extends @Nullable Object> {
  /** The ways in which a wait ends. */
  enum State {
    /** The job was acknowledged, or the value was sent. */
    DONE,
    /** The job has failed permanently, or its parent had no room for its result. */
    DEAD,
    /**
     * The job was cancelled or purged, or dropped at the end of its time to live or by a shutdown.
     */
    CANCELLED,
    /** The child's queue was deleted, renamed or replaced. */
    LOST,
    /** The timeout came first. That cancels a child; any other job goes on. */
    TIMEOUT,
    /** Sent by a newer server, and not known to this client. */
    UNKNOWN
  }

  /** The name of the job's queue. */
  String queue();

  /** The ID of the job; "0" for a child whose gather timed out before there was room for it. */
  String id();

  /** How the wait has ended. */
  State state();

  /** Whether the state is {@link State#DONE}. */
  boolean isDone();

  /**
   * Returns the value, which is null if the job has returned none, or null was sent.
   *
   * @throws NoSuchElementException unless the state is {@link State#DONE}, with the reason
   * @throws ChildFailedException in its place, for a child
   */
  @NullUnmarked
  V orElseThrow();

  /** The first line of the last error of a dead job; that of a child is cut at 256 bytes. */
  Optional<String> error();
}
