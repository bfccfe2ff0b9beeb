package io.miniredis.search.expression;

import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.IsoFields;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** POSIX {@code strftime} in the C locale and UTC. */
final class TimeFormatter {
  private static final int MAX_LENGTH = 1023;
  private static final int MAX_CONVERSION_LENGTH = 3;
  private static final Pattern CONVERSION = Pattern.compile("%[EO]?(.)");

  private TimeFormatter() {}

  /** Returns the text, or the null value if it is empty or too long. */
  static Object format(LocalDateTime time, String format) {
    if (format.length() > MAX_CONVERSION_LENGTH * MAX_LENGTH) {
      return Values.NULL;
    }
    String text =
        CONVERSION
            .matcher(expand(format))
            .replaceAll(match -> Matcher.quoteReplacement(field(time, match.group(1))));
    return text.isEmpty() || text.length() > MAX_LENGTH ? Values.NULL : text;
  }

  /** Replaces each conversion that abbreviates others. */
  static String expand(String format) {
    return CONVERSION.matcher(format).replaceAll(match -> expansion(match.group(1)));
  }

  private static String expansion(String conversion) {
    return switch (conversion) {
      case "c" -> "%a %b %e %H:%M:%S %Y";
      case "D", "x" -> "%m/%d/%y";
      case "F" -> "%Y-%m-%d";
      case "h" -> "%b";
      case "r" -> "%I:%M:%S %p";
      case "R" -> "%H:%M";
      case "T", "X" -> "%H:%M:%S";
      case "n" -> "\n";
      case "t" -> "\t";
      default -> "%$1";
    };
  }

  private static String field(LocalDateTime time, String conversion) {
    return switch (conversion) {
      case "a" -> name(time.getDayOfWeek()).substring(0, 3);
      case "A" -> name(time.getDayOfWeek());
      case "b" -> name(time.getMonth()).substring(0, 3);
      case "B" -> name(time.getMonth());
      case "C" -> printf("%02d", time.getYear() / 100);
      case "d" -> printf("%02d", time.getDayOfMonth());
      case "e" -> printf("%2d", time.getDayOfMonth());
      case "g" -> printf("%02d", time.get(IsoFields.WEEK_BASED_YEAR) % 100);
      case "G" -> String.valueOf(time.get(IsoFields.WEEK_BASED_YEAR));
      case "H" -> printf("%02d", time.getHour());
      case "I" -> printf("%02d", (time.getHour() + 11) % 12 + 1);
      case "j" -> printf("%03d", time.getDayOfYear());
      case "m" -> printf("%02d", time.getMonthValue());
      case "M" -> printf("%02d", time.getMinute());
      case "p" -> time.getHour() < 12 ? "AM" : "PM";
      case "s" -> String.valueOf(time.toEpochSecond(ZoneOffset.UTC));
      case "S" -> printf("%02d", time.getSecond());
      case "u" -> String.valueOf(time.getDayOfWeek().getValue());
      case "U" -> printf("%02d", (time.getDayOfYear() + 6 - daysSinceSunday(time)) / 7);
      case "V" -> printf("%02d", time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR));
      case "w" -> String.valueOf(daysSinceSunday(time));
      case "W" -> printf("%02d", (time.getDayOfYear() + 7 - time.getDayOfWeek().getValue()) / 7);
      case "y" -> printf("%02d", time.getYear() % 100);
      case "Y" -> String.valueOf(time.getYear());
      case "z" -> "+0000";
      case "Z" -> "GMT";
      case "%" -> "%";
      default -> "%" + conversion;
    };
  }

  static int daysSinceSunday(LocalDateTime time) {
    return time.getDayOfWeek().getValue() % 7;
  }

  private static String name(Enum<?> constant) {
    return constant.name().charAt(0) + constant.name().substring(1).toLowerCase(Locale.ROOT);
  }

  private static String printf(String format, int number) {
    return String.format(Locale.ROOT, format, number);
  }
}
