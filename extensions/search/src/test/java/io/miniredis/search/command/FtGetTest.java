package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import org.junit.jupiter.api.Test;

class FtGetTest extends SearchTestBase {
  @Test
  void returnsOnlyTheDocumentsOfTheIndex() {
    given(
        "FT.CREATE idx PREFIX 1 d FILTER @n<5 SCORE_FIELD s SCHEMA n NUMERIC",
        "HSET d1 n 1 s 0.5 other x",
        "HSET d:filtered n 7",
        "HSET outside n 1",
        "SET d:string x");
    assertThat(send("FT.GET idx d1")).isEqualTo("[n 1 other x]");
    assertThat(send("FT.MGET idx d:filtered outside d1 d:string d:absent"))
        .isEqualTo("[nil nil [n 1 other x] nil nil]");
  }

  @Test
  void returnsAJsonDocumentAsOneField() {
    given("FT.CREATE idx ON JSON SCHEMA $[0] AS n NUMERIC", "JSON.SET j $ [1]");
    assertThat(send("FT.GET idx j")).isEqualTo("['$' '[1]']");
  }

  @Test
  void needsThePermissionForTheKeys() {
    given("FT.CREATE idx PREFIX 1 d SCHEMA n NUMERIC", "ACL SETUSER default resetkeys ~d1");
    assertThat(send("FT.GET idx d1")).startsWith("-NOPERM");
    assertThat(send("FT.MGET idx d2")).startsWith("-NOPERM");
  }
}
