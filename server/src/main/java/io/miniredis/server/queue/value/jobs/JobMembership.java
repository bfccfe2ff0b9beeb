package io.miniredis.server.queue.value.jobs;

/** The membership of a job in a group. The members of a group are linked in rings. */
public final class JobMembership {
  static final int BYTES = 32;

  /** Where a job is, as its group sees it. */
  public enum Place {
    /**
     * The job has no position in its group yet: it is new, or is the pending replacement of a
     * leased job.
     */
    NONE,
    /**
     * The job replaces a removed job that was at the front of the group, and is about to take that
     * position.
     */
    HEIR,
    /**
     * The job is ready and next in its group, so it is in the queue's ready list, where consumers
     * can take it.
     */
    OFFERED,
    /**
     * The job is ready, but still waits in its group's {@link JobLine} instead of the queue's ready
     * list.
     */
    IN_LINE,
    /** Delayed without having reached the front of its group, so it blocks no other job. */
    SCHEDULED,
    /**
     * Delayed after it reached the front of its group, since it failed or was postponed. In an
     * ordered group, later jobs wait for it.
     */
    RETRYING,
    LEASED,
    SUSPENDED,
    DEAD
  }

  public final JobGroup group;
  final QueueJob job;
  public Place place = Place.NONE;
  JobMembership previous = this;
  JobMembership next = this;

  JobMembership(JobGroup group, QueueJob job) {
    this.group = group;
    this.job = job;
  }
}
