package io.miniredis.search.aggregate;

import io.miniredis.search.expression.Values;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** The state of a reducer in one group: it takes each row, and then yields one value. */
record Accumulator(Consumer<Row> add, Supplier<Object> result) {
  static Accumulator count() {
    double[] count = {0};
    return new Accumulator(row -> count[0]++, () -> count[0]);
  }

  static Accumulator countDistinct(String property) {
    Set<Object> seen = new HashSet<>();
    return new Accumulator(values(property, seen::add), () -> (double) seen.size());
  }

  static Accumulator summary(String property, ToDoubleFunction<DoubleSummaryStatistics> statistic) {
    DoubleSummaryStatistics summary = new DoubleSummaryStatistics();
    return new Accumulator(
        numbers(property, summary::accept), () -> statistic.applyAsDouble(summary));
  }

  /** The standard deviation of a sample. */
  static Accumulator standardDeviation(String property) {
    DoubleStream.Builder sample = DoubleStream.builder();
    return new Accumulator(
        numbers(property, sample::add),
        () -> {
          double[] numbers = sample.build().toArray();
          double mean = Arrays.stream(numbers).sum() / numbers.length;
          double squares = Arrays.stream(numbers).map(x -> (x - mean) * (x - mean)).sum();
          return numbers.length < 2 ? 0 : Math.sqrt(squares / (numbers.length - 1));
        });
  }

  /** The exact quantile, by the nearest-rank method. */
  static Accumulator quantile(String property, double fraction) {
    DoubleStream.Builder sample = DoubleStream.builder();
    return new Accumulator(
        numbers(property, sample::add),
        () -> {
          double[] sorted = sample.build().sorted().toArray();
          int rank = Math.max(1, (int) Math.ceil(fraction * sorted.length));
          return sorted.length == 0 ? Double.NaN : sorted[rank - 1];
        });
  }

  static Accumulator distinctValues(String property) {
    Set<Object> seen = new LinkedHashSet<>();
    return new Accumulator(elements(property, seen::add), () -> List.copyOf(seen));
  }

  static Accumulator firstValue(String property, SortOrder order) {
    Row[] first = new Row[1];
    return new Accumulator(
        row -> first[0] = first[0] == null || order.compare(row, first[0]) < 0 ? row : first[0],
        () -> first[0].getOrNullValue(property));
  }

  /** Reservoir sampling. */
  static Accumulator randomSample(String property, long size) {
    List<Object> sample = new ArrayList<>();
    int[] seen = {0};
    Consumer<Object> offer =
        value -> {
          int slot = ThreadLocalRandom.current().nextInt(++seen[0]);
          if (sample.size() < size) {
            sample.add(value);
          } else if (slot < size) {
            sample.set(slot, value);
          }
        };
    return new Accumulator(values(property, offer), () -> sample);
  }

  private static Consumer<Row> numbers(String property, Consumer<Double> action) {
    return elements(property, value -> Optional.ofNullable(Values.number(value)).ifPresent(action));
  }

  private static Consumer<Row> elements(String property, Consumer<Object> action) {
    return values(
        property, value -> (value instanceof List<?> list ? list : List.of(value)).forEach(action));
  }

  private static Consumer<Row> values(String property, Consumer<Object> action) {
    return row -> {
      Object value = row.getOrNullValue(property);
      if (value != Values.NULL) {
        action.accept(value);
      }
    };
  }
}
