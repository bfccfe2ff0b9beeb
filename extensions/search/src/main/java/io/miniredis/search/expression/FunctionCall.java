package io.miniredis.search.expression;

import io.miniredis.search.argument.SearchError;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Case;
import io.miniredis.server.value.string.GeoHash;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A call of a built-in function: the table of the functions, and the checks of their arguments. */
record FunctionCall(String name, List<Operand> arguments) {
  private static final int MAX_ARGUMENTS = 65_535;
  private static final int MAX_MATCHED_TERMS = 100;
  private static final double MAX_EPOCH_SECONDS = 1e16;

  /** An argument of {@code format} exists as itself, in a growing buffer, and in the result. */
  private static final int COPIES = 4;

  /** A conversion costs as much as reading many characters. */
  private static final int TIME_FORMAT_WORK = 256;

  Operand compile() {
    return switch (Case.lower(name)) {
      case "exists" -> arity(1, 1, this::exists);
      case "case" -> arity(3, 3, row -> value(arguments.get(0).isTrue(row) ? 1 : 2, row));
      case "to_number" -> arity(1, 1, this::toNumber);
      case "to_str" -> arity(1, 1, row -> Values.text(value(0, row)));
      case "abs" -> math(Math::abs);
      case "ceil" -> math(Math::ceil);
      case "floor" -> math(Math::floor);
      case "exp" -> math(Math::exp);
      case "log" -> math(Math::log);
      case "log2" -> math(FunctionCall::log2);
      case "sqrt" -> math(Math::sqrt);
      case "upper" -> caseMapping(Case::upper);
      case "lower" -> caseMapping(Case::lower);
      case "strlen" -> arity(1, 1, row -> (double) bytes(0, row).length);
      case "startswith" -> arity(2, 2, row -> Values.of(text(0, row).startsWith(text(1, row))));
      case "contains" ->
          arity(2, 2, row -> StringFunctions.occurrences(text(0, row), text(1, row)));
      case "substr" -> arity(3, 3, this::substring);
      case "format" -> arity(1, MAX_ARGUMENTS, this::format);
      case "split" -> arity(1, 3, this::split);
      case "matched_terms" -> arity(0, 1, this::matchedTerms);
      case "timefmt" -> arity(1, 2, this::formatTime);
      case "parsetime" ->
          arity(2, 2, row -> TimeParser.parse(text(0, row), timeFormat(text(1, row), row)));
      case "minute" -> rounding(time -> time.truncatedTo(ChronoUnit.MINUTES));
      case "hour" -> rounding(time -> time.truncatedTo(ChronoUnit.HOURS));
      case "day" -> rounding(time -> time.truncatedTo(ChronoUnit.DAYS));
      case "month" -> rounding(time -> time.truncatedTo(ChronoUnit.DAYS).withDayOfMonth(1));
      case "dayofweek" -> calendar(TimeFormatter::daysSinceSunday);
      case "dayofmonth" -> calendar(LocalDateTime::getDayOfMonth);
      case "dayofyear" -> calendar(time -> time.getDayOfYear() - 1);
      case "monthofyear" -> calendar(time -> time.getMonthValue() - 1);
      case "year" -> calendar(LocalDateTime::getYear);
      case "geodistance" -> arity(2, 4, this::geoDistance);
      default -> throw SearchError.EXPR.of("Unknown function name '" + name + "'");
    };
  }

  private Operand arity(int min, int max, Operand body) {
    if (arguments.size() < min || arguments.size() > max) {
      String expected = min == max ? String.valueOf(min) : "between " + min + " and " + max;
      throw SearchError.EXPR.of(
          String.format(
              Locale.ROOT,
              "Function '%s' expects %s arguments, but got %s",
              name,
              expected,
              arguments.size()));
    }
    return body;
  }

  private Object exists(Bindings row) {
    return Values.of(!arguments.get(0).isMissing(row) && value(0, row) != Values.NULL);
  }

  private Object toNumber(Bindings row) {
    Object value = value(0, row);
    Double number = Values.number(value);
    if (number == null) {
      throw SearchError.PARSE_ARGS.of(
          "to_number: cannot convert string '" + Values.text(value) + "'");
    }
    return number;
  }

  private Operand math(DoubleUnaryOperator function) {
    return arity(1, 1, row -> function.applyAsDouble(numberOrNan(value(0, row))));
  }

  /** Exact for powers of two, unlike a quotient of logarithms. */
  private static double log2(double x) {
    int exponent = Math.getExponent(x);
    return exponent + Math.log(Math.scalb(x, -exponent)) / Math.log(2);
  }

