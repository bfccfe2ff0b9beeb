package io.miniredis.server.command.array;

import io.miniredis.server.value.bytes.LongDouble;
import java.util.function.BinaryOperator;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The sum, minimum or maximum of numbers. As in Redis, each step rounds to a {@link LongDouble}, so
 * their order matters. Leading integers are combined without garbage, as long as that is exact.
 */
final class NumberAggregate {
  private final LongBinaryOperator ofIntegers;
  private final BinaryOperator<LongDouble> ofFloats;
  private long integer;
  private boolean isInteger;
  private @Nullable LongDouble result;

  /**
   * The same operation on two types.
   *
   * @param ofIntegers may throw an ArithmeticException on overflow
   */
  NumberAggregate(LongBinaryOperator ofIntegers, BinaryOperator<LongDouble> ofFloats) {
    this.ofIntegers = ofIntegers;
    this.ofFloats = ofFloats;
  }

  void add(long number) {
    if (result != null) {
      add(LongDouble.of(number));
      return;
    }
    try {
      integer = isInteger ? ofIntegers.applyAsLong(integer, number) : number;
      isInteger = true;
    } catch (ArithmeticException e) {
      add(LongDouble.of(number));
    }
  }

  /** Adds a number; null, which stands for a non-numeric text, has no effect. */
  void add(@Nullable LongDouble number) {
    if (number != null) {
      LongDouble before = result();
      result = before == null ? number.binary() : ofFloats.apply(before, number.binary());
      isInteger = false;
    }
  }

  /** Null without numbers. */
  @Nullable LongDouble result() {
    return isInteger ? LongDouble.of(integer) : result;
  }
}
