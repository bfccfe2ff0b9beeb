package io.miniredis.search.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryPlannerTest extends SearchTestBase {
  @BeforeEach
  void indexMoreTermsThanTheLimitOfExpansions() {
    given("FT.CREATE idx SCHEMA id NUMERIC fid TEXT other TEXT g TAG");
    for (int i = 0; i < 500; i++) {
      String word = "" + (char) ('a' + i / 26) + (char) ('a' + i % 26) + "gi";
      given("HSET d" + i + " id " + i + " fid 'AFI" + i + " " + word + "' g AFI" + i);
    }
    given("HSET last other 'afizz zzgi'");
  }

  @ParameterizedTest
  @CsvSource({
    "@id:[85 85] @fid:AFI*, d85",
    "@id:[85 85] @g:{afi*}, d85",
    "@other:afi*, last",
    "%%zzgi%% -@id:[0 500], last"
  })
  @Tag("slow")
  void aPatternFindsAllItsTerms(String query, String key) {
    assertThat(found(query)).isEqualTo(key);
  }

  @Test
  void aLowerLimitKeepsTheNearestWordsOfTheFieldAndWarns() {
    given("CONFIG SET search-max-prefix-expansions 1");
    assertThat(found("%%zzgi%%")).isEqualTo("last");
    assertThat(found("@other:afi*")).isEqualTo("last");
    resp3();
    assertThat(send("FT.SEARCH idx afi* NOCONTENT"))
        .contains("+total_results :1 +warning [+Max prefix");
  }
}
