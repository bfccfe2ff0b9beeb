package io.miniredis.client;

/** What a dead job means for its job group: see {@link QueueOptions#withGroupDead(GroupDead)}. */
public enum GroupDead {
  /** The group goes on without it. */
  SKIP,
  /** Strict order: the group waits until the job is retried, and then runs first, or is removed. */
  HOLD,
  /** Sent by a newer server, and not known to this client. */
  UNKNOWN
}
