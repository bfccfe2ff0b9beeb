package io.miniredis.server.queue.value.jobs;

/** The timer for a job's TTL. The job is dropped if it has not been delivered by then. */
public final class JobExpiry extends QueueNode {
  static final int BYTES = 40;

  private final QueueJob job;

  JobExpiry(QueueJob job, long at) {
    super(NO_RECORD);
    this.job = job;
    due = at;
  }

  /** The job, which is ready or delayed when this timer is due. */
  public QueueJob job() {
    return job;
  }
}
