package io.miniredis.client;

/** The awaited job has ended without a result. For a dead job, the message has its last error. */
public final class NoResultException extends QueueException {
  private static final long serialVersionUID = 1;

  /** How the job has ended. */
  private final JobState state;

  /** Creates the exception with a message and the {@link #state}. */
  public NoResultException(String message, JobState state) {
    super(message);
    this.state = state;
  }

  /**
   * How the job has ended: {@link JobState#DONE}; {@link JobState#DEAD}, also in the dead-letter
   * queue; or {@link JobState#CANCELLED}, also at the end of its time to live.
   */
  public JobState state() {
    return state;
  }
}
