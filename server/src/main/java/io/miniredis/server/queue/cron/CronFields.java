package io.miniredis.server.queue.cron;

import java.time.ZonedDateTime;
import org.jspecify.annotations.Nullable;

/** The fields of a {@link CronExpression} in one of its dialects. */
interface CronFields {
  /**
   * The next matching time after a time, in that time's zone; null if there is none. Unless the
   * fields match every hour, a time that the zone skips or repeats may match never or twice.
   */
  @Nullable ZonedDateTime next(ZonedDateTime after);

  boolean matchesEveryHour();
}
