package io.miniredis.client;

/** Why a queue or a job group delivers no job, or why a job is held back or suspended. */
public enum WaitReason {
  /** It is paused. */
  PAUSE,
  /** A dead job holds the group, in a queue with {@link GroupDead#HOLD}. */
  DEAD,
  /** It has reached {@link QueueOptions#maxLeased()} or {@link QueueOptions#groupLeased()}. */
  LEASE,
  /** The job whose turn it is in an ordered group has failed, or was postponed. */
  RETRY,
  /** The job whose turn it is in an ordered group is suspended. */
  SUSPENSION,
  /** It has reached its rate limit. */
  RATE,
  /** The next job of the queue has lost a lease, and is kept apart. */
  ISOLATION,
  /** All ready jobs of the queue wait for their groups. */
  GROUP,
  /** Memory is short: the queue or the group holds back deliveries, or the job's gather waits. */
  MEMORY,
  /** The job's gather waits for room in {@link JobInfo#fullQueue}. */
  MAXSIZE,
  /** The job waits for its children to end. */
  CHILDREN,
  /** The job waits in {@link Steps#await}. */
  VALUE,
  /** The job waits in {@link Steps#sleep}. */
  SLEEP,
  /** The group has reached its {@link QueueOptions#groupActive()}. */
  ACTIVE,
  /** The next job of the queue does not fit into its {@link QueueOptions#costRate()}. */
  COST,
  /** Sent by a newer server, and not known to this client. */
  UNKNOWN
}
