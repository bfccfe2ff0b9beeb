package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexLifecycleTest extends SearchTestBase {
  @Test
  void coversExistingKeysByPrefixAndFilter() {
    given("HSET p:10 n 5", "HSET p:2 n 5", "HSET p:3 n 1", "HSET q:1 n 5", "SET p:4 text");
    given("FT.CREATE idx PREFIX 1 p: FILTER @n>2 SCHEMA n NUMERIC");
    assertThat(found("*")).isEqualTo("p:2 p:10");
    given("HSET p:2 n 0", "HINCRBY p:3 n 5");
    assertThat(found("*")).isEqualTo("p:10 p:3");
  }

  @Test
  void refusesBadDefinitionsAndKeepsNothingOfThem() {
    given("FT.CREATE idx SCHEMA t TEXT");
    assertThat(send("FT.CREATE idx SCHEMA t TEXT")).endsWith("Index already exists");
    assertThat(send("FT.CREATE b SCHEMA t TXT")).endsWith("Invalid field type for field `t`");
    assertThat(send("FT.CREATE b ON JSON SCHEMA $[ TEXT")).contains("Invalid JSONPath");
    assertThat(send("FT.CREATE b SCHEMA v VECTOR FLAT 2 DIM 9999999999")).contains("`DIM`");
    assertThat(send("FT.ALTER idx SCHEMA ADD u TAG t TAG"))
        .endsWith("Duplicate field in schema - t");
    assertThat(found("@u:{x}")).contains("Unknown field");
    given("SELECT 1");
    assertThat(send("FT.CREATE b SCHEMA t TEXT")).isEqualTo("-Cannot create index on db != 0");
    assertThat(send("FT._LIST")).isEqualTo("[+idx]");
  }

  @Test
  void scansUnlessThatIsSkipped() {
    given("HSET a t x u y", "FT.CREATE idx SKIPINITIALSCAN SCHEMA t TAG", "HSET b t x u y");
    given("FT.ALTER idx SKIPINITIALSCAN SCHEMA ADD u TAG SORTABLE");
    assertThat(found("-@u:{y}", "SORTBY u")).isEqualTo("b");
    given("FT.ALTER idx SCHEMA ADD v TAG");
    assertThat(found("@u:{y}")).isEqualTo("b a");
  }

  @ParameterizedTest
  @CsvSource({"FT.DROPINDEX idx, :2", "FT.DROPINDEX idx DD, :1", "FT.DROP idx, :1"})
  void dropsWithOrWithoutTheKeys(String command, String keysLeft) {
    given("FT.CREATE idx PREFIX 1 p SCHEMA t TEXT", "HSET p t x", "HSET q t x", command);
    assertThat(send("DBSIZE")).isEqualTo(keysLeft);
    assertThat(send("FT._LIST")).isEqualTo("[]");
  }

  @Test
  void aTemporaryIndexEndsWithItsKeysWhenItIsIdle() {
    given("FT.CREATE idx TEMPORARY 10 SCHEMA t TEXT", "HSET a t x");
    for (int i = 0; i < 2; i++) {
      advance(Duration.ofSeconds(9));
      assertThat(found("x")).isEqualTo("a");
    }
    advance(Duration.ofSeconds(10));
    assertThat(send("FT._LIST")).isEqualTo("[]");
    assertThat(send("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void aTemporaryIndexOutlastsTheCorrectionOfAClockThatWasBehind() {
    time.advance(Duration.ofHours(-2));
    given("FT.CREATE idx TEMPORARY 10 SCHEMA t TEXT", "HSET a t x");
    time.advance(Duration.ofHours(2));
    advance(Duration.ofSeconds(1));
    assertThat(found("x")).isEqualTo("a");
  }

  @Test
  void anAliasMovesBetweenIndexes() {
    given("FT.CREATE one PREFIX 1 a SCHEMA t TEXT", "FT.CREATE two PREFIX 1 b SCHEMA t TEXT");
    given("HSET a t x", "HSET b t x", "FT.ALIASADD idx one");
    assertThat(found("x")).isEqualTo("a");
    assertThat(send("FT.ALIASADD idx two")).endsWith("Alias already exists");
    given("FT.ALIASUPDATE idx two", "FT.ALIASADD spare two", "FT.ALIASDEL spare");
    assertThat(found("x")).isEqualTo("b");
    assertThat(send("FT.ALIASLIST two")).isEqualTo("[idx]");
    given("FT.DROPINDEX two");
    assertThat(send("FT.ALIASDEL idx")).isEqualTo("-Alias does not exist");
  }

  @Test
  void analysisFollowsLanguagesStopWordsAndSynonyms() {
    given("FT.CREATE idx LANGUAGE german LANGUAGE_FIELD l STOPWORDS 1 die SCHEMA t TEXT");
    given("HSET a t 'die Häuser the'", "HSET b t 我爱北京 l chinese", "HSET c t Wagen");
    given("FT.SYNUPDATE idx cars Auto wagen");
    assertThat(found("haus")).isEqualTo("a");
    assertThat(found("the")).isEqualTo("a");
    assertThat(found("die")).isEmpty();
    assertThat(found("北京", "LANGUAGE chinese")).isEqualTo("b");
    assertThat(found("auto")).isEqualTo("c");
    assertThat(send("FT.SYNDUMP idx")).isEqualTo("[auto [cars] wagen [cars]]");
  }

  @Test
  void infoHasTheSchemaAndTheFailures() {
    given("FT.CREATE idx SCHEMA x AS n NUMERIC SORTABLE", "HSET a x 1", "HSET b x 2", "HSET b x y");
    assertThat(send("FT.INFO idx"))
        .contains(
            "[[+identifier +x +attribute +n +type +NUMERIC +SORTABLE +UNF]] +num_docs :1 ",
            "+hash_indexing_failures :1",
            "Invalid numeric value: 'y' +last indexing error key b");
    assertThat(send("INFO modules")).contains("name=search", "search_number_of_indexes:1");
  }

  @Test
  void theServerDescribesTheCommandsOfTheExtension() {
    assertThat(send("COMMAND DOCS")).contains("ft.create", "SKIPINITIALSCAN", "WITHSORTKEYS");
    assertThat(send("ACL CAT search")).contains("FT.SEARCH");
    assertThat(send("INFO search")).contains("search_number_of_indexes:");
  }
}
