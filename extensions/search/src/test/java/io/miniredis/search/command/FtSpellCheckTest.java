package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchClient;
import io.miniredis.search.SearchTestBase;
import io.miniredis.server.MiniRedis;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FtSpellCheckTest extends SearchTestBase {
  @BeforeEach
  void indexWords() {
    given(
        "FT.CREATE idx SCHEMA title TEXT body TEXT",
        "HSET a title help body hello",
        "HSET b body help");
  }

  @Test
  void proposesNearTermsForUnknownWords() {
    assertThat(send("FT.SPELLCHECK idx 'Held hello zebra'"))
        .isEqualTo("[[TERM held [[1 help]]] [TERM zebra []]]");
    assertThat(send("FT.SPELLCHECK idx @title:held DISTANCE 2"))
        .isEqualTo("[[TERM held [[1 help]]]]");
    assertThat(send("FT.SPELLCHECK idx held DISTANCE 5")).startsWith("-bad distance");
    resp3();
    assertThat(send("FT.SPELLCHECK idx held DISTANCE 2"))
        .isEqualTo("{+results {held [{help ,1} {hello ,0.5}]}}");
  }

  @Test
  @Tag("slow")
  void aLongCheckEndsAtItsTimeout() throws IOException {
    try (MiniRedis onRealClock = MiniRedis.builder().port(0).start();
        SearchClient other = new SearchClient(onRealClock.port())) {
      other.send("FT.CREATE idx SCHEMA body TEXT");
      StringBuilder query = new StringBuilder();
      for (int i = 0; i < 1000; i++) {
        other.send("HSET doc" + i + " body known" + i);
        query.append(" other").append(i);
      }

      assertThat(
              other.send("FT.SPELLCHECK", "idx", query.toString(), "DISTANCE", "4", "TIMEOUT", "1"))
          .startsWith("-")
          .contains("Timeout limit was reached");
    }
  }

  @Test
  void dictionariesAddProposalsOrKnownWords() {
    given("FT.DICTADD animals Zebra");

    assertThat(send("FT.SPELLCHECK idx zebro TERMS INCLUDE animals"))
        .isEqualTo("[[TERM zebro [[0 Zebra]]]]");
    assertThat(send("FT.SPELLCHECK idx zebra TERMS EXCLUDE animals")).isEqualTo("[]");
    given("FT.DICTDEL animals Zebra");
    assertThat(send("FT.SPELLCHECK idx zebra TERMS EXCLUDE animals"))
        .isEqualTo("-Dict does not exist: animals");
  }

  @Test
  void dictionariesAreInTheAppendOnlyFile() {
    restart("appendonly yes");
    assertThat(send("FT.DICTADD d c b a a")).isEqualTo(":3");
    assertThat(send("FT.DICTDEL d b x")).isEqualTo(":1");
    restart("appendonly yes");

    assertThat(send("FT.DICTDUMP d")).isEqualTo("[a c]");
  }
}
