package io.miniredis.server.queue.cron;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronExpressionTest {
  private static String next(String expression, String after) {
    CronExpression cron = CronExpression.parse(expression);
    assertThat(cron).as(expression).isNotNull();
    return Instant.ofEpochMilli(cron.next(Instant.parse(after).toEpochMilli())).toString();
  }

  @ParameterizedTest
  @CsvSource({
    "* * * * *,               2026-01-31T23:59:59.999Z, 2026-02-01T00:00:00Z",
    "* * * * *,               2026-01-31T23:59:00Z,     2026-02-01T00:00:00Z",
    "*/15 * * * *,            2026-01-01T00:14:59Z,     2026-01-01T00:15:00Z",
    "5/15 * * * *,            2026-01-01T00:50:00Z,     2026-01-01T01:05:00Z",
    "'0,30 9-17/4 * * *',     2026-01-01T09:30:00Z,     2026-01-01T13:00:00Z",
    "0 0 * * MON-FRI,         2026-01-02T00:00:00Z,     2026-01-05T00:00:00Z",
    "0 0 * * 7,               2026-01-01T00:00:00Z,     2026-01-04T00:00:00Z",
    "0 0 * * sun,             2026-01-01T00:00:00Z,     2026-01-04T00:00:00Z",
    "0 0 0 * * SUN-SUN,       2026-01-01T00:00:00Z,     2026-01-04T00:00:00Z",
    "0 0 * * 5-7,             2026-01-02T00:00:00Z,     2026-01-03T00:00:00Z",
    "0 0 29 FEB *,            2026-01-01T00:00:00Z,     2028-02-29T00:00:00Z",
    "0 0 29 2 *,              2096-03-01T00:00:00Z,     2104-02-29T00:00:00Z",
    "0 0 31 * *,              2026-01-31T00:00:00Z,     2026-03-31T00:00:00Z",
    "0 0 13 * FRI,            2026-01-01T00:00:00Z,     2026-01-02T00:00:00Z",
    "0 0 13 * FRI,            2026-02-10T00:00:00Z,     2026-02-13T00:00:00Z",
    "0 0 */10 * MON,          2026-01-01T00:00:00Z,     2026-05-11T00:00:00Z",
    "*/60 * * * *,            2026-01-01T00:00:00Z,     2026-01-01T01:00:00Z",
    "0 */24 * * *,            2026-01-01T00:00:00Z,     2026-01-02T00:00:00Z",
    "0 9 * * SAT-SUN,         2026-01-03T09:00:00Z,     2026-01-04T09:00:00Z",
    "0 9 * * sat-sun,         2026-01-04T09:00:00Z,     2026-01-10T09:00:00Z",
    "0 9 * * SUN-SUN,         2026-01-04T09:00:00Z,     2026-01-11T09:00:00Z",
    "0 9 * * SUN-MON,         2026-01-04T09:00:00Z,     2026-01-05T09:00:00Z",
    "@hourly,                 2026-01-01T00:00:00Z,     2026-01-01T01:00:00Z",
    "@daily,                  2026-01-01T00:00:00Z,     2026-01-02T00:00:00Z",
    "@midnight,               2026-01-01T00:00:00Z,     2026-01-02T00:00:00Z",
    "@weekly,                 2026-01-01T00:00:00Z,     2026-01-04T00:00:00Z",
    "@MONTHLY,                2026-01-01T00:00:00Z,     2026-02-01T00:00:00Z",
    "@yearly,                 2026-01-01T00:00:00Z,     2027-01-01T00:00:00Z",
    "@annually,               1969-06-01T00:00:00Z,     1970-01-01T00:00:00Z",
  })
  void theNextTimeIsFound(String expression, String after, String next) {
    assertThat(next(expression, after)).isEqualTo(next);
  }

  /** The clocks of Berlin go forward at 2026-03-29T01:00:00Z and back at 2026-10-25T01:00:00Z. */
  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin,   0 4 * * *,      2026-01-01T00:00:00Z, 2026-01-01T03:00:00Z",
    "Europe/Berlin,   0 4 * * *,      2026-07-01T00:00:00Z, 2026-07-01T02:00:00Z",
    "Europe/Berlin,   0 0 * * MON,    2026-01-04T22:59:00Z, 2026-01-04T23:00:00Z",
    "+05:30,          '0,30 9 * * *', 2026-01-01T03:30:00Z, 2026-01-01T04:00:00Z",
    "Europe/Berlin,   30 2 * * *,     2026-03-28T12:00:00Z, 2026-03-29T01:00:00Z",
    "Europe/Berlin,   30 2 * * *,     2026-03-29T01:00:00Z, 2026-03-30T00:30:00Z",
    "Europe/Berlin,   30 2 * * *,     2026-10-24T12:00:00Z, 2026-10-25T00:30:00Z",
    "Europe/Berlin,   30 2 * * *,     2026-10-25T00:30:00Z, 2026-10-26T01:30:00Z",
    "Europe/Berlin,   30 3 * * *,     2026-10-25T00:30:00Z, 2026-10-25T02:30:00Z",
    "Europe/Berlin,   30 * * * *,     2026-03-29T00:30:00Z, 2026-03-29T01:30:00Z",
    "Europe/Berlin,   30 * * * *,     2026-10-25T00:30:00Z, 2026-10-25T01:30:00Z",
    "America/Havana,  0 0 * * *,         2026-03-07T12:00:00Z, 2026-03-08T05:00:00Z",
    "Pacific/Apia,    0 12 30 12 *,   2011-12-01T00:00:00Z, 2011-12-30T10:00:00Z",
  })
  void timesOfAZoneFollowItsClocks(String zone, String expression, String after, String next) {
    assertThat(next(CronExpression.in(zone, expression), after)).isEqualTo(next);
  }

  /** The runs from a time on, with five fields and with six. */
  @ParameterizedTest
  @CsvSource({
    "Europe/Berlin,       30 2 * * *,     2027-03-27T12:00Z, 03-28T01:00 03-29T00:30",
    "Europe/Berlin,       30 2 * * *,     2027-10-30T12:00Z, 10-31T00:30 11-01T01:30",
    "Europe/Berlin,       30 2 * * *,     2027-10-31T01:10Z, 11-01T01:30",
    "Europe/Berlin,       0 3 * * *,      2027-10-31T01:10Z, 10-31T02:00 11-01T02:00",
    "Europe/Berlin,       '0,30 2,3 * * *', 2027-03-27T12:00Z, 03-28T01:00 03-28T01:30 03-29T00:00",
    "Europe/Berlin,       30 * * * *,     2027-10-31T00:00Z, 10-31T00:30 10-31T01:30 10-31T02:30",
    "Europe/Berlin,       30 * * * *,     2027-03-28T00:00Z, 03-28T00:30 03-28T01:30 03-28T02:30",
    "America/New_York,    30 2 * * *,     2019-03-09T12:00Z, 03-10T07:00 03-11T06:30",
    "America/New_York,    30 1 * * *,     2019-11-02T12:00Z, 11-03T05:30 11-04T06:30",
    "America/Havana,      0 0 * * *,      2027-03-13T12:00Z, 03-14T05:00 03-15T04:00",
    "America/Havana,      0 0 * * *,      2027-11-06T12:00Z, 11-07T04:00 11-08T05:00",
    "Australia/Lord_Howe, 15 2 * * *,     2027-10-02T00:00Z, 10-02T15:30 10-03T15:15",
    "Australia/Lord_Howe, 45 1 * * *,     2027-04-03T00:00Z, 04-03T14:45 04-04T15:15",
  })
  void bothDialectsRunOnceWhenTheClocksChange(
      String zone, String fields, OffsetDateTime from, String runs) {
    for (String expression : List.of(fields, "0 " + fields)) {
      String time = from.toInstant().toString();
      for (String run : runs.split(" ")) {
        time = next(CronExpression.in(zone, expression), time);
        assertThat(time).as(expression).isEqualTo(from.getYear() + "-" + run + ":00Z");
      }
    }
  }

  @Test
  void aDailyTimeComesOnceOnEachDayInEveryZone() {
    Random random = new Random(Long.getLong("seed", 1));
    for (String id : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
      ZoneId zone = ZoneId.of(id);
      Instant time = Instant.parse("2027-01-01T00:00:00Z");
      for (int i = 0; i < 2; i++) {
        ZoneOffsetTransition change = zone.getRules().nextTransition(time);
        if (change == null) {
          break;
        }
        time = change.getInstant();
        LocalDateTime local =
            (change.isGap() ? change.getDateTimeBefore() : change.getDateTimeAfter())
                .plusMinutes(random.nextLong(change.getDuration().abs().toMinutes()));
        String fields = local.getMinute() + " " + local.getHour() + " * * *";
        for (String expression : List.of(fields, "0 " + fields)) {
          String cron = CronExpression.in(id, expression);
          String run = next(cron, local.minusDays(1).atZone(zone).toInstant().toString());
          assertThat(Instant.parse(run))
              .as(cron)
              .isEqualTo(change.isGap() ? time : local.toInstant(change.getOffsetBefore()));
          assertThat(Instant.parse(next(cron, run)))
              .as(cron)
              .isEqualTo(local.plusDays(1).atZone(zone).toInstant());
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "* * * * *,   2026-01-01T12:00:00Z, 2026-01-01T10:00:30Z, 2026-01-01T10:01:00Z",
    "* * * * *,   2026-01-01T12:00:00Z, 2026-01-01T11:59:59Z, 2026-01-01T12:00:00Z",
    "0 * * * *,   2026-01-01T13:00:00Z, 2026-01-01T11:59:59Z, 2026-01-01T13:00:00Z",
    "0 4 * * *,   2026-01-02T04:00:00Z, 2026-01-01T02:00:00Z, 2026-01-02T04:00:00Z",
    "0 4 * * *,   2026-01-02T04:00:00Z, 2026-01-01T00:00:00Z, 2026-01-01T04:00:00Z",
  })
  void aTimeIsCorrectedIfTheClockWasSetBackFar(
      String expression, String planned, String now, String corrected) {
    CronExpression cron = CronExpression.parse(expression);
    assertThat(cron).isNotNull();
    long at =
        cron.corrected(Instant.parse(planned).toEpochMilli(), Instant.parse(now).toEpochMilli());
    assertThat(Instant.ofEpochMilli(at)).hasToString(corrected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CRON_TZ=Europe/Berlin",
        "CRON_TZ=Mars * * * * *",
        "",
        "*",
        "* * * *",
        "* * * * * * *",
        "0 0 0 31 2 *",
        "0 0 0 * * MON#6",
        "60 * * * *",
        "* 24 * * *",
        "* * 0 * *",
        "* * 32 * *",
        "* * * 0 *",
        "* * * 13 *",
        "* * * * 8",
        "*/0 * * * *",
        "*/61 * * * *",
        "0 */25 * * *",
        "0 9 * * SAT-MON",
        "0 9 * DEC-SUN *",
        "* * * * MONDAY",
        "* * * AUGUST *",
        "* * * UNM *",
        "MON * * * *",
        "5-1 * * * *",
        "1,,2 * * * *",
        "1- * * * *",
        "-1 * * * *",
        "1/ * * * *",
        "+1 * * * *",
        "1.5 * * * *",
        "@reboot",
        "0 0 31 2 *",
        "0 0 30 FEB *",
        "0 0 31 4,6,9,11 *",
        "*-5 * * * *",
      })
  void invalidAndImpossibleExpressionsAreRejected(String expression) {
    assertThat(CronExpression.parse(expression)).isNull();
  }

  /** The work is measured in allocated bytes, which do not depend on the load of the machine. */
  @Test
  void aLongListOfDaysIsCheap() {
    ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    String days = "L-30,".repeat(199) + "L-30";
    String weekdays = IntStream.rangeClosed(1, 31).mapToObj(day -> day + "W").collect(joining(","));
    long before = thread.getCurrentThreadAllocatedBytes();

    assertThat(CronExpression.parse("0 0 0 " + days + " 2 *")).isNull();
    assertThat(CronExpression.parse("0 0 0 " + weekdays + " * SAT")).isNull();
    assertThat(next("0 0 0 " + days + " * *", "2031-01-29T00:00:00Z"))
        .isEqualTo("2031-03-01T00:00:00Z");

    assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(30 << 20);
  }

  @Test
  void agreesWithLookingAtEveryMinute() {
    long seed = Long.getLong("seed", 1);
    Random random = new Random(seed);
    for (int i = 0; i < 200; i++) {
      int minute = random.nextInt(60);
      int hour = random.nextInt(24);
      int day = 1 + random.nextInt(28);
      int week = random.nextInt(7);
      String expression = minute + " " + hour + "-23/3 " + day + " * " + week;
      LocalDateTime after =
          LocalDateTime.of(2024 + random.nextInt(4), 1 + random.nextInt(12), 1, 0, 0)
              .plusMinutes(random.nextInt(40_000));
      LocalDateTime expected = after;
      do {
        expected = expected.plusMinutes(1);
      } while (expected.getMinute() != minute
          || expected.getHour() < hour
          || (expected.getHour() - hour) % 3 != 0
          || (expected.getDayOfMonth() != day && expected.getDayOfWeek().getValue() % 7 != week));
      assertThat(next(expression, after.toInstant(ZoneOffset.UTC).toString()))
          .as("seed %s: %s after %s", seed, expression, after)
          .isEqualTo(expected.toInstant(ZoneOffset.UTC).toString());
    }
  }
}
