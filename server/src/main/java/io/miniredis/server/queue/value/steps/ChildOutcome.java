package io.miniredis.server.queue.value.steps;

import java.util.Locale;

/** The status of a child job, as recorded in its parent's gather. */
public enum ChildOutcome {
  UNFINISHED,
  DONE,
  /** The child is dead, or there was no room for its result. */
  DEAD,
  /** The child was removed before it was done: cancelled, purged or dropped by a shutdown. */
  CANCELLED,
  /** The child has vanished with its queue, which was deleted, renamed or replaced. */
  LOST,
  /** The gather has timed out before the child ended, which cancels it. */
  TIMEOUT;

  private final String label = name().toLowerCase(Locale.ROOT);

  /** The name in replies. */
  public String label() {
    return label;
  }

  boolean isFailure() {
    return this != UNFINISHED && this != DONE;
  }
}
