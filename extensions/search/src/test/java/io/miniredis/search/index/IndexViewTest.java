package io.miniredis.search.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.miniredis.search.SearchTestBase;
import io.miniredis.testkit.Await;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class IndexViewTest extends SearchTestBase {
  private static final List<String> WITH_KNOWN_COUNT =
      List.of(
          "*",
          "* LIMIT 0 0",
          "* WITHSCORES LIMIT 20 5",
          "* WITHSCORES SCORER BM25STD.NORM",
          "* SCORER DOCSCORE",
          "* SORTBY n",
          "* SORTBY n DESC WITHSCORES",
          "* SORTBY g DESC LIMIT 3 4");

  @Test
  void aQueryVisitsOnlyItsPageOfResultsIfTheCountIsKnownOrNotWanted() {
    given("FT.CREATE idx SCHEMA t TEXT g TAG SORTABLE n NUMERIC SORTABLE");
    givenDocuments(20_000);
    awaitNoWork("FT.SEARCH idx all LIMIT 0 0");
    given("DEL p7 p14 p20000", "HSET p21 t 'now a longer text'", "HSET unsorted t all");

    for (String query : WITH_KNOWN_COUNT) {
      String reply = send("FT.SEARCH idx " + query);
      assertThat(send("FT.PROFILE idx SEARCH QUERY " + query)).startsWith("[" + reply);
      awaitNoWork("FT.SEARCH idx " + query);
    }
    assertThat(
            List.of(
                "FT.SEARCH idx '@n:[0 15000]'",
                "FT.SEARCH idx -@g:{g1} WITHOUTCOUNT",
                "FT.SEARCH idx -@g:{g1} DIALECT 4",
                "FT.SEARCH idx all SORTBY n DESC WITHOUTCOUNT",
                "FT.AGGREGATE idx all LOAD * LIMIT 0 10",
                "FT.AGGREGATE idx * SORTBY 2 @n DESC MAX 10"))
        .allSatisfy(this::awaitNoWork);
    assertThat(workerMillis("FT.SEARCH idx all")).isPositive();
  }

  /**
   * Waits until a query needs no worker time. On a busy machine, documents may still be in the
   * write buffer, which every query scans.
   */
  private void awaitNoWork(String query) {
    Await.patiently(query + " costs only its page", () -> workerMillis(query) == 0);
  }

  /**
   * Returns the lowest worker time of several runs, because the first query on a new segment also
   * sorts it.
   */
  private int workerMillis(String query) {
    int least = Integer.MAX_VALUE;
    for (int tries = 0; tries < 20 && least > 0; tries++) {
      int before = time.workerReads();
      given(query);
      least = Math.min(least, time.workerReads() - before);
    }
    return least;
  }

  @Test
  void withoutcountReturnsTheSameRowsAndTheirNumberAsTheTotal() {
    given("FT.CREATE idx SCHEMA t TEXT g TAG n NUMERIC SORTABLE");
    givenDocuments(3000);
    given("DEL p3000 p1", "HSET unsorted t 'w1 w2' g g1");

    assertThat(send("FT.SEARCH idx @g:{g1} NOCONTENT LIMIT 1 2 WITHOUTCOUNT"))
        .isEqualTo("[:2 p7 p10]");
    assertThat(send("FT.SEARCH idx @g:{g1} LIMIT 0 0 WITHOUTCOUNT")).isEqualTo("[:1000]");
    assertThat(send("FT.SEARCH idx @g:{g1} NOCONTENT DIALECT 4 WITHCOUNT")).startsWith("[:1000 ");
    for (String query : List.of("w1", "w1 w2", "@n:[1000 1004]", "-more", "none")) {
      for (String options : List.of("", "SORTBY n", "SORTBY n DESC LIMIT 990 20")) {
        assertThat(found(query, options + " WITHOUTCOUNT SCORER BM25STD"))
            .as(query + " " + options)
            .isEqualTo(found(query, options));
      }
    }
    assertThat(send("FT.AGGREGATE idx * SORTBY 2 @n DESC MAX 2"))
        .isEqualTo("[:2999 [n 2999] [n 2998]]");
  }

  @Test
  void filtersWithoutScoresReturnTheirOldestHitsAndCountAll() {
    given("FT.CREATE idx SCHEMA n NUMERIC p GEO");
    // Neighbors are 11.1226 metres apart.
    given("EVAL \"for i=1,3000 do redis.call('HSET','p'..i,'n',i,'p','10,'..i/10000) end\" 0");
    given("DEL p2 p1000", "HSET p1 n 1");

    Map.of(
            "@n:[1 2000]", 1998,
            "@p:[10 0 22250 m]", 1998,
            "@p:[10 0 22240 m]", 1997,
            "@p:[-170 0 30000 km]", 2998,
            "@n:[1 2000] -@n:[10 19]", 1988)
        .forEach((query, total) ->
            assertThat(send("FT.SEARCH idx '" + query + "' NOCONTENT WITHSCORES LIMIT 1 2"))
                .as(query)
                .isEqualTo("[:" + total + " p4 0 p5 0]"));
  }

  @Test
  void bufferedDocumentsMatchTheSameQueriesAsThoseInSegments() {
    given(
        "FT.CREATE idx SCHEMA t TEXT u TEXT WEIGHT 3 g TAG INDEXMISSING n NUMERIC p GEO s GEOSHAPE FLAT");
    for (int i = 0; i < 600; i++) {
      int n = i % 6;
      given(
          String.format(
              Locale.ROOT,
              "HSET k%d t 'running w%d shoes' u 'red%d' n %d p 10,5%d s 'POINT(%d 1)' %s",
              i,
              n,
              n,
              n - 2,
              n,
              n,
              n < 2 ? "" : "g tag" + n));
    }
    String shape = " DIALECT 2 PARAMS 2 shape 'POLYGON((0.5 0, 2.5 0, 2.5 2, 0.5 2, 0.5 0))'";
    Map<String, Integer> sixths =
        Map.of(
            "'\"w1 shoes\"'", 1,
            "'run @u:red2'", 1,
            "'@t:red2|w3'", 1,
            "'@g:{tag*} -*ed5'", 3,
            "%red%", 6,
            "'ismissing(@g)'", 2,
            "'@n:[(-2 0]'", 2,
            "'@p:[10 51 120 km]'", 3,
            "'@s:[WITHIN $shape]'", 2);

    sixths.forEach((query, share) ->
        assertThat(send("FT.SEARCH idx " + query + " LIMIT 0 0" + shape))
            .as(query)
            .isEqualTo("[:" + 100 * share + "]"));
    assertThat(send("FT.SEARCH idx red5 INKEYS 2 k5 k599 NOCONTENT WITHSCORES"))
        .matches("\\[:2 k5 (\\S+) k599 \\1]");
    assertThat(send("FT.TAGVALS idx g")).isEqualTo("[tag2 tag3 tag4 tag5]");
  }

  @Test
  void termsAndRangesFindTheirDocumentsInWhicheverSegmentsTheyAre() {
    Random random = new Random(Long.getLong("seed", 1));
    given("FT.CREATE idx SCHEMA t TEXT g TAG n NUMERIC");
    Map<String, int[]> model = new HashMap<>();
    for (int i = 0; i < 3000; i++) {
      String key = "k" + random.nextInt(5000);
      // A word that is everywhere, one of neighboring documents, a rare one, and a number.
      int[] values = {random.nextInt(3), i / 200, random.nextInt(1500), random.nextInt(2000)};
      model.put(key, values);
      given(
          String.format(
              Locale.ROOT,
              "HSET %s t 'a%d b%d c%d' g %d n %d",
              key,
              values[0],
              values[1],
              values[2],
              values[1],
              values[3]));
    }

    for (int i = 0; i < 60; i++) {
      int a = random.nextInt(3);
      int b = random.nextInt(16);
      int c = random.nextInt(1500);
      int width = 1 << random.nextInt(10);
      Map<String, Predicate<int[]>> queries =
          Map.of(
              "c" + c, v -> v[2] == c,
              "a" + a + " c" + c, v -> v[0] == a && v[2] == c,
              "\"a" + a + " b" + b + "\"", v -> v[0] == a && v[1] == b,
              "@g:{" + b + "} -a" + a, v -> v[1] == b && v[0] != a,
              "a" + a + " @n:[" + c + " " + (c + width) + "]",
                  v -> v[0] == a && v[3] >= c && v[3] <= c + width);
      queries.forEach((query, matches) -> {
        List<String> expected =
            new ArrayList<>(
                model.keySet().stream().filter(key -> matches.test(model.get(key))).toList());
        expected.add(":" + expected.size());
        String reply = send("FT.SEARCH idx '" + query + "' NOCONTENT LIMIT 0 5000");
        assertThat(reply.substring(1, reply.length() - 1).split(" "))
            .as(query)
            .containsExactlyInAnyOrderElementsOf(expected);
      });
    }
  }

  @Test
  void theStatisticsCountBufferedTermsAndRecordsOnlyOnce() {
    given(
        "FT.CREATE idx SCHEMA t TEXT g TAG n NUMERIC", "HSET a t old", "HSET a t 'x x' g y,Y n 1");

    assertThat(info("num_terms")).isOne();
    assertThat(info("num_records")).isEqualTo(3);
  }

  @ParameterizedTest
  @CsvSource({"100, 0", "900, 0", "6000, 15"})
  void termsAreCountedExactlyWhileTheyAreFew(int terms, int percentOfError) {
    given("FT.CREATE idx SCHEMA t TEXT NOSTEM");
    given(
        "EVAL \"for i=1,2*" + terms + " do redis.call('HSET',i,'t','w'..i%" + terms + ") end\" 0");

    assertThat(info("num_terms")).isCloseTo(terms, withinPercentage(percentOfError));
    assertThat(info("num_records")).isEqualTo(2 * terms);
  }
}
