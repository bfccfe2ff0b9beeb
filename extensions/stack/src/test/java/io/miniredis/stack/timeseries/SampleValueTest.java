package io.miniredis.stack.timeseries;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.value.bytes.Slice;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class SampleValueTest {
  private static final Pattern JSON_NUMBER =
      Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][-+]?\\d+)?");
  private static final String[] PIECES = {
    "-", "+", ".", "e", "E", "0", "1", "25", "324", "999", "9007199254740993", " ", "x", "inf"
  };

  @Test
  void aValueIsANumberOfJsonRoundedAsJavaDoes() {
    Random random = new Random(Long.getLong("seed", 1));
    for (int i = 0; i < 50_000; i++) {
      StringBuilder text = new StringBuilder();
      for (int left = random.nextInt(7); left > 0; left--) {
        text.append(PIECES[random.nextInt(PIECES.length)]);
      }
      String word = text.toString();
      Double expected = JSON_NUMBER.matcher(word).matches() ? Double.parseDouble(word) : Double.NaN;
      // Boxed, so that NaN equals itself, and the zeros differ.
      assertThat((Object) TsArguments.sampleValue(Slice.of(word))).as(word).isEqualTo(expected);
    }
  }
}
