package io.miniredis.server.command.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InfoTextTest {
  @ParameterizedTest
  @CsvSource({
    "0, 2, 0.00",
    "1.05, 2, 1.05",
    "99.999, 2, 100.00",
    "-0.25, 3, -0.250",
    "12.000034, 6, 12.000034"
  })
  void formatsAFixedNumberOfDecimals(double value, int digits, String text) {
    assertThat(InfoText.fixed(value, digits)).isEqualTo(text);
  }
}
