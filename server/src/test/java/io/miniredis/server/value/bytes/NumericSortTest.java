package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NumericSortTest {
  private static final double[] BASES = {
    Double.NEGATIVE_INFINITY, -1e300, -1, -0.0, 0, Double.MIN_VALUE, 1, Double.POSITIVE_INFINITY
  };

  private record Item(double number, int arrival) {}

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 64, 1000})
  void sortsAsAStableComparisonDoesAlsoWhereNumbersDifferInTheLastBit(int size) {
    Random random = new Random(size);
    List<Item> items = IntStream.range(0, size).mapToObj(i -> new Item(next(random), i)).toList();
    Comparator<Item> order = Comparator.comparingDouble(item -> item.number() + 0.0);

    assertThat(NumericSort.sorted(items, Item::number, order))
        .isEqualTo(items.stream().sorted(order).toList());
  }

  private static double next(Random random) {
    double base = BASES[random.nextInt(BASES.length)];
    return switch (random.nextInt(4)) {
      case 0 -> base;
      case 1 -> Math.nextUp(base);
      case 2 -> Math.nextDown(base);
      default -> random.nextGaussian();
    };
  }
}
