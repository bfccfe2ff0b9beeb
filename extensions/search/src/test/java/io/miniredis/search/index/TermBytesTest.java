package io.miniredis.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Patterns find every term that an exact query finds. */
class TermBytesTest extends SearchTestBase {
  /** Latin-1, an emoji, and the code point that stands for the byte of the first. */
  private static final String[] MIDDLES = {"\\xe9", "\\xf0\\x9f\\x98\\x80", "\\xf4\\x8f\\xbf\\xa9"};

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whateverTheirBytes(boolean isIndexedFirst) {
    String create = "FT.CREATE idx PREFIX 1 k SCHEMA t TEXT g TAG";
    given(isIndexedFirst ? create : "PING"); // its terms are then still in the buffer
    for (int i = 0; i < MIDDLES.length; i++) {
      String word = "\"caf" + MIDDLES[i] + "ine\"";
      given("HSET k" + i + " t " + word + " g " + word);
    }
    given(isIndexedFirst ? "PING" : create);

    for (String query : new String[] {"c*", "caf*", "*ine", "*af*", "w'caf?*ine'"}) {
      assertThat(found(query)).as(query).isEqualTo("k0 k1 k2");
      assertThat(found("@g:{" + query + "}")).as(query).isEqualTo("k0 k1 k2");
    }
    assertThat(found("%cafeine%")).startsWith("k0 k1");
    for (int i = 0; i < MIDDLES.length; i++) {
      for (String query : new String[] {"caf%sine", "@g:{caf%sine}", "@g:{caf%s*}", "*%sine"}) {
        String line = "FT.SEARCH idx \"" + query.formatted(MIDDLES[i]) + "\" NOCONTENT DIALECT 2";
        assertThat(send(line)).as(line).isEqualTo("[:1 k" + i + "]");
      }
    }
  }

  @Test
  void aTermThatIsCutWithinACharacterIsFoundByItsPrefix() {
    given("FT.CREATE idx SCHEMA g TAG");
    given("EVAL \"redis.call('HSET','k','g','abcd'..string.rep('\\xc3\\xa4',20000))\" 0");

    assertThat(found("@g:{ab*}")).isEqualTo("k");
  }
}
