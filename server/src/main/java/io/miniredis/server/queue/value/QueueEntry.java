package io.miniredis.server.queue.value;

/** The kinds of entries that a queue keeps for a time. Times within their values are relative. */
public enum QueueEntry {
  /** A {@link FinishedJob}, by its id. */
  FINISHED,
  /** An id that counts as a duplicate. */
  RECENT_ID,
  /** The result of a job, by its id. */
  RESULT,
  /** The last tick that the log has given the queue. No key and no value. */
  CLOCK,
  /** The last automatic id of the deleted queues, unless the queue has passed it. Only a value. */
  INHERITED_ID,
  /** A number of deliveries for the queue's rate limit; the entry's time is theirs. */
  RATE,
  /** The deliveries for the rate limit of a group, by its name. */
  GROUP_RATE,

  /** The receipt of a put, by its token. */
  TOKEN,

  /** The number of times that the repeating job of a name has skipped, after that job. No time. */
  SKIPPED,

  /** The name of a repeating job that was removed. No value and no time. */
  UNREPEATED,
  /** The end of the pause of the queue. No key and no value. */
  PAUSE_END,
  /** The pause of a group, by its name, with its end or 0. No value. */
  GROUP_PAUSE,
  /** The time until which the group of a name waits for its rate limit. No value. */
  GROUP_THROTTLE,
  /** {@link QueueFlows.Orphans}. No key and no time. */
  ORPHANS
}
