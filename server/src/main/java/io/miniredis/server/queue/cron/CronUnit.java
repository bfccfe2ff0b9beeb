package io.miniredis.server.queue.cron;

import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * A calendar unit, with the steps by which {@link SpringCronFields} searches for the next match.
 * Some steps set the local time and others add a duration. They differ at daylight saving
 * transitions, where we must get Spring's results.
 */
enum CronUnit {
  WEEKDAY(ChronoField.DAY_OF_WEEK, ChronoUnit.WEEKS, 1),
  MONTH(ChronoField.MONTH_OF_YEAR, ChronoUnit.YEARS, 0),
  DAY(ChronoField.DAY_OF_MONTH, ChronoUnit.MONTHS, 1),
  HOUR(ChronoField.HOUR_OF_DAY, ChronoUnit.DAYS, 2),
  MINUTE(ChronoField.MINUTE_OF_HOUR, ChronoUnit.HOURS, 3),
  SECOND(ChronoField.SECOND_OF_MINUTE, ChronoUnit.MINUTES, 4),
  NANO(ChronoField.NANO_OF_SECOND, ChronoUnit.SECONDS, 5);

  private static final List<ChronoField> DESCENDING =
      List.of(
          ChronoField.DAY_OF_MONTH,
          ChronoField.HOUR_OF_DAY,
          ChronoField.MINUTE_OF_HOUR,
          ChronoField.SECOND_OF_MINUTE,
          ChronoField.NANO_OF_SECOND);

  private final ChronoField field;
  private final ChronoUnit cycle;
  private final int firstSmaller;

  CronUnit(ChronoField field, ChronoUnit cycle, int firstSmaller) {
    this.field = field;
    this.cycle = cycle;
    this.firstSmaller = firstSmaller;
  }

  int of(ZonedDateTime time) {
    return time.get(field);
  }

  /** Moves to the first value of the next cycle, such as hour 0 of tomorrow. */
  ZonedDateTime nextCycle(ZonedDateTime time) {
    return time.plus(1, cycle).with(field, field.range().getMinimum());
  }

  /**
   * Advances {@code time} until this calendar unit next has the given value. For a day that the
   * current month lacks, advances to the first day of the next month.
   */
  ZonedDateTime towards(ZonedDateTime time, int value) {
    long last = time.range(field).getMaximum();
    if (value > of(time) && value <= last) {
      return time.with(field, value);
    }
    long intoNextCycle = value > last ? 0 : value - field.range().getMinimum();
    return time.plus(last + 1 - of(time) + intoNextCycle, field.getBaseUnit());
  }

  /** Sets all smaller units to their first values. */
  ZonedDateTime start(ZonedDateTime time) {
    ZonedDateTime start = time;
    for (ChronoField smaller : DESCENDING.subList(firstSmaller, DESCENDING.size())) {
      start = start.with(smaller, smaller.range().getMinimum());
    }
    return start;
  }
}
