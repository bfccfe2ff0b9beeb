package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.queue.value.history.FinishedJob;
import io.miniredis.server.queue.value.history.RevokedLeases;

/**
 * The kinds of entries in which a queue saves its state other than jobs, such as results and
 * pauses. An entry has a key, a value and a time; times inside the value are relative.
 */
public enum QueueEntry {
  /** A {@link FinishedJob}, by its id. */
  FINISHED,
  /** A recently used job id, kept so that another put with it is recognized as a duplicate. */
  RECENT_ID,
  /** The result of a job, by its id. */
  RESULT,
  /**
   * The queue's replicated clock, which timestamps jobs that become ready or dead. It is stored as
   * the entry's time; the key and value are empty.
   */
  CLOCK,
  /**
   * The highest automatic id of deleted queues, after which this queue's ids continue. It is stored
   * as the entry's value; the key and time are unused.
   */
  INHERITED_ID,
  /** The number of deliveries at the entry's time, for the queue's rate limit. */
  RATE,
  /**
   * The recent deliveries that count towards a job group's rate limit. The key is the group's name.
   */
  GROUP_RATE,

  /** The receipt from which a repeated put is answered. The key is the put's idempotency token. */
  TOKEN,

  /**
   * How many runs a repeating job has skipped, by its name. The entry follows that job, and has no
   * time.
   */
  SKIPPED,

  /** The name of a repeating job that was removed. No value and no time. */
  UNREPEATED,
  /** The end of the pause of the queue. No key and no value. */
  PAUSE_END,
  /**
   * A paused job group. The key is its name, and the time is the end of the pause, or 0 if it is
   * indefinite. The value is empty.
   */
  GROUP_PAUSE,
  /**
   * A job group that has reached its rate limit. The key is its name, and the time is when it may
   * deliver again. The value is empty.
   */
  GROUP_THROTTLE,
  /**
   * Children that must still be cancelled, since their parent is gone. The entry has no key and no
   * time.
   */
  ORPHANS,

  /** The job group of the preceding {@link #RECENT_ID}, by that id. It has no time. */
  ID_GROUP,

  /** The job group of the preceding {@link #RESULT}, by its id. It has no time. */
  RESULT_GROUP,

  /**
   * One of the {@link RevokedLeases}. The key is the hash of the job's id, and the time is the end
   * of the lease. The value is empty.
   */
  REVOKED_LEASE,
  /** The {@code GroupSettings} of a job group, by its name. It has no time. */
  GROUP_SETTINGS,
  /** The cost of the deliveries at the entry's time, for COSTRATE. */
  COST_RATE,
  /** The virtual time of the {@link GroupTurns} of a priority, which is the key. It has no time. */
  TURN_CLOCK
}
