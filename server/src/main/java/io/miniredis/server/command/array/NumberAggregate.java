package io.miniredis.server.command.array;

import io.miniredis.server.value.bytes.LongDouble;
import java.math.BigDecimal;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The sum, minimum or maximum of numbers. Integers are combined apart, without garbage, as long as
 * their result fits in 64 bits; all others exactly.
 */
final class NumberAggregate {
  private final LongBinaryOperator ofIntegers;
  private final BinaryOperator<BigDecimal> ofDecimals;
  private final DoubleBinaryOperator ofInfinities;
  private long integer;
  private boolean hasInteger;
  private @Nullable BigDecimal decimal;
  private double infinity; // 0 if there is none

  /**
   * The same operation on three types.
   *
   * @param ofIntegers may throw an ArithmeticException on overflow
   */
  NumberAggregate(
      LongBinaryOperator ofIntegers,
      BinaryOperator<BigDecimal> ofDecimals,
      DoubleBinaryOperator ofInfinities) {
    this.ofIntegers = ofIntegers;
    this.ofDecimals = ofDecimals;
    this.ofInfinities = ofInfinities;
  }

  void add(long number) {
    try {
      integer = hasInteger ? ofIntegers.applyAsLong(integer, number) : number;
    } catch (ArithmeticException e) {
      add(BigDecimal.valueOf(integer));
      integer = number;
    }
    hasInteger = true;
  }

  /** Adds a number; null, which stands for a non-numeric text, has no effect. */
  void add(@Nullable LongDouble number) {
    if (number != null && number.isFinite()) {
      add(number.toBigDecimal());
    } else if (number != null) {
      double other = number.doubleValue();
      infinity = infinity == 0 ? other : ofInfinities.applyAsDouble(infinity, other);
    }
  }

  private void add(BigDecimal number) {
    decimal = decimal == null ? number : ofDecimals.apply(decimal, number);
  }

  /** The result with 17 digits, or null without numbers. */
  @Nullable String result() {
    if (hasInteger) {
      add(BigDecimal.valueOf(integer));
      hasInteger = false;
    }
    boolean isInfinite =
        infinity != 0 && (decimal == null || ofInfinities.applyAsDouble(infinity, 0) != 0);
    if (isInfinite) {
      return Double.isNaN(infinity) ? "nan" : infinity > 0 ? "inf" : "-inf";
    }
    return decimal == null ? null : LongDouble.format(decimal);
  }
}
