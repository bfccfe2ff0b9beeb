package io.miniredis.server.queue.cron;

/** The fields of a {@link CronExpression} in one of its dialects, with their time zone. */
interface CronFields {
  long NEVER = Long.MAX_VALUE;

  /**
   * The next matching time after a time, both in milliseconds since the epoch; or {@link #NEVER}.
   */
  long next(long after);

  boolean matchesEveryHour();
}
