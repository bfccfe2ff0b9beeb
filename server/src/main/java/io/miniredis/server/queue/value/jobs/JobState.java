package io.miniredis.server.queue.value.jobs;

import java.util.Locale;

/** The state of a job. */
public enum JobState {
  /** Ready to be taken. */
  READY,
  /** Becomes ready at a time. */
  DELAYED,
  /** Taken by a consumer, until the lease ends. */
  LEASED,
  /** Failed permanently: it has reached the maximum number of deliveries, or failed with DEAD. */
  DEAD,
  /**
   * The job sleeps, awaits a value or waits for its children, and holds no lease. See {@link
   * QueueFlows}.
   */
  SUSPENDED;

  private final String label = name().toLowerCase(Locale.ROOT);

  /** The name in commands and replies. */
  public String label() {
    return label;
  }
}
