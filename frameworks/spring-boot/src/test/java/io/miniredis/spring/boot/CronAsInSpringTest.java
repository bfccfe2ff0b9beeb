package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.queue.cron.CronExpression;
import io.miniredis.testkit.Sample;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Six fields and macros mean to a repeating job what they mean to Spring, which is the oracle.
 * Unless an expression matches every hour, Spring supplies its local times, and a change of the
 * clocks neither skips nor repeats one.
 */
class CronAsInSpringTest {
  // The clocks of the last five change at midnight, by half an hour, or at a quarter to three.
  private static final List<String> ZONES =
      List.of(
          "UTC",
          "Europe/Berlin",
          "America/New_York",
          "Australia/Sydney",
          "Asia/Kolkata",
          "America/Santiago",
          "America/Havana",
          "Africa/Cairo",
          "Australia/Lord_Howe",
          "Pacific/Chatham");

  private static final List<String> MONTHS = List.of("JAN", "feb", "Mar", "JUL", "OCT", "DEC");
  private static final List<String> DAYS = List.of("MON", "tue", "WED", "FRI", "SAT", "SUN");

  private final Random random = new Random(Long.getLong("seed", 1));
  private final List<String> differences = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0 0 4 * * ?",
        "*/2 * * * * *",
        "0 30 2 * * *",
        "0 0 9-17 * * MON-FRI",
        "0 0 0 L * *",
        "0 0 0 L-3 * *",
        "0 0 0 L-30 * *",
        "0 0 0 ?,L * ?,1L",
        "0 0 0 1W * MON",
        "0 0 0 31W * FRI",
        "0 15 * * * *",
        "0 0 */2 * * *",
        "0 0 0 1W * *",
        "0 0 0 31W * *",
        "0 0 0 LW * *",
        "0 0 0 * * THUL",
        "0 0 0 ? * 5#2",
        "0 0 0 ? * 5#5",
        "0 0 0 13 * FRI",
        "0 0 0 * * */2",
        "0 0 0 * * SUN-TUE",
        "0 0 0 29 2 *",
        "@hourly",
        "@daily",
        "@midnight",
        "@weekly",
        "@MONTHLY",
        " @yearly ",
        "@annually"
      })
  @Tag("slow")
  void documentedExpressionsHaveSpringsTimes(String expression) {
    for (String zone : ZONES) {
      for (int i = 0; i < Sample.count(10); i++) {
        compare(expression, ZoneId.of(zone));
      }
    }
    assertThat(differences).isEmpty();
  }

  @Test
  @Tag("slow")
  void randomExpressionsHaveSpringsTimes() {
    for (int i = 0; i < Sample.count(3000); i++) {
      String ofMonth =
          oneOf(
              List.of(
                  "*",
                  "?",
                  "L",
                  "LW",
                  "L-" + number(1, 30),
                  number(1, 31) + "W",
                  list(1, 31),
                  "L," + list(1, 31)));
      String day = random.nextBoolean() ? oneOf(DAYS) : number(0, 7);
      String ofWeek =
          oneOf(List.of(day, day + "L", day + "#" + number(1, 5), list(0, 7), day + "-SAT"));
      String month = oneOf(List.of("*", "*", oneOf(MONTHS), list(1, 12)));
      String days =
          oneOf(
              List.of(
                  ofMonth + " " + month + " *",
                  "? " + month + " " + ofWeek,
                  list(1, 31) + " * " + list(0, 7),
                  ofMonth + " * " + ofWeek,
                  "* * *"));
      compare(
          String.join(" ", list(0, 59), list(0, 59), list(0, 23), days), ZoneId.of(oneOf(ZONES)));
    }
    assertThat(differences).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "60 * * * * *",
        "? * * * * *",
        "* * 24 * * *",
        "* * * 0 * *",
        "* * * ?,1 * *",
        "* * * l * *",
        "* * * L3 * *",
        "* * * W * *",
        "* * * 32W * *",
        "* * * * 13 *",
        "* * * * * 8",
        "* * * * * L",
        "* * * * * 1#0",
        "* * * * * #1",
        "*/0 * * * * *",
        "5-1 * * * * *",
        "1,,2 * * * * *",
        "* * * * * MONDAY",
        "*-5 * * * * *",
        "0 0 0 * * * 2030"
      })
  void expressionsThatSpringRefusesAreRefused(String expression) {
    assertThat(org.springframework.scheduling.support.CronExpression.isValidExpression(expression))
        .isFalse();
    assertThat(CronExpression.parse(expression)).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "0 30 2 * * *, 2027-03-27T12:00+01:00[Europe/Berlin], 2027-03-29T02:30+02:00, 2027-03-28T03:00+02:00",
    "0 30 2 * * *, 2027-10-31T02:30+02:00[Europe/Berlin], 2027-10-31T02:30+01:00, 2027-11-01T02:30+01:00",
    "0 0 0 * * *, 2031-11-01T00:00-04:00[America/Havana], 2031-11-02T00:00-05:00, 2031-11-02T00:00-04:00"
  })
  void unlikeInSpringADailyTimeRunsOnceWhenTheClocksChange(
      String expression, ZonedDateTime from, ZonedDateTime inSpring, ZonedDateTime next) {
    assertThat(org.springframework.scheduling.support.CronExpression.parse(expression).next(from))
        .isEqualTo(inSpring);
    assertThat(ours(expression, from)).isEqualTo(next);
  }

  @ParameterizedTest
  @CsvSource("0 0 9 1W * *, 2029-09-02T00:57Z, 2029-10-01T09:00Z")
  void aTimeThatSpringMissesIsNotDue(String expression, ZonedDateTime from, ZonedDateTime next) {
    assertThat(org.springframework.scheduling.support.CronExpression.parse(expression).next(from))
        .isEqualTo(next);
    assertThat(ours(expression, from)).isEqualTo(next);
  }

  /** Spring's scheduler would run the task again and again. */
  @ParameterizedTest
  @CsvSource({
    "0 15 * * * *, 2029-04-01T01:15+11:00[Australia/Lord_Howe], 2029-04-01T02:15+10:30",
    "0 0 0 L-30 * *, 2031-01-29T00:00Z, 2031-03-01T00:00Z",
    "0 0 9 L-28 * *, 2031-01-31T09:00Z, 2031-03-03T09:00Z"
  })
  void aTimeInThePastIsPassedOver(String expression, ZonedDateTime from, ZonedDateTime next) {
    assertThat(org.springframework.scheduling.support.CronExpression.parse(expression).next(from))
        .isBeforeOrEqualTo(from);
    assertThat(ours(expression, from)).isEqualTo(next);
  }

  private static ZonedDateTime ours(String expression, ZonedDateTime from) {
    CronExpression cron =
        CronExpression.parse(CronExpression.in(from.getZone().getId(), expression));
    long next = cron == null ? Long.MAX_VALUE : cron.next(from.toInstant().toEpochMilli());
    return next == Long.MAX_VALUE ? null : Instant.ofEpochMilli(next).atZone(from.getZone());
  }

  /** Compares some times in a row, often from shortly before a change of the clocks. */
  private void compare(String expression, ZoneId zone) {
    var spring = org.springframework.scheduling.support.CronExpression.parse(expression);
    Instant start = Instant.ofEpochMilli(1_767_225_600_000L + random.nextLong(200_000_000_000L));
    var change = zone.getRules().nextTransition(start);
    if (change != null && random.nextBoolean()) {
      start =
          change.getInstant().minusSeconds(random.nextInt(random.nextBoolean() ? 7200 : 200_000));
    }
    ZonedDateTime time = start.atZone(zone);
    for (int i = 0; i < 5 && time != null; i++) {
      ZonedDateTime expected =
          matchesEveryHour(expression) ? spring.next(time) : byLocalTime(spring::next, time);
      ZonedDateTime actual = ours(expression, time);
      boolean springFails = expected == null || !expected.isAfter(time);
      if (springFails ? actual != null && !actual.isAfter(time) : !expected.equals(actual)) {
        differences.add("%n%s after %s: %s, not %s".formatted(expression, time, actual, expected));
        return;
      }
      time = actual;
    }
  }

  private static boolean matchesEveryHour(String expression) {
    if (expression.contains("@")) {
      return expression.equals("@hourly");
    }
    var hours =
        org.springframework.scheduling.support.CronExpression.parse(
            "0 0 " + expression.split(" ")[2] + " * * *");
    LocalDateTime midnight = LocalDateTime.of(2027, 1, 1, 0, 0);
    return IntStream.range(0, 24)
        .mapToObj(midnight::plusHours)
        .allMatch(hour -> hour.equals(hours.next(hour.minusSeconds(1))));
  }

  /** Spring's first local time that the clocks have not reached yet, at the moment when they do. */
  private static ZonedDateTime byLocalTime(
      UnaryOperator<LocalDateTime> spring, ZonedDateTime after) {
    LocalDateTime local = after.toLocalDateTime();
    while (true) {
      LocalDateTime next = spring.apply(local);
      if (next == null || !next.isAfter(local)) {
        return null;
      }
      var change = after.getZone().getRules().getTransition(next);
      ZonedDateTime reached =
          (change != null && change.isGap() ? change.getDateTimeAfter() : next)
              .atZone(after.getZone());
      if (reached.isAfter(after)) {
        return reached;
      }
      local = next;
    }
  }

  private String list(int least, int most) {
    int from = random.nextInt(least, most + 1);
    boolean isSunday = from == 7 && most == 7; // older versions of Spring read 7-7 as every day
    String range = from + "-" + (isSunday ? number(0, 6) : number(from, most));
    String step = "/" + number(1, most + 5);
    return oneOf(
        List.of(
            "*",
            "" + from,
            range,
            "*" + step,
            from + step,
            range + step,
            range + "," + number(least, most)));
  }

  private String number(int least, int most) {
    return Integer.toString(random.nextInt(least, most + 1));
  }

  private String oneOf(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
