package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FtCursorTest extends SearchTestBase {
  @BeforeEach
  void indexNumbers() {
    given("FT.CREATE idx SCHEMA n NUMERIC", "HSET a n 1", "HSET b n 2", "HSET c n 3", "HSET d n 4");
  }

  @Test
  void readsPagesUntilTheIdIsZero() {
    String id = open("");

    assertThat(send("FT.CURSOR READ idx " + id)).isEqualTo("[[:1 [n 2]] :" + id + "]");
    assertThat(send("FT.CURSOR READ idx " + id + " COUNT 5")).isEqualTo("[[:2 [n 3] [n 4]] :0]");
    assertThat(send("FT.CURSOR READ idx " + id)).isEqualTo("-Cursor not found, id: " + id);
  }

  @Test
  void skipsKeysThatWereDeletedMeanwhile() {
    String id = open("");
    given("DEL b", "SET c text");

    assertThat(send("FT.CURSOR READ idx " + id + " COUNT 5")).isEqualTo("[[:1 [n 4]] :0]");
  }

  @Test
  void skipsKeysWhoseMatchingFieldHasExpiredMeanwhile() {
    restart("enable-debug-command yes");
    given("FLUSHALL");
    indexNumbers();
    given("DEBUG SET-ACTIVE-EXPIRE 0", "HSET c other x", "HSET d other x");
    given("HEXPIRE c 1 FIELDS 1 n", "HEXPIRE d 1 FIELDS 1 other");
    String page = send("FT.AGGREGATE idx '@n:[1 4]' LOAD 1 n WITHCURSOR COUNT 1");
    advance(Duration.ofSeconds(2));

    assertThat(send("FT.CURSOR READ idx " + page.replaceAll(".* :(\\d+)]$", "$1") + " COUNT 5"))
        .isEqualTo("[[:2 [n 2] [n 4]] :0]");
  }

  @Test
  void eachReadRestartsTheIdleTime() {
    String read = "FT.CURSOR READ idx " + open("MAXIDLE 3000");
    for (int i = 0; i < 2; i++) {
      advance(Duration.ofSeconds(2));
      assertThat(send("FT.CURSOR GC idx 0")).isEqualTo(":0");
      given(read);
    }
    advance(Duration.ofSeconds(4));

    assertThat(send(read)).startsWith("-Cursor not found");
  }

  @Test
  void anIndexHasALimitOfCursors() {
    given("CONFIG SET search-index-cursor-limit 1");
    String id = open("");

    assertThat(send("FT.INFO idx")).contains("+index_total :1");
    assertThat(send("FT.AGGREGATE idx * WITHCURSOR")).contains("INDEX_CURSOR_LIMIT of 1");
    assertThat(send("FT.CURSOR DEL idx " + id)).isEqualTo("+OK");
    assertThat(send("FT.CURSOR DEL idx " + id)).isEqualTo("-Cursor does not exist");
    open("");
  }

  @Test
  void aCursorBelongsToItsIndex() {
    given("FT.CREATE other SCHEMA n NUMERIC");

    assertThat(send("FT.CURSOR READ other " + open(""))).startsWith("-Cursor not found");
  }

  @Test
  void anErrorIsTheWholeReplyAndClosesTheCursor() {
    String read = "FT.CURSOR READ idx " + open("LOAD 1 x FILTER '!exists(@x) || @x>0'");
    given("HSET b x text");

    assertThat(send(read)).startsWith("-SEARCH_NUMERIC_VALUE_INVALID");
    assertThat(send(read)).startsWith("-Cursor not found");
  }

  private String open(String options) {
    String reply = send("FT.AGGREGATE idx * LOAD 1 n WITHCURSOR COUNT 1 " + options);
    assertThat(reply).startsWith("[[:1 [n 1]] :");
    return reply.substring(reply.lastIndexOf(':') + 1, reply.length() - 1);
  }
}
