package io.miniredis.server.command.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.SeededRandom;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrintfDoubleTest {
  @ParameterizedTest
  @CsvSource({
    "0.1, 0.10000000000000001",
    "-0.5, -0.5",
    "1e-5, 1.0000000000000001e-05",
    "0.0001234, 0.00012339999999999999",
    "1e16, 10000000000000000",
    "1e17, 1e+17",
    "123456789012345678, 1.2345678901234568e+17",
    "5e-324, 4.9406564584124654e-324",
    "1.7976931348623157e308, 1.7976931348623157e+308",
    "3, 3",
    "1e22, 1e+22",
    "-2.5e-7, -2.4999999999999999e-07",
    "12345.678, 12345.678",
    "9007199254740993, 9007199254740992",
    "99999999999999999, 1e+17",
    "Infinity, inf",
    "-Infinity, -inf",
    "0, 0",
    "-0.0, -0"
  })
  void isWhatPrintfWrites(double value, String text) {
    assertThat(PrintfDouble.of(value)).isEqualTo(text);
  }

  @Test
  void keepsTheNumber() {
    long seed = Long.getLong("seed", 1);
    System.out.println("GeneralTextTest seed " + seed);
    Random random = new Random(seed);
    for (int i = 0; i < 10_000; i++) {
      double value = Double.longBitsToDouble(random.nextLong());
      if (Double.isFinite(value)) {
        assertThat(Double.parseDouble(PrintfDouble.of(value))).isEqualTo(value);
      }
    }
  }

  @Test
  void hasTheDigitsOfExactArithmetic() {
    Random random = SeededRandom.random("PrintfDoubleTest");
    for (int i = 0; i < 50_000; i++) {
      double power = Math.pow(10, random.nextInt(24) - 6);
      double magnitude =
          switch (random.nextInt(4)) {
            case 0 -> power + (random.nextInt(41) - 20) * Math.ulp(power);
            case 1 -> Math.scalb((double) random.nextInt(1 << 20), -random.nextInt(30));
            case 2 -> random.nextInt(1_000_000) / power;
            default -> random.nextDouble() * power;
          };
      double value = random.nextBoolean() ? magnitude : -magnitude;
      assertThat(PrintfDouble.of(value)).isEqualTo(PrintfDouble.of(value, 17));
    }
  }
}
