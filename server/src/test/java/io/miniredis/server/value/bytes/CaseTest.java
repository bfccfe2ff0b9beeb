package io.miniredis.server.value.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CaseTest {

  @ParameterizedTest
  @ValueSource(strings = {"aB", "ß", "İ", "x\uD801\uDC00", "x\uD801\uDC28"})
  void piecesChangeNoResult(String letters) {
    String text = letters.repeat(200);
    assertThat(Case.upper(text)).isEqualTo(text.toUpperCase(Locale.ROOT));
    assertThat(Case.lower(text)).isEqualTo(text.toLowerCase(Locale.ROOT));
  }
}
