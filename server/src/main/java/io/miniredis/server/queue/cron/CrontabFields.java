package io.miniredis.server.queue.cron;

import static java.time.temporal.ChronoUnit.MINUTES;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.zone.ZoneOffsetTransition;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The five fields of crontab(5): minute, hour, day of the month, month and day of the week.
 *
 * <p>A field is a list of {@code *}, numbers, three-letter names (months and days) and ranges of
 * these, each with an optional step: {@code MON-FRI}, {@code 0-30/10}, {@code 5/15} (from 5 on).
 * Days of the week are 0 to 7, where 0 and 7 are Sunday. If neither day field begins with {@code
 * *}, a day needs to match only one of them.
 *
 * <p>When clocks go forward, a time that does not exist is replaced by the moment of the change.
 * When they go back, a time that comes twice counts once. An expression that matches in every hour
 * ignores both, as in cron(8).
 */
final class CrontabFields implements CronFields {
  static final int COUNT = 5;
  private static final String MONTHS = "JANFEBMARAPRMAYJUNJULAUGSEPOCTNOVDEC";
  private static final String DAYS = "SUNMONTUEWEDTHUFRISAT";
  private static final long NONE = -1; // all bits: never a valid field
  private static final int SUNDAY = 7;
  // the longest interval between two 29ths of February
  private static final int SEARCHED_DAYS = 8 * 366 + 1;

  private static final long EVERY_HOUR = (1 << 24) - 1;

  private final ZoneId zone;
  private final long minutes;
  private final long hours;
  private final long daysOfMonth;
  private final long months;
  private final long daysOfWeek;
  private final boolean eitherDay;

  private CrontabFields(ZoneId zone, String[] fields) {
    this.zone = zone;
    minutes = bits(fields[0], 0, 59, "");
    hours = bits(fields[1], 0, 23, "");
    daysOfMonth = bits(fields[2], 1, 31, "");
    months = bits(fields[3], 1, 12, MONTHS);
    long week = bits(fields[4], 0, SUNDAY, DAYS);
    daysOfWeek = week == NONE ? NONE : week | week >>> SUNDAY & 1;
    eitherDay = !fields[2].startsWith("*") && !fields[4].startsWith("*");
  }

  /** Parses the fields; null if one is invalid. */
  static @Nullable CrontabFields parse(ZoneId zone, String[] fields) {
    CrontabFields cron = new CrontabFields(zone, fields);
    boolean flawed =
        cron.minutes == NONE
            || cron.hours == NONE
            || cron.daysOfMonth == NONE
            || cron.months == NONE
            || cron.daysOfWeek == NONE;
    return flawed ? null : cron;
  }

  @Override
  public boolean matchesEveryHour() {
    return hours == EVERY_HOUR;
  }

  @Override
  public long next(long after) {
    ZonedDateTime start = Instant.ofEpochMilli(after).atZone(zone).truncatedTo(MINUTES);
    return matchesEveryHour() ? nextInAnyHour(start.plusMinutes(1)) : nextAtHours(start, after);
  }

  /**
   * Finds the next match of an expression that allows every hour. It follows elapsed time, so
   * daylight saving time neither skips nor repeats a run.
   */
  private long nextInAnyHour(ZonedDateTime start) {
    ZonedDateTime time = start;
    for (int days = 0; days < SEARCHED_DAYS; ) {
      if (!isDay(time.toLocalDate())) {
        time = time.toLocalDate().plusDays(1).atStartOfDay(zone);
        days++;
      } else if (has(minutes, time.getMinute())) {
        return time.toInstant().toEpochMilli();
      } else {
        time = time.plusMinutes(1);
      }
    }
    return NEVER;
  }

  private long nextAtHours(ZonedDateTime start, long after) {
    LocalDate day = start.toLocalDate();
    int minute = start.getHour() * 60 + start.getMinute() + 1;
    for (int days = 0; days < SEARCHED_DAYS; ) {
      int found = isDay(day) ? minuteFrom(minute) : -1;
      if (found < 0) {
        day = day.plusDays(1);
        minute = 0;
        days++;
      } else {
        long at = instant(day.atTime(found / 60, found % 60));
        if (at > after) {
          return at;
        }
        minute = found + 1;
      }
    }
    return NEVER;
  }

  /**
   * Converts a local time to epoch time. An ambiguous time gives its first occurrence, and a
   * skipped one the moment of the transition.
   */
  private long instant(LocalDateTime time) {
    ZoneOffsetTransition change = zone.getRules().getTransition(time);
    Instant at =
        change != null && change.isGap()
            ? change.getInstant()
            : time.toInstant(zone.getRules().getValidOffsets(time).get(0));
    return at.toEpochMilli();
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

  /** Parses a field into a bit set; {@link #NONE} if it is invalid. */
  private static long bits(String field, int min, int max, String names) {
    long bits = 0;
    for (String part : field.split(",", -1)) {
      long more = part(part, min, max, names);
      if (more == NONE) {
        return NONE;
      }
      bits |= more;
    }
    return bits;
  }

  private static long part(String part, int min, int max, String names) {
    int slash = part.indexOf('/');
    String range = slash < 0 ? part : part.substring(0, slash);
    int step = slash < 0 ? 1 : number(part.substring(slash + 1), 1, max, "");
    int dash = range.indexOf('-');
    int from;
    int to;
    if (range.equals("*")) {
      from = min;
      to = names.equals(DAYS) ? max - 1 : max;
    } else if (dash < 0) {
      from = number(range, min, max, names);
      to = slash < 0 ? from : max;
    } else {
      from = number(range.substring(0, dash), min, max, names);
      to = number(range.substring(dash + 1), min, max, names);
    }
    if (from < 0 || to < from || step < 1) {
      return NONE;
    }
    long bits = 0;
    for (int n = from; n <= to; n += step) {
      bits |= 1L << n;
    }
    return bits;
  }

  /** Parses a number within bounds, or a name; -1 if it is invalid. */
  private static int number(String text, int min, int max, String names) {
    if (text.length() == 3 && !names.isEmpty() && Character.isLetter(text.charAt(0))) {
      int at = names.indexOf(text.toUpperCase(Locale.ROOT));
      return at < 0 || at % 3 != 0 ? -1 : at / 3 + min;
    }
    if (text.isEmpty() || text.length() > 2 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      return -1;
    }
    int n = Integer.parseInt(text);
    return n < min || n > max ? -1 : n;
  }
}
