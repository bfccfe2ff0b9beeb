package io.miniredis.search.hybrid;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.expression.Values;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Case;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The counted pairs of name and value after KNN, RANGE, RRF and LINEAR. */
final class ClauseOptions {
  static final String YIELD_SCORE_AS = "YIELD_SCORE_AS";

  private final Map<String, String> values = new HashMap<>();

  /** Reads a count and the pairs, whose names must be among the given ones. */
  void read(OptionReader args, String clause, String... names) {
    long count =
        SearchOptions.natural(args, "Invalid argument count: expected an unsigned integer");
    if (count > args.remaining()) {
      throw SearchError.SYNTAX.of(
          "Expected arguments " + count + ", but " + args.remaining() + " were provided");
    }
    readPairs(args, count, clause, names);
  }

  void readPairs(OptionReader args, long count, String clause, String... names) {
    for (long left = count; left > 0; left -= 2) {
      String word = args.next();
      String name = Case.upper(word);
      if (!List.of(names).contains(name)) {
        throw SearchError.PARSE_ARGS.of("Unknown argument `" + word + "` in " + clause);
      }
      if (left == 1) {
        throw missingValue(name);
      }
      put(name, args.next());
    }
  }

  /** Reads a YIELD_SCORE_AS after the counted pairs, if there is one. */
  void acceptAlias(OptionReader args) {
    if (args.accept(YIELD_SCORE_AS)) {
      if (!args.hasNext()) {
        throw missingValue(YIELD_SCORE_AS);
      }
      put(YIELD_SCORE_AS, args.next());
    }
  }

  private void put(String name, String value) {
    if (values.put(name, value) != null) {
      throw SearchError.PARAM_DUP.of("Duplicate " + name + " argument");
    }
  }

  @Nullable String get(String name) {
    return values.get(name);
  }

  boolean has(String name) {
    return values.containsKey(name);
  }

  void require(String name) {
    if (!has(name)) {
      throw SearchError.PARSE_ARGS.of("Missing required argument " + name);
    }
  }

  long positiveInteger(String name, long fallback) {
    double number = number(name, 1, fallback);
    if (number != Math.rint(number)) {
      throw invalid(name);
    }
    return (long) number;
  }

  double number(String name, double min, double fallback) {
    Double number = has(name) ? Values.number(get(name)) : Double.valueOf(fallback);
    if (number == null || number < min || number.isInfinite()) {
      throw invalid(name);
    }
    return number;
  }

  private static CommandError invalid(String name) {
    return SearchError.SYNTAX.of("Invalid " + name + " value");
  }

  private static CommandError missingValue(String name) {
    return SearchError.PARSE_ARGS.of("Missing argument value for " + name);
  }
}
