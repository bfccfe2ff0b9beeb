package io.miniredis.lua;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Random;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

/** Compares the conversions that compute in doubles with exact arithmetic. */
class NumberTextTest {
  private final Random random = new Random(Long.getLong("seed", 1));

  /** Short decimals, which are near ties, powers of ten, their neighbors, and any numbers. */
  private DoubleStream numbers() {
    return DoubleStream.generate(() ->
            switch (random.nextInt(4)) {
              case 0 -> Double.parseDouble(random.nextInt(9999) + "5e-" + random.nextInt(9));
              case 1 -> Double.parseDouble("1e" + (random.nextInt(24) - 7));
              case 2 ->
                  Double.parseDouble("9".repeat(random.nextInt(15)) + "5e-" + random.nextInt(19));
              default -> Math.scalb(1 + random.nextDouble(), random.nextInt(80) - 20);
            })
        .limit(5000)
        .flatMap(d -> DoubleStream.of(Math.nextDown(d), d, Math.nextUp(d)));
  }

  @Test
  void roundsToDecimals() {
    for (double d : numbers().toArray()) {
      int decimals = random.nextInt(20);
      assertThat(Printf.floating(-d, 'f', decimals, false))
          .isEqualTo(
              "-" + new BigDecimal(d).setScale(decimals, RoundingMode.HALF_EVEN).toPlainString());
    }
  }

  @Test
  void roundsToSignificantDigits() {
    for (double d : numbers().toArray()) {
      int digits = 1 + random.nextInt(17);
      BigDecimal rounded = new BigDecimal(d).round(new MathContext(digits, RoundingMode.HALF_EVEN));
      int exponent = rounded.precision() - rounded.scale() - 1;
      String text = Printf.general(d, digits);
      if (exponent < -4 || exponent >= digits) {
        assertThat(text).contains("e");
        assertThat(new BigDecimal(text)).isEqualByComparingTo(rounded);
      } else {
        assertThat(text).isEqualTo(rounded.stripTrailingZeros().toPlainString());
      }
    }
  }

  @Test
  void parsesDecimals() {
    for (double d : numbers().toArray()) {
      String text = Printf.floating(d, 'f', random.nextInt(16), random.nextBoolean());
      assertThat(LuaNumbers.parse(text.getBytes(US_ASCII))).isEqualTo(Double.parseDouble(text));
    }
  }
}
