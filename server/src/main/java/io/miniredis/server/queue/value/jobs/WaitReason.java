package io.miniredis.server.queue.value.jobs;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** Why a queue or a job group delivers no job. */
public enum WaitReason {
  /** The queue or group is paused. */
  PAUSE,
  /** The job group is blocked by one of its dead jobs, as the option GROUPDEAD HOLD requires. */
  DEAD,
  /** The queue or group already has as many leased jobs as MAXLEASED or GROUPLEASED allows. */
  LEASE,
  /** The next job of an ordered group is delayed, which holds up the jobs behind it. */
  RETRY,
  /** A job of an ordered group is suspended. */
  SUSPENSION,
  /** The queue or group has reached its rate limit, RATE or GROUPRATE. */
  RATE,
  /** GROUPACTIVE jobs of the group have begun, and the ready ones have not. */
  ACTIVE,
  /** The cost of the queue's next job does not fit into COSTRATE. */
  COST,
  /**
   * The queue's next job is a suspected poison job, since its lease once expired. It is held back
   * to keep it apart from other suspects.
   */
  ISOLATION,
  /** The queue has ready jobs, but all belong to job groups that may not deliver now. */
  GROUP,
  /** Memory is short, and the ready jobs wait for older flows to end. */
  MEMORY;

  /** The reasons that can apply to a job group. */
  public static Set<WaitReason> ofGroups() {
    return EnumSet.of(PAUSE, DEAD, LEASE, RETRY, SUSPENSION, RATE, ACTIVE, MEMORY);
  }

  private final String label = name().toLowerCase(Locale.ROOT);

  /** The name in commands and replies. */
  public String label() {
    return label;
  }
}
