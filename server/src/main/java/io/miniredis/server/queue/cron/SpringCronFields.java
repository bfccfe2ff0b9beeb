package io.miniredis.server.queue.cron;

import java.time.DayOfWeek;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.time.temporal.TemporalAdjuster;
import java.time.temporal.TemporalAdjusters;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The six fields of Spring's {@code CronExpression}: second, minute, hour, day of the month, month
 * and day of the week. A day must match both of its fields; {@code ?} stands for any day.
 *
 * <p>A day of the month may be {@code L} (the last), {@code L-3}, {@code 15W} (the nearest weekday)
 * or {@code LW}. A day of the week may be {@code FRIL} (the last of the month) or {@code FRI#2}.
 *
 * <p>Each field in turn moves a time to its next allowed value, until no field moves it any more.
 * That gives Spring's times also where clocks change, and where they depend on the start of the
 * search. The one difference: Spring may find a time in the past, or none in a night with a change,
 * so that its task spins or ends. The search then begins again a little later.
 */
final class SpringCronFields implements CronFields {
  static final int COUNT = 6;

  private static final List<String> MONTHS =
      List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");
  private static final List<String> DAYS = List.of("MON", "TUE", "WED", "THU", "FRI", "SAT", "SUN");
  private static final int SUNDAY = 7;
  private static final int MAX_WEEKS_PER_MONTH = 5;
  private static final long EVERY_HOUR = (1 << 24) - 1;
  private static final int MAX_ROUNDS = 366;
  private static final int MAX_SEARCHED_DAYS = 5; // by which a search may begin later

  /**
   * Finds the times that match one cron field, or one element of a comma-separated list of days.
   */
  private interface Field {
    /**
     * Returns {@code time} if it matches this field, or else the next time to try; null if there is
     * none.
     */
    @Nullable ZonedDateTime from(ZonedDateTime time);
  }

  /**
   * The valid values of a cron field, from {@code min} to {@code last}. The wildcard starts at
   * {@code first}, which differs from {@code min} only for the day of the week, where 0 also means
   * Sunday.
   */
  private record Range(int min, int first, int last) {
    static final Range SIXTY = new Range(0, 0, 59);
    static final Range HOURS = new Range(0, 0, 23);
    static final Range MONTH = new Range(1, 1, 31);
    static final Range YEAR = new Range(1, 1, 12);
    static final Range WEEK = new Range(0, 1, SUNDAY);

    int number(String text) {
      int n = Integer.parseInt(text);
      require(n >= min && n <= last);
      return n;
    }
  }

  private final long hours;
  private final List<Field> fields;

  /**
   * Parses the fields.
   *
   * @throws InvalidCronException if one is invalid
   */
  SpringCronFields(String[] words) {
    long seconds = parse("second", "0 to 59", () -> bits(words[0], Range.SIXTY));
    long minutes = parse("minute", "0 to 59", () -> bits(words[1], Range.SIXTY));
    hours = parse("hour", "0 to 23", () -> bits(words[2], Range.HOURS));
    Field ofMonth =
        parse(
            "day-of-month",
            "1 to 31 or forms such as ?, L, L-3, 15W and LW",
            () -> days(words[3], SpringCronFields::dayOfMonth));
    long months =
        parse(
            "month",
            "1 to 12 or three-letter names",
            () -> bits(withNumbers(words[4], MONTHS), Range.YEAR));
    Field ofWeek =
        parse(
            "day-of-week",
            "0 to 7, three-letter names or forms such as ?, FRIL and FRI#2",
            () -> days(withNumbers(words[5], DAYS), SpringCronFields::dayOfWeek));
    fields =
        List.of(
            ofWeek,
            values(CronUnit.MONTH, months),
            ofMonth,
            values(CronUnit.HOUR, hours),
            values(CronUnit.MINUTE, minutes),
            values(CronUnit.SECOND, seconds),
            values(CronUnit.NANO, 1));
  }

  private static <T> T parse(String field, String allowed, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw InvalidCronException.field(field, allowed);
    }
  }

  @Override
  public boolean matchesEveryHour() {
    return hours == EVERY_HOUR;
  }

  @Override
  public @Nullable ZonedDateTime next(ZonedDateTime after) {
    ZonedDateTime end = after.plusDays(MAX_SEARCHED_DAYS);
    for (ZonedDateTime from = after.plusNanos(1); from.isBefore(end); ) {
      Search search = search(from);
      if (search.matches && search.time.isAfter(after)) {
        return search.time;
      }
      if (search.time.isAfter(end)) {
        break; // a later start would only repeat this search
      }
      // A change of the clocks misleads a search for an hour or two, and L-30 for whole days.
      from =
          search.matches && search.time.isAfter(from.minusHours(2))
              ? from.plusMinutes(1)
              : from.toLocalDate().plusDays(1).atStartOfDay(after.getZone());
    }
    return null;
  }

  /** Where a search has ended, and whether all fields allow that time. */
  private record Search(ZonedDateTime time, boolean matches) {}

  private Search search(ZonedDateTime start) {
    ZonedDateTime time = start;
    for (int round = 0; round < MAX_ROUNDS; round++) {
      ZonedDateTime before = time;
      for (Field field : fields) {
        time = field.from(time);
        if (time == null) {
          return new Search(before, false);
        }
      }
      if (time.equals(before)) {
        return new Search(time, true);
      }
    }
    return new Search(time, false);
  }

  /**
   * Creates a cron field that matches the value n of {@code unit} if bit n of {@code bits} is set.
   */
  private static Field values(CronUnit unit, long bits) {
    return start -> {
      ZonedDateTime time = start;
      for (int round = 0; round < MAX_ROUNDS; round++) {
        int value = unit.of(time);
        long ahead = value < Long.SIZE ? bits >>> value : 0;
        if ((ahead & 1) != 0) {
          return value == unit.of(start) ? time : unit.start(time);
        }
        time =
            ahead == 0
                ? unit.nextCycle(time)
                : unit.towards(time, value + Long.numberOfTrailingZeros(ahead));
      }
      return null;
    };
  }

  // ---- days

  /**
   * Parses a day-of-month or day-of-week field. If a list uses L, W or the nth weekday, its
   * elements are evaluated separately, and the earliest candidate wins.
   */
  private static Field days(String text, Function<String, Field> parser) {
    if (!text.matches(".*[LW#].*")) {
      return parser.apply(text);
    }
    List<Field> parts = Stream.of(text.split(",", -1)).distinct().map(parser).toList();
    return time ->
        parts.stream()
            .map(part -> part.from(time))
            .filter(Objects::nonNull)
            .min(Comparator.naturalOrder())
            .orElse(null);
  }

  private static Field dayOfMonth(String part) {
    if (part.equals("LW")) {
      return monthly(time -> onDay(time, lastWeekday(time)));
    }
    if (part.startsWith("L")) {
      int offset = part.length() == 1 ? 0 : Integer.parseInt(part.substring(1));
      require(offset < 0 || part.length() == 1);
      return offset <= -Range.MONTH.last
          ? time -> null
          : monthly(
              time -> onDay(time, time.with(TemporalAdjusters.lastDayOfMonth()).plusDays(offset)));
    }
    if (part.endsWith("W")) {
      int wanted = Range.MONTH.number(part.substring(0, part.length() - 1));
      return monthly(
          time -> isWeekdayNearest(wanted, time) ? time : nextWeekdayNearest(wanted, time));
    }
    return values(CronUnit.DAY, bits(part.equals("?") ? "*" : part, Range.MONTH));
  }

  private static Field dayOfWeek(String part) {
    if (part.endsWith("L")) {
      DayOfWeek day = weekday(part.substring(0, part.length() - 1));
      return monthly(time -> onDay(time, time.with(TemporalAdjusters.lastInMonth(day))));
    }
    int hash = part.indexOf('#');
    if (hash >= 0) {
      int ordinal = Integer.parseInt(part.substring(hash + 1));
      require(ordinal > 0);
      TemporalAdjuster nth =
          TemporalAdjusters.dayOfWeekInMonth(ordinal, weekday(part.substring(0, hash)));
      return ordinal > MAX_WEEKS_PER_MONTH
          ? time -> null
          : monthly(time -> inFirstMonthWith(nth, time));
    }
    long bits = bits(part.equals("?") ? "*" : part, Range.WEEK);
    return values(CronUnit.WEEKDAY, bits | (bits & 1) << SUNDAY);
  }

  private static DayOfWeek weekday(String number) {
    return DayOfWeek.SUNDAY.plus(Range.WEEK.number(number));
  }

  /**
   * A field that allows one day per month, which {@code inMonth} computes. If that day has passed,
   * it moves on to the next month.
   */
  private static Field monthly(UnaryOperator<ZonedDateTime> inMonth) {
    return time -> {
      ZonedDateTime day = inMonth.apply(time);
      return day.isBefore(time)
          ? CronUnit.DAY.start(inMonth.apply(CronUnit.DAY.nextCycle(time)))
          : day;
    };
  }

  /**
   * Returns {@code time} if it has the same day of the month as {@code day}, or else the start of
   * {@code day}.
   */
  private static ZonedDateTime onDay(ZonedDateTime time, ZonedDateTime day) {
    return day.getDayOfMonth() == time.getDayOfMonth() ? time : day.with(LocalTime.MIDNIGHT);
  }

  /**
   * Finds the nth weekday of a month, skipping months that lack it, such as those without a fifth
   * Friday.
   */
  private static ZonedDateTime inFirstMonthWith(TemporalAdjuster nth, ZonedDateTime start) {
    ZonedDateTime time = start;
    while (time.with(nth).getMonth() != time.getMonth()) {
      time = time.with(nth);
    }
    return onDay(time, time.with(nth));
  }

  private static ZonedDateTime lastWeekday(ZonedDateTime inMonth) {
    ZonedDateTime last = inMonth.with(TemporalAdjusters.lastDayOfMonth());
    return last.minusDays(
        Math.max(0, last.getDayOfWeek().getValue() - DayOfWeek.FRIDAY.getValue()));
  }

  private static boolean isWeekdayNearest(int wanted, ZonedDateTime day) {
    int distance = day.getDayOfMonth() - wanted;
    return switch (day.getDayOfWeek()) {
      case SATURDAY, SUNDAY -> false;
      case FRIDAY -> distance == 0 || distance == -1;
      case MONDAY -> distance == 0 || distance == 1 || (wanted == 1 && distance == 2);
      default -> distance == 0;
    };
  }

  private static ZonedDateTime nextWeekdayNearest(int wanted, ZonedDateTime start) {
    ZonedDateTime day = start;
    while (day.getDayOfMonth() != wanted) {
      day = CronUnit.DAY.towards(day, wanted);
    }
    int shift =
        switch (day.getDayOfWeek()) {
          case SATURDAY -> wanted == 1 ? 2 : -1;
          case SUNDAY -> 1;
          default -> 0;
        };
    return day.plusDays(shift).with(LocalTime.MIDNIGHT);
  }

  // ---- lists of numbers

  private static String withNumbers(String field, List<String> names) {
    String text = field.toUpperCase(Locale.ROOT);
    for (int i = 0; i < names.size(); i++) {
      text = text.replace(names.get(i), Integer.toString(i + 1));
    }
    return text;
  }

  private static long bits(String field, Range range) {
    long bits = 0;
    for (String part : field.split(",", -1)) {
      String[] spanAndStep = part.split("/", 2);
      bits |= span(spanAndStep[0], spanAndStep.length == 1 ? null : spanAndStep[1], range);
    }
    return bits;
  }

  private static long span(String span, @Nullable String stepText, Range range) {
    int step = stepText == null ? 1 : Integer.parseInt(stepText);
    String[] ends = span.split("-", 2);
    int from = span.equals("*") ? range.first : range.number(ends[0]);
    int to = span.equals("*") || stepText != null ? range.last : from;
    if (ends.length == 2) {
      to = range.number(ends[1]);
      from = range.equals(Range.WEEK) && from != to ? from % SUNDAY : from;
    }
    require(step > 0 && from <= to);
    long bits = 0;
    for (long n = from; n <= to; n += step) {
      bits |= 1L << n;
    }
    return bits;
  }

  private static void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("a field is out of range");
    }
  }
}
