package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Queries on 8 MB of documents, in a heap with 2.5 MB of room. */
@Tag("slow")
class WorkingMemoryTest extends SearchTestBase {
  private static final String OOM = "-OOM not enough memory left for this command";
  private static final String FIRST = "FT.AGGREGATE idx * LIMIT 0 1";

  @BeforeEach
  void addDocuments() {
    given("FT.CREATE idx SCHEMA t TEXT n NUMERIC g GEOSHAPE");
    given(
        "EVAL \"for i=1,100 do redis.call('HSET',i,'t','aa bb','n',i,'big',string.rep('x',80000)..i) end\" 0");
    given("LEAVEROOM 2500000");
  }

  private static String times(int count, String format) {
    return IntStream.range(0, count)
        .mapToObj(i -> String.format(Locale.ROOT, format, i))
        .collect(Collectors.joining());
  }

  static Stream<String> tooLarge() {
    String loaded = "FT.AGGREGATE idx * LOAD 1 big ";
    String doubling = " APPLY 'format(\"%s%s\",@a,@a)' AS a";
    String list = " APPLY 'split(\"" + times(300, "%d,") + "\")' AS ";
    String collect = " REDUCE COLLECT 2 FIELDS * AS ";
    return Stream.of(
        loaded,
        loaded + "SORTBY 1 @n LIMIT 99 1",
        loaded + "GROUPBY 1 @big GROUPBY 0 REDUCE COUNT 0",
        loaded + "GROUPBY 0 REDUCE COUNT_DISTINCT 1 @big",
        loaded + "GROUPBY 0 REDUCE COLLECT 6 FIELDS 1 @n LIMIT 0 1",
        FIRST + " APPLY '\"x\"' AS a" + doubling.repeat(23) + " FILTER 0",
        FIRST + " APPLY '\"x,\"' AS a" + doubling.repeat(17) + " FILTER '!split(@a)'",
        FIRST + list + "a" + list + "b GROUPBY 2 @a @b LIMIT 0 0",
        FIRST + (" GROUPBY 0" + collect + "a" + collect + "b").repeat(16) + " LIMIT 0 0",
        "FT.AGGREGATE idx * GROUPBY 1 @n" + times(600, " REDUCE COUNT 0 AS r%d") + " LIMIT 0 0",
        "FT.SEARCH idx * LIMIT 0 1 RETURN 300" + times(100, " big AS a%d"),
        "FT.SEARCH idx " + "aa|".repeat(300) + "bb WITHSCORES EXPLAINSCORE NOCONTENT LIMIT 0 1",
        "FT.SEARCH idx " + "zz|".repeat(10_000) + "zz");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource
  void tooLarge(String query) {
    assertThat(send(query)).startsWith(OOM);
    assertThat(send("FT.SEARCH idx aa LIMIT 0 0")).isEqualTo("[:100]");
  }

  @Test
  void aPolygonWithTooManyPointsIsRefused() {
    String polygon = "POLYGON((" + "1 1,".repeat(60_000) + "1 1))";
    assertThat(
            send("FT.SEARCH", "idx", "@g:[WITHIN $p]", "DIALECT", "3", "PARAMS", "2", "p", polygon))
        .startsWith(OOM);
  }

  @Test
  void aFullServerAnswersOrdinaryQueries() {
    given("HSET words t '" + times(200, "word%d ") + "'", "LEAVEROOM 0");
    assertThat(send("FT.SEARCH idx word* NOCONTENT")).isEqualTo("[:1 words]");
  }

  @Test
  void rowsThatAreDroppedDoNotAddUp() {
    String loaded = "FT.AGGREGATE idx * LOAD 1 big ";
    assertThat(send(loaded + "SORTBY 1 @n MAX 2 GROUPBY 0 REDUCE COUNT 0 AS c"))
        .isEqualTo("[:1 [c 2]]");
    assertThat(send(loaded + "APPLY 'format(\"%s\",@big)' AS a FILTER 0")).isEqualTo("[:0]");
  }

  @Test
  void pagesOfACursorDoNotAddUp() {
    String page = send("FT.AGGREGATE idx * LOAD 1 big WITHCURSOR COUNT 10");
    String id = page.substring(page.lastIndexOf(':') + 1, page.length() - 1);
    for (int i = 1; i < 10; i++) {
      assertThat(send("FT.CURSOR READ idx " + id)).endsWith(":" + id + "]");
    }
  }

  @Test
  void aCursorCountsAsWorkingMemoryUntilItIsClosed() {
    long before = room();
    String page = send("FT.AGGREGATE idx * LOAD 1 big SORTBY 1 @n MAX 10 WITHCURSOR COUNT 1");
    assertThat(room()).isLessThan(before - 700_000);

    given("FT.CURSOR DEL idx " + page.substring(page.lastIndexOf(':') + 1, page.length() - 1));
    assertThat(room()).isGreaterThan(before - 100_000);
  }

  @Test
  void cursorsLeaveTheLastWorkingMemoryToCommands() {
    String open = "FT.AGGREGATE idx * LOAD 1 big SORTBY 1 @n MAX 8 WITHCURSOR COUNT 1";
    given(open, open);

    assertThat(send(open)).contains("Open cursors take too much memory");
    assertThat(room()).isPositive();
  }

  private long room() {
    return Long.parseLong(send("INFO memory").replaceAll("(?s).*jvm_heap_room:(-?\\d+).*", "$1"));
  }

  @Test
  void highlightedTextsDoNotAddUp() {
    given("FT.ALTER idx SKIPINITIALSCAN SCHEMA ADD big TEXT");
    assertThat(send("FT.SEARCH idx aa RETURN 1 big HIGHLIGHT LIMIT 0 5")).startsWith("[:100 ");
  }

  @Test
  void forgottenCursorsCannotFillTheHeap() {
    given("LEAVEROOM " + Runtime.getRuntime().maxMemory());
    // The rows share one string, which counts for each of them.
    String[] open =
        ("FT.AGGREGATE idx * APPLY $s AS a SORTBY 1 @n MAX 100 WITHCURSOR COUNT 1 PARAMS 2 s "
                + "x".repeat(200_000))
            .split(" ");
    int opened = 0;
    String reply = send(open);
    for (; !reply.startsWith("-"); reply = send(open)) {
      opened++;
    }
    assertThat(reply).contains("Open cursors take too much memory");
    assertThat(opened * 20_000_000L).isLessThan(Runtime.getRuntime().maxMemory() / 8);
  }

  @Test
  void aDocumentWithTooManyValuesIsNotIndexed() {
    given("FT.CREATE json ON JSON SCHEMA $.a AS a NUMERIC");
    assertThat(send("JSON.SET", "j", "$", "{\"a\":[" + "1,".repeat(200_000) + "1]}"))
        .isEqualTo("+OK");
    assertThat(send("FT.INFO json")).contains("Not enough memory available to index the document");
    assertThat(send("FT.SEARCH json * LIMIT 0 0")).isEqualTo("[:0]");
  }
}
