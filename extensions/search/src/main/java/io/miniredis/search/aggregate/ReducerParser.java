package io.miniredis.search.aggregate;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.argument.Utf8;
import io.miniredis.server.engine.Randomness;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Case;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Parses {@code function nargs arg ... [AS name]}. */
final class ReducerParser {
  private static final int MAX_SAMPLE_SIZE = 1000;

  private final PropertySyntax syntax;
  private final long maxResults;
  private final Randomness randomness;
  private final String function;
  private final OptionReader args;
  private final String name;
  private final List<String> inputs = new ArrayList<>();

  ReducerParser(
      OptionReader clause, PropertySyntax syntax, long maxResults, Randomness randomness) {
    this.maxResults = maxResults;
    this.randomness = randomness;
    this.syntax = syntax;
    function = clause.text("REDUCE");
    List<String> words = clause.list(function).rest();
    args = SearchOptions.reader(words.stream().map(Utf8::encode).toList());
    name = clause.accept("AS") ? clause.text("AS") : generatedName(function, words);
  }

  private static String generatedName(String function, List<String> words) {
    String arguments = words.stream().map(PropertySyntax::strip).collect(Collectors.joining(","));
    return Case.lower("__generated_alias" + function + arguments);
  }

  Reducer parse() {
    Supplier<Accumulator> accumulator =
        switch (Case.upper(function)) {
          case "COUNT" -> count();
          case "COUNT_DISTINCT", "COUNT_DISTINCTISH" -> unary(Accumulator::countDistinct);
          case "SUM" -> summary(all -> all.getCount() == 0 ? Double.NaN : all.getSum());
          case "AVG" -> summary(all -> all.getSum() / all.getCount());
          case "MIN" -> summary(DoubleSummaryStatistics::getMin);
          case "MAX" -> summary(DoubleSummaryStatistics::getMax);
          case "STDDEV" -> unary(Accumulator::standardDeviation);
          case "TOLIST" -> unary(Accumulator::distinctValues);
          case "QUANTILE" -> quantile();
          case "FIRST_VALUE" -> firstValue();
          case "RANDOM_SAMPLE" -> randomSample();
          case "COLLECT" -> collect();
          default -> throw SearchError.REDUCER_NOT_FOUND.of("No such reducer: " + function);
        };
    if (args.hasNext()) {
      throw SearchError.ARG_UNRECOGNIZED.of(
          "Unknown argument `"
              + args.peek()
              + "` at position "
              + args.position()
              + " for "
              + function);
    }
    return new Reducer(name, inputs, accumulator);
  }

  private Supplier<Accumulator> count() {
    if (args.hasNext()) {
      throw SearchError.ATTR_BAD.of("Count accepts 0 values only");
    }
    return Accumulator::count;
  }

  private Supplier<Accumulator> summary(ToDoubleFunction<DoubleSummaryStatistics> statistic) {
    return unary(property -> Accumulator.summary(property, statistic));
  }

  private Supplier<Accumulator> unary(Function<String, Accumulator> factory) {
    String property = property();
    return () -> factory.apply(property);
  }

  private Supplier<Accumulator> quantile() {
    String property = property();
    double fraction = args.number(function);
    if (fraction < 0 || fraction > 1) {
      throw SearchError.PARSE_ARGS.of("Percentage must be between 0.0 and 1.0");
    }
    return () -> Accumulator.quantile(property, fraction);
  }

  private Supplier<Accumulator> firstValue() {
    String property = property();
    SortOrder order =
        args.accept("BY")
            ? new SortOrder(
                List.of(new SortOrder.Key(property(), SortOrder.acceptDescending(args))))
            : SortOrder.NONE;
    return () -> Accumulator.firstValue(property, order);
  }

  private Supplier<Accumulator> randomSample() {
    String property = property();
    long size = args.integer("<sample size>", 0, Long.MAX_VALUE);
    if (size > MAX_SAMPLE_SIZE) {
      throw SearchError.PARSE_ARGS.of("Sample size too large");
    }
    return () -> Accumulator.randomSample(property, size, randomness);
  }

  private Supplier<Accumulator> collect() {
    CollectReducer reducer = new CollectReducer(args, maxResults);
    inputs.addAll(reducer.inputs());
    return reducer::accumulator;
  }

  private String property() {
    if (!args.hasNext()) {
      throw SearchError.PARSE_ARGS.of("Missing arguments for " + function);
    }
    inputs.add(syntax.read(args, function));
    return inputs.getLast();
  }
}
