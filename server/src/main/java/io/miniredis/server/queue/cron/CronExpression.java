package io.miniredis.server.queue.cron;

import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A schedule by the calendar: {@linkplain CrontabFields five fields} as in crontab(5), {@linkplain
 * SpringCronFields six fields} as in Spring, or one of Spring's macros: {@code @hourly},
 * {@code @daily}, {@code @midnight}, {@code @weekly}, {@code @monthly}, {@code @yearly},
 * {@code @annually}. {@code CRON_TZ=Europe/Berlin} and a space in front choose a time zone instead
 * of UTC.
 */
public final class CronExpression {
  private static final Map<String, String> MACROS =
      Map.of(
          "@hourly", "0 0 * * * *",
          "@daily", "0 0 0 * * *",
          "@midnight", "0 0 0 * * *",
          "@weekly", "0 0 0 * * 0",
          "@monthly", "0 0 0 1 * *",
          "@yearly", "0 0 0 1 1 *",
          "@annually", "0 0 0 1 1 *");
  private static final int MAX_LENGTH = 1024;
  private static final long MINUTE = 60_000;
  private static final String ZONE = "CRON_TZ=";

  private final CronFields fields;

  private CronExpression(CronFields fields) {
    this.fields = fields;
  }

  /**
   * Returns {@code expression} with a {@code CRON_TZ=} prefix for {@code zone}, replacing any such
   * prefix that it had.
   */
  public static String in(String zone, String expression) {
    return ZONE + zone + ' ' + withoutZone(expression);
  }

  /** The time zone of an expression. */
  public static String zone(String text) {
    return text.startsWith(ZONE) ? text.substring(ZONE.length(), text.indexOf(' ')) : "UTC";
  }

  /** The expression without a time zone. */
  public static String withoutZone(String text) {
    return text.startsWith(ZONE) ? text.substring(text.indexOf(' ') + 1) : text;
  }

  /**
   * Parses an expression.
   *
   * @return null if it is invalid, or never matches
   */
  public static @Nullable CronExpression parse(String text) {
    if (text.startsWith(ZONE) && text.indexOf(' ') < 0) {
      return null;
    }
    ZoneId zone;
    try {
      zone = ZoneId.of(zone(text));
    } catch (DateTimeException e) {
      return null;
    }

    if (withoutZone(text).length() > MAX_LENGTH) {
      return null;
    }
    String expression = withoutZone(text).strip();
    String[] words =
        MACROS.getOrDefault(expression.toLowerCase(Locale.ROOT), expression).split("[ \t]+");
    CronFields fields =
        switch (words.length) {
          case CrontabFields.COUNT -> CrontabFields.parse(zone, words);
          case SpringCronFields.COUNT -> SpringCronFields.parse(zone, words);
          default -> null;
        };
    return fields == null || fields.next(0) == CronFields.NEVER ? null : new CronExpression(fields);
  }

  /**
   * Returns the next matching time after a time, both in milliseconds since the epoch.
   *
   * @throws ArithmeticException if the result is beyond the range of dates
   */
  public long next(long after) {
    return fields.next(after);
  }

  /**
   * Recomputes the next run, {@code at}, if the clock was set back since it was computed. As in
   * cron(8), small corrections are ignored, so that they do not repeat a job: up to a minute for an
   * expression that matches every hour, and three hours for others.
   */
  public long corrected(long at, long now) {
    long tolerated = fields.matchesEveryHour() ? MINUTE : 180 * MINUTE;
    return next(now + tolerated) < at ? next(now) : at;
  }
}
