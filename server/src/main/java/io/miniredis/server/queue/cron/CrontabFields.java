package io.miniredis.server.queue.cron;

import static java.time.temporal.ChronoUnit.MINUTES;

import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The five fields of crontab(5): minute, hour, day of the month, month and day of the week.
 *
 * <p>A field is a list of {@code *}, numbers, three-letter names (months and days) and ranges of
 * these, each with an optional step: {@code MON-FRI}, {@code 0-30/10}, {@code 5/15} (from 5 on).
 * Days of the week are 0 to 7, where 0 and 7 are Sunday, so a range may start or end with {@code
 * SUN}. A step may be as long as its field, such as 60 minutes. A longer one is refused, since it
 * would not be the interval between the runs. If neither day field begins with {@code *}, a day
 * needs to match only one of them.
 */
final class CrontabFields implements CronFields {
  static final int COUNT = 5;
  private static final int SUNDAY = 7;
  // the longest interval between two 29ths of February
  private static final int SEARCHED_DAYS = 8 * 366 + 1;

  private static final long EVERY_HOUR = (1 << 24) - 1;

  /**
   * The values of a field, from {@code min} to {@code max}.
   *
   * @param cycle the number of distinct values
   * @param names those of the values from {@code min} on, with three letters each
   */
  private record Field(String name, int min, int max, int cycle, String names) {
    static final Field MINUTE = new Field("minute", 0, 59, 60, "");
    static final Field HOUR = new Field("hour", 0, 23, 24, "");
    static final Field DAY_OF_MONTH = new Field("day-of-month", 1, 31, 31, "");
    static final Field MONTH =
        new Field("month", 1, 12, 12, "JANFEBMARAPRMAYJUNJULAUGSEPOCTNOVDEC");
    static final Field DAY_OF_WEEK =
        new Field("day-of-week", 0, SUNDAY, 7, "SUNMONTUEWEDTHUFRISAT");

    /** Parses a number or a name. */
    int value(String text) {
      int at = text.length() == 3 ? names.indexOf(text.toUpperCase(Locale.ROOT)) : -1;
      return at >= 0 && at % 3 == 0 ? at / 3 + min : number(text, min, max);
    }

    int number(String text, int least, int most) {
      if (text.isEmpty()
          || text.length() > 2
          || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
        throw invalid();
      }
      int n = Integer.parseInt(text);
      if (n < least || n > most) {
        throw invalid();
      }
      return n;
    }

    InvalidCronException invalid() {
      return InvalidCronException.field(
          name,
          min
              + " to "
              + max
              + (names.isEmpty() ? "" : " or three-letter names")
              + ", with steps of 1 to "
              + cycle);
    }
  }

  private final long minutes;
  private final long hours;
  private final long daysOfMonth;
  private final long months;
  private final long daysOfWeek;
  private final boolean eitherDay;
  private boolean hasExtendedSyntax;

  /**
   * Parses the fields.
   *
   * @throws InvalidCronException if one is invalid
   */
  CrontabFields(String[] fields) {
    minutes = bits(fields[0], Field.MINUTE);
    hours = bits(fields[1], Field.HOUR);
    daysOfMonth = bits(fields[2], Field.DAY_OF_MONTH);
    months = bits(fields[3], Field.MONTH);
    long week = bits(fields[4], Field.DAY_OF_WEEK);
    daysOfWeek = week | week >>> SUNDAY & 1;
    eitherDay = !fields[2].startsWith("*") && !fields[4].startsWith("*");
  }

  @Override
  public boolean matchesEveryHour() {
    return hours == EVERY_HOUR;
  }

  /** See {@link CronExpression#hasExtendedSyntax}. */
  boolean hasExtendedSyntax() {
    return hasExtendedSyntax;
  }

  @Override
  public @Nullable ZonedDateTime next(ZonedDateTime after) {
    ZonedDateTime start = after.truncatedTo(MINUTES);
    return matchesEveryHour() ? nextInAnyHour(start.plusMinutes(1)) : nextAtHours(start);
  }

  /**
   * Finds the next match of an expression that allows every hour. It follows elapsed time, so
   * daylight saving time neither skips nor repeats a run.
   */
  private @Nullable ZonedDateTime nextInAnyHour(ZonedDateTime start) {
    ZonedDateTime time = start;
    for (int days = 0; days < SEARCHED_DAYS; ) {
      if (!isDay(time.toLocalDate())) {
        time = time.toLocalDate().plusDays(1).atStartOfDay(start.getZone());
        days++;
      } else if (has(minutes, time.getMinute())) {
        return time;
      } else {
        time = time.plusMinutes(1);
      }
    }
    return null;
  }

  private @Nullable ZonedDateTime nextAtHours(ZonedDateTime start) {
    LocalDate day = start.toLocalDate();
    int minute = start.getHour() * 60 + start.getMinute() + 1;
    for (int days = 0; days < SEARCHED_DAYS; days++) {
      int found = isDay(day) ? minuteFrom(minute) : -1;
      if (found >= 0) {
        return day.atTime(found / 60, found % 60).atZone(start.getZone());
      }
      day = day.plusDays(1);
      minute = 0;
    }
    return null;
  }

  private boolean isDay(LocalDate date) {
    if (!has(months, date.getMonthValue())) {
      return false;
    }
    boolean ofMonth = has(daysOfMonth, date.getDayOfMonth());
    boolean ofWeek = has(daysOfWeek, date.getDayOfWeek().getValue() % SUNDAY);
    return eitherDay ? ofMonth || ofWeek : ofMonth && ofWeek;
  }

  /**
   * Returns the first minute of the day, counted from midnight, that is at least {@code first} and
   * matches the hour and minute fields; -1 if there is none.
   */
  private int minuteFrom(int first) {
    for (int m = first; m < 24 * 60; m++) {
      if (!has(hours, m / 60)) {
        m += 59 - m % 60;
      } else if (has(minutes, m % 60)) {
        return m;
      }
    }
    return -1;
  }

  private static boolean has(long bits, int n) {
    return (bits >>> n & 1) != 0;
  }

  // ---- fields

  /** Parses a field into a bit set. */
  private long bits(String text, Field field) {
    long bits = 0;
    for (String part : text.split(",", -1)) {
      bits |= part(part, field);
    }
    return bits;
  }

  private long part(String part, Field field) {
    int slash = part.indexOf('/');
    String range = slash < 0 ? part : part.substring(0, slash);
    int step = slash < 0 ? 1 : field.number(part.substring(slash + 1), 1, field.cycle);
    int dash = range.indexOf('-');
    int from;
    int to;
    if (range.equals("*")) {
      from = field.min;
      to = field.min + field.cycle - 1;
    } else if (dash < 0) {
      from = field.value(range);
      to = slash < 0 ? from : field.max;
    } else {
      String end = range.substring(dash + 1);
      from = field.value(range.substring(0, dash));
      to = field.value(end);
      if (to < from && end.equalsIgnoreCase("SUN")) {
        to = SUNDAY;
        hasExtendedSyntax = true;
      }
    }
    if (to < from) {
      throw field.invalid();
    }
    hasExtendedSyntax |= step > field.max;
    long bits = 0;
    for (int n = from; n <= to; n += step) {
      bits |= 1L << n;
    }
    return bits;
  }
}