  private Operand caseMapping(UnaryOperator<String> mapping) {
    return arity(
        1,
        1,
        row -> {
          Object value = value(0, row);
          return value instanceof String ? mapping.apply(Values.text(value)) : Values.NULL;
        });
  }

  private Object substring(Bindings row) {
    return StringFunctions.substring(bytes(0, row), integer(1, row), integer(2, row));
  }

  private Object format(Bindings row) {
    return StringFunctions.format(text(0, row), valuesFrom(1, row).iterator());
  }

  private Object split(Bindings row) {
    return StringFunctions.split(text(0, row), textOr(",", 1, row), textOr(" ", 2, row), row);
  }

  private Object matchedTerms(Bindings row) {
    int asked = arguments.isEmpty() ? 0 : (int) numberOrNan(value(0, row));
    int limit = asked > 0 ? Math.min(asked, MAX_MATCHED_TERMS) : MAX_MATCHED_TERMS;
    List<String> terms = row.matchedTerms();
    return terms.isEmpty() ? Values.NULL : terms.stream().limit(limit).toList();
  }

  private Object formatTime(Bindings row) {
    String format = timeFormat(textOr("%FT%TZ", 1, row), row);
    LocalDateTime time = time(row);
    return time == null ? Values.NULL : TimeFormatter.format(time, format);
  }

  private static String timeFormat(String format, Bindings row) {
    row.spend((long) TIME_FORMAT_WORK * format.length());
    return format;
  }

  private Operand rounding(UnaryOperator<LocalDateTime> rounding) {
    return calendar(time -> rounding.apply(time).toEpochSecond(ZoneOffset.UTC));
  }

  private Operand calendar(ToDoubleFunction<LocalDateTime> field) {
    return arity(
        1,
        1,
        row -> {
          LocalDateTime time = time(row);
          return time == null ? Values.NULL : field.applyAsDouble(time);
        });
  }

  private @Nullable LocalDateTime time(Bindings row) {
    double seconds = numberOrNan(value(0, row));
    return Math.abs(seconds) < MAX_EPOCH_SECONDS
        ? LocalDateTime.ofEpochSecond((long) seconds, 0, ZoneOffset.UTC)
        : null;
  }

  /** Metres, rounded to centimetres. Each of the two points is "lon,lat" or two numbers. */
  private Object geoDistance(Bindings row) {
    List<Object> coordinates = new ArrayList<>();
    for (Object value : valuesFrom(0, row)) {
      coordinates.addAll(
          value instanceof String point
              ? StringFunctions.split(point, ", ", "", row)
              : List.of(value));
    }
    double[] degrees = coordinates.stream().mapToDouble(FunctionCall::numberOrNan).toArray();
    if (degrees.length != 4) {
      return Double.NaN;
    }
    return Math.rint(GeoHash.distance(degrees[0], degrees[1], degrees[2], degrees[3]) * 100) / 100;
  }

  private Object value(int index, Bindings row) {
    return row.read(arguments.get(index).evaluate(row));
  }

  private List<Object> valuesFrom(int first, Bindings row) {
    List<Object> values = new ArrayList<>();
    for (int i = first; i < arguments.size(); i++) {
      values.add(value(i, row));
      row.allocate(COPIES * Values.heapBytes(values.getLast()));
    }
    return values;
  }

  private String text(int index, Bindings row) {
    return Values.text(string(index, row));
  }

  private String textOr(String fallback, int index, Bindings row) {
    return index < arguments.size() ? text(index, row) : fallback;
  }

  private byte[] bytes(int index, Bindings row) {
    return Values.bytes(string(index, row));
  }

  private Object string(int index, Bindings row) {
    Object value = value(index, row);
    if (!(value instanceof String)) {
      throw wrongType(index, value);
    }
    return value;
  }

  private int integer(int index, Bindings row) {
    Object value = value(index, row);
    if (value instanceof Double number) {
      return number.intValue();
    }
    throw wrongType(index, value);
  }

  private CommandError wrongType(int index, Object value) {
    int type = value instanceof Double ? 1 : value instanceof String ? 2 : 3;
    return SearchError.PARSE_ARGS.of(
        String.format(
            Locale.ROOT, "Invalid type (%s) for argument %s in function '%s'", type, index, name));
  }

  private static double numberOrNan(Object value) {
    Double number = Values.number(value);
    return number == null ? Double.NaN : number;
  }
}
