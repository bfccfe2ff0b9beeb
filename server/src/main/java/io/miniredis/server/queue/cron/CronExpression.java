package io.miniredis.server.queue.cron;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A schedule by the calendar: {@linkplain CrontabFields five fields} as in crontab(5), {@linkplain
 * SpringCronFields six fields} as in Spring, or one of Spring's macros: {@code @hourly},
 * {@code @daily}, {@code @midnight}, {@code @weekly}, {@code @monthly}, {@code @yearly},
 * {@code @annually}. {@code CRON_TZ=Europe/Berlin} and a space in front choose a time zone instead
 * of UTC.
 *
 * <p>Daylight saving time has the same effect in both dialects. When clocks go forward, the times
 * that do not exist are replaced by the moment of the change. When they go back, a time that comes
 * twice counts the first time. An expression that matches in every hour follows elapsed time
 * instead, as in cron(8), so it neither skips nor doubles an interval.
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

  private final ZoneId zone;
  private final CronFields fields;

  private CronExpression(ZoneId zone, CronFields fields) {
    this.zone = zone;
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
    try {
      return of(text);
    } catch (InvalidCronException e) {
      return null;
    }
  }

  /**
   * Parses an expression.
   *
   * @throws InvalidCronException if it is invalid, or never matches
   */
  public static CronExpression of(String text) {
    if ((text.startsWith(ZONE) && text.indexOf(' ') < 0)
        || withoutZone(text).length() > MAX_LENGTH) {
      throw InvalidCronException.expression();
    }
    ZoneId zone;
    try {
      zone = ZoneId.of(zone(text));
    } catch (DateTimeException e) {
      throw InvalidCronException.zone();
    }
    String expression = withoutZone(text).strip();
    String[] words =
        MACROS.getOrDefault(expression.toLowerCase(Locale.ROOT), expression).split("[ \t]+");
    CronFields fields =
        switch (words.length) {
          case CrontabFields.COUNT -> new CrontabFields(words);
          case SpringCronFields.COUNT -> new SpringCronFields(words);
          default -> throw InvalidCronException.expression();
        };
    if (fields.next(Instant.EPOCH.atZone(zone)) == null) {
      throw InvalidCronException.expression();
    }
    return new CronExpression(zone, fields);
  }

  /**
   * Returns the next matching time after a time, both in milliseconds since the epoch; {@link
   * Long#MAX_VALUE} if there is none.
   *
   * @throws ArithmeticException if the result is beyond the range of dates
   */
  public long next(long after) {
    ZonedDateTime start = Instant.ofEpochMilli(after).atZone(zone);
    if (fields.matchesEveryHour()) {
      ZonedDateTime next = fields.next(start);
      return next == null ? Long.MAX_VALUE : next.toInstant().toEpochMilli();
    }
    // UTC has each local time exactly once.
    ZonedDateTime next = fields.next(latestLocalTime(start).atZone(ZoneOffset.UTC));
    return next == null ? Long.MAX_VALUE : firstReached(next.toLocalDateTime()).toEpochMilli();
  }

  /** The latest time that the clocks have shown so far, which is ahead of a repeated time. */
  private LocalDateTime latestLocalTime(ZonedDateTime time) {
    ZoneOffsetTransition change = zone.getRules().getTransition(time.toLocalDateTime());
    return change != null && time.getOffset().equals(change.getOffsetAfter())
        ? change.getDateTimeBefore().minusNanos(1)
        : time.toLocalDateTime();
  }

  /** The first moment at which the clocks show this local time or a later one. */
  private Instant firstReached(LocalDateTime time) {
    ZoneOffsetTransition change = zone.getRules().getTransition(time);
    return change != null && change.isGap() ? change.getInstant() : time.atZone(zone).toInstant();
  }

  /**
   * Whether five fields have a step of 60 minutes or 24 hours, or a range up to {@code SUN}, which
   * the first two feature versions cannot parse.
   */
  public boolean hasExtendedSyntax() {
    return fields instanceof CrontabFields crontab && crontab.hasExtendedSyntax();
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
