package io.miniredis.stack.timeseries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Case;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.timeseries.value.Aggregator;
import io.miniredis.stack.timeseries.value.DuplicatePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The options of a command on time series. As in Redis, a keyword is searched for among all of
 * them, and other words are skipped: clients send options even after the labels.
 */
final class TsArguments {
  static final int ABSENT = -1;

  private static final Set<String> LIST_ENDS =
      Set.of(
          "WITHLABELS",
          "SELECTED_LABELS",
          "AGGREGATION",
          "GROUPBY",
          "REDUCE",
          "FILTER",
          "FILTER_BY_VALUE",
          "FILTER_BY_TS",
          "COUNT",
          "EXCLUDEEMPTY",
          "LATEST",
          "ALIGN");

  final Call call;
  private final int first;

  TsArguments(Call call, int first) {
    this.call = call;
    this.first = first;
  }

  static CommandError error(String problem) {
    return CommandError.of("ERR TSDB: " + problem);
  }

  static void require(boolean condition, String problem) {
    if (!condition) {
      throw error(problem);
    }
  }

  static void requireArity(Call call, boolean condition) {
    if (!condition) {
      throw CommandError.arity(call.spec());
    }
  }

  /** An argument with one char for each byte. */
  static String text(Call call, int arg) {
    requireArity(call, arg < call.argc());
    return new String(call.buffer(), call.offset(arg), call.length(arg), ISO_8859_1);
  }

  /**
   * Parses the value of a sample, which has the syntax of a number in JSON. Returns NaN if it is
   * malformed, and an infinity if it is too large.
   */
  static double sampleValue(Slice word) {
    int first = is(word, 0, '-') ? 1 : 0;
    int at = is(word, first, '0') ? first + 1 : afterDigits(word, first);
    if (is(word, at, '.')) {
      at = afterDigits(word, at + 1);
    }
    if (is(word, at, 'e') || is(word, at, 'E')) {
      at = afterDigits(word, is(word, at + 1, '-') || is(word, at + 1, '+') ? at + 2 : at + 1);
    }
    if (at != word.length()) {
      return Double.NaN;
    }
    // Unlike the commands of other types, these round a number that is too small to zero.
    return word.isDouble() ? word.asDouble() : Double.parseDouble(word.toString());
  }

  private static boolean is(Slice word, int at, char c) {
    return at < word.length() && word.byteAt(at) == c;
  }

  /** The index after one or more digits; beyond the word if there are none. */
  private static int afterDigits(Slice word, int from) {
    int at = from;
    while (at < word.length() && word.byteAt(at) >= '0' && word.byteAt(at) <= '9') {
      at++;
    }
    return at > from ? at : word.length() + 1;
  }

  static Slice bytes(String text) {
    return Slice.of(text.getBytes(ISO_8859_1));
  }

  /** The index of the argument after a keyword, or {@link #ABSENT}. */
  int after(String keyword) {
    return after(keyword, first);
  }

  int after(String keyword, int from) {
    for (int i = from; i < call.argc(); i++) {
      if (call.argIs(i, keyword)) {
        return i + 1;
      }
    }
    return ABSENT;
  }

  boolean has(String keyword) {
    return after(keyword) != ABSENT;
  }

  /** The arguments from an index up to the next keyword of a query. */
  List<String> list(int from) {
    return IntStream.range(from, call.argc())
        .mapToObj(i -> text(call, i))
        .takeWhile(word -> !LIST_ENDS.contains(Case.upper(word)))
        .toList();
  }

  boolean isInteger(int arg) {
    return arg < call.argc() && call.arg(arg).isLong();
  }

  long integer(int arg, String problem) {
    require(isInteger(arg), problem);
    return call.longArg(arg);
  }

  long timestamp(int arg, String problem) {
    long time = integer(arg, problem);
    require(time >= 0, problem);
    return time;
  }

  double number(int arg, String problem) {
    require(arg < call.argc() && call.arg(arg).isDouble(), problem);
    return call.doubleArg(arg);
  }

  long rangeStart(int arg) {
    return call.argIs(arg, "-") ? 0 : timestamp(arg, "wrong fromTimestamp");
  }

  long rangeEnd(int arg) {
    return call.argIs(arg, "+") ? Long.MAX_VALUE : timestamp(arg, "wrong toTimestamp");
  }

  DuplicatePolicy policy(String keyword, DuplicatePolicy otherwise) {
    int arg = after(keyword);
    require(arg < call.argc(), "Couldn't parse DUPLICATE_POLICY");
    DuplicatePolicy policy =
        arg == ABSENT ? otherwise : call.arg(arg).oneOf(DuplicatePolicy.values());
    if (policy == null) {
      throw error("Unknown DUPLICATE_POLICY");
    }
    return policy;
  }

  /** Aggregators with commas between them. */
  List<Aggregator> aggregators(int arg) {
    int most = Aggregator.values().length + 1;
    List<Aggregator> aggregators = new ArrayList<>();
    for (String word : text(call, arg).split(",", most + 1)) {
      require(!word.isEmpty(), "Empty aggregation type in list");
      require(aggregators.size() < most, "Too many aggregation types");
      Aggregator aggregator = Aggregator.of(word);
      require(aggregator != null, "Unknown aggregation type");
      aggregators.add(aggregator);
    }
    return aggregators;
  }

  long bucketDuration(int arg) {
    long duration = integer(arg, "Couldn't parse AGGREGATION");
    require(duration > 0, "bucketDuration must be greater than zero");
    return duration;
  }
}
