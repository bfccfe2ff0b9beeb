package io.miniredis.server.queue.value.jobs;

import java.util.Locale;

/** The way in which a finished job has left its queue. */
public enum JobOutcome {
  DONE,
  CANCELLED,
  /** The job was not delivered within its TTL. */
  STALE,
  /** The dead job has moved to the dead-letter queue. */
  MOVED,
  /** The dead job was deleted for its age, or for the number of dead jobs. */
  DISCARDED;

  /** The name in replies. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
