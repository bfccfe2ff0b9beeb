package io.miniredis.search.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import io.miniredis.search.index.SearchThreads;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class QueryRunnerTest extends SearchTestBase {
  private static final int DOCUMENTS = 3000;
  private static final int WORKERS =
      HeapLimits.ofHalfTheHeap().workers(Runtime.getRuntime().availableProcessors());

  /** Reads 1,000 keys in the order of their numbers, so a worker looks at the clock on its way. */
  private static final String LONG =
      "FT.SEARCH idx @g:{g0} SORTBY n RETURN 1 t LIMIT 0 1000 TIMEOUT 0";

  private static final String WORD_COUNT =
      "FT.AGGREGATE idx * LOAD 1 t APPLY split(@t,'x') AS w GROUPBY 1 @w REDUCE COUNT 0 AS c";

  private static final String RETURN_PARTS = "CONFIG SET search-on-timeout return";

  @BeforeEach
  void indexDocuments() {
    givenDocuments(DOCUMENTS);
    given("FT.CREATE idx SCHEMA t TEXT g TAG n NUMERIC SORTABLE");
  }

  private TestClient stoppedIn(String... commands) {
    time.stopQueries();
    TestClient other = connect();
    for (String command : commands) {
      other.write(command.split(" "));
    }
    time.awaitStopped(1);
    return other;
  }

  @Test
  void aLongQueryHoldsBackOnlyItsOwnPipeline() {
    try (TestClient other = stoppedIn("PING", LONG, "SET after x")) {
      assertThat(other.read()).isEqualTo("+PONG");
      assertThat(send("GET after")).isEqualTo("nil");
      assertThat(send("FT.SEARCH idx @n:[7,7] NOCONTENT DIALECT 2")).isEqualTo("[:1 p7]");

      time.open();
      assertThat(other.read()).startsWith("[:1000 p3 [t 'all w0 more more more'] p6 ");
      assertThat(other.read()).isEqualTo("+OK");
    }
  }

  @Test
  void aKeyThatChangesDuringAQueryIsCheckedAgainOrLeftOut() {
    try (TestClient other = stoppedIn(LONG)) {
      given("HSET p2988 t changed", "HSET p2991 g g1", "DEL p2994", "HSET p2997 n 0");
      given("HSET late g g0 n 1");

      time.open();
      assertThat(other.read())
          .startsWith("[:997 p3 ")
          .endsWith("p2988 [t changed] p3000 [t 'all w0 more more more more']]");
    }
  }

  @Test
  void aKeyIsLeftOutIfItsValueForSortByChangesInAFieldThatIsNotSortable() {
    given("FT.DROPINDEX idx", "HSET p3 t zzz", "HSET p6 t zz"); // read first, and returned last
    given("FT.CREATE idx SCHEMA t TEXT g TAG");
    try (TestClient other =
        stoppedIn("FT.SEARCH idx @g:{g0} SORTBY t RETURN 1 t LIMIT 0 1000 TIMEOUT 0")) {
      given("HSET p3 t a", "HSET p6 other x");

      time.open();
      assertThat(other.read()).startsWith("[:999 ").endsWith(" p6 [t zz]]");
    }
  }

  @Test
  void anAggregationCountsAChangedKeyIfItStillMatches() {
    try (TestClient other =
        stoppedIn("FT.AGGREGATE idx all LOAD 1 g GROUPBY 0 REDUCE COUNT 0 AS c TIMEOUT 0")) {
      given("HSET p2998 g other", "HSET p2999 t gone", "DEL p3000");

      time.open();
      assertThat(other.read()).isEqualTo("[:1 [c 2998]]");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "FLUSHALL, -SEARCH_INDEX_NOT_FOUND",
    "FT.DROPINDEX idx, -SEARCH_INDEX_NOT_FOUND",
    "ACL SETUSER default -ft.search, -NOPERM",
    "ACL SETUSER default resetkeys ~x*, -NOPERM"
  })
  void aQueryPassesItsChecksAgainBeforeItReplies(String change, String error) {
    try (TestClient other = stoppedIn(LONG)) {
      given(change);

      time.open();
      assertThat(other.read()).startsWith(error);
    }
  }

  @Test
  void aQueryBeginsTheBuildThatItNeedsAfterSwapDb() {
    given("SELECT 1", "HSET other t all g g0 late x", "SELECT 0");
    String slowFirst = "(" + "%%alll%%|".repeat(60) + "all)";
    time.stopBuilds();
    given("MULTI", "FT.ALTER idx SCHEMA ADD late TAG g AS h TAG", "EXEC");
    time.awaitStopped(1);
    time.alsoStopQueries();
    try (TestClient other = connect()) {
      other.write(
          "FT.SEARCH",
          "idx",
          slowFirst + " @late:{x}",
          "NOCONTENT",
          "TIMEOUT",
          "0",
          "DIALECT",
          "2");
      time.awaitStopped(2);
      given("SWAPDB 0 1");

      time.open();
      assertThat(other.read()).isEqualTo("[:1 other]");
    }
  }

  @Test
  void aClientThatDisconnectsEndsItsQuery() {
    String longer = WORD_COUNT + " TIMEOUT 0";
    send(longer.split(" "));
    int readsOfWhole = time.workerReads();
    stoppedIn(longer).close();
    awaitHeld(0);

    time.open();
    send(longer.split(" "));
    assertThat(readsOfWhole).isGreaterThan(3);
    assertThat(time.workerReads()).isEqualTo(2 * readsOfWhole + 3); // its start, a check, its end
  }

  @ParameterizedTest
  @CsvSource({"FT.CREATE other SCHEMA t TEXT, +OK", "FT.DROPINDEX idx DD, +OK", "SAVE, +OK"})
  void aHalfClosedClientGetsTheReplyOfAHeldCommandAndOfThoseAfterIt(String command, String reply) {
    try (TestClient other = connect()) {
      other.writeRaw(command + "\r\nPING\r\n");
      other.endOutput();

      assertThat(other.readToEnd()).isEqualTo(reply + "\r\n+PONG\r\n");
    }
  }

  /** A busy machine may need several tries to end the query within its second. */
  @Test
  void aHalfClosedClientGetsTheReplyOfAShortQueryOnAWorker() {
    Await.patiently(
        "a half-closed client gets its reply",
        () -> {
          time.awaitStopped(0);
          try (TestClient other = stoppedIn(LONG)) {
            other.endOutput();
            given("PING");
            time.open();
            return other.readToEnd().startsWith("*2001\r\n:1000\r\n");
          }
        });
  }

  @Test
  void theTimeOnAWorkerCountsForSlowlogButNotForLatency() {
    given("CONFIG SET latency-monitor-threshold 1000", "SLOWLOG RESET");
    try (TestClient other = stoppedIn(LONG)) {
      time.advance(Duration.ofSeconds(7));
      time.open();
      other.read();
    }

    assertThat(send("SLOWLOG GET")).contains(" :7000000 [FT.SEARCH idx ");
    assertThat(send("LATENCY LATEST")).isEqualTo("[]");
  }

  @Test
  void transactionsAndScriptsRunTheirQueriesInPlace() {
    given("MULTI", "HSET p0 g g0 n 0", LONG);
    assertThat(send("EXEC")).startsWith("[:2 [:1001 p0 ");
    String script = "return #redis.call('" + LONG.replace(" ", "','") + "')";
    assertThat(send("EVAL", script, "0")).isEqualTo(":2001");

    assertThat(time.workerReads()).isZero();
  }

  @Test
  void theEmbeddingProgramWaitsForAWorker() {
    assertThat(server.execute(LONG.split(" ")).list()).hasSize(2001);
    assertThat(time.workerReads()).isPositive();
  }

  @Test
  void queriesWaitInABoundedQueueAndWithinTheirTimeouts() {
    List<TestClient> others = new ArrayList<>();
    time.stopQueries();
    try (TestClient impatient = connect()) {
      while (others.size() < WORKERS) {
        others.add(sending(LONG));
      }
      time.awaitStopped(WORKERS);
      given("CONFIG SET search-on-timeout fail");
      impatient.write((LONG + " TIMEOUT 100").split(" "));
      awaitHeld(WORKERS + 1);
      advance(Duration.ofMillis(101));
      assertThat(impatient.read()).startsWith("-SEARCH_TIMEOUT");

      while (others.size() < WORKERS + SearchThreads.MAX_QUEUED_QUERIES) {
        others.add(sending(LONG));
      }
      awaitHeld(others.size());
      assertThat(send(LONG)).startsWith("-SEARCH_LIMIT_OVER Too many concurrent queries");
    } finally {
      others.forEach(TestClient::close);
    }
    awaitHeld(0);
    time.open();
    assertThat(send(LONG)).startsWith("[:1000 ");
  }

  private TestClient sending(String command) {
    TestClient other = connect();
    other.write(command.split(" "));
    return other;
  }

  private void awaitHeld(int clients) {
    Await.patiently(
        clients + " clients are held",
        () -> send("CLIENT LIST").split(" flags=b", -1).length - 1 == clients);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FT.SEARCH idx * LIMIT 0 3000",
        "FT.SEARCH idx * SORTBY t NOCONTENT",
        "FT.SEARCH idx all HIGHLIGHT LIMIT 0 3000",
        "FT.PROFILE idx SEARCH QUERY * LIMIT 0 3000",
        "FT.AGGREGATE idx * LOAD * SORTBY 1 @t",
        "FT.AGGREGATE idx * LOAD * FILTER 0 WITHCURSOR",
        WORD_COUNT
      })
  void aTimeoutBoundsEveryQuery(String query) {
    String limited = query + " TIMEOUT 100";
    given(RETURN_PARTS);
    time.slowQueriesDown();
    resp3();

    assertThat(send(limited.split(" "))).contains("+Timeout limit was reached");
    assertThat(time.slowMillis()).isLessThanOrEqualTo(4 * 60);

    given("CONFIG SET search-on-timeout fail");
    assertThat(send(limited.split(" "))).startsWith("-SEARCH_TIMEOUT");
    given("MULTI");
    send(limited.split(" "));
    assertThat(send("EXEC")).startsWith("[-SEARCH_TIMEOUT");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FT.SEARCH vectors *=>[KNN~1~@v~$q] DIALECT 2",
        "FT.SEARCH vectors @v:[VECTOR_RANGE~1~$q] DIALECT 2",
        "FT.HYBRID vectors SEARCH * VSIM @v $q"
      })
  void aTimeoutEndsTheSearchOfVectors(String query) {
    given(
        "FT.CREATE vectors PREFIX 1 v SCHEMA v VECTOR FLAT 6 TYPE INT8 DIM 8192 DISTANCE_METRIC L2");
    given("EVAL \"for i=1000,1600 do redis.call('HSET','v'..i,'v',string.rep(i,2048)) end\" 0");
    String[] words = (query + " TIMEOUT 100 PARAMS 2 q " + "x".repeat(8192)).split(" ");
    Arrays.setAll(words, i -> words[i].replace('~', ' '));
    given(RETURN_PARTS);
    time.slowQueriesDown();
    resp3();

    assertThat(send(words)).contains("+Timeout limit was reached");
    given("CONFIG SET search-on-timeout fail");
    assertThat(send(words)).startsWith("-SEARCH_TIMEOUT");
  }

  @Test
  void aTimeoutWhileSegmentsAreSortedStillReturnsRows() {
    given(RETURN_PARTS);
    time.slowQueriesDown();

    assertThat(send("FT.SEARCH idx * SORTBY n NOCONTENT LIMIT 0 2 TIMEOUT 1"))
        .isEqualTo("[:3000 p1 p2]");
  }

  @Test
  void groupsThatLackRowsAreNeverReturned() {
    given(RETURN_PARTS);
    String[] query = (WORD_COUNT + " TIMEOUT 100").split(" ");
    time.slowQueriesDown();

    assertThat(send(query)).startsWith("-SEARCH_TIMEOUT");
    resp3();
    assertThat(send(query)).contains("+results [] ", "+warning [+Timeout limit was reached]");
  }

  @ParameterizedTest
  @CsvSource({
    "LOAD * GROUPBY 1 @g REDUCE COUNT 0 AS c, \\[g g. c 1000], 3",
    "LOAD * SORTBY 1 @t LIMIT 5 2500, \\[t , 2500",
    "LOAD * LIMIT 5 2500, \\[t , 2500"
  })
  void aCursorGoesOnAfterATimeout(String steps, String row, int rows) {
    given(RETURN_PARTS);
    time.slowQueriesDown();

    String page = send("FT.AGGREGATE idx * " + steps + " WITHCURSOR COUNT 3000 TIMEOUT 100");
    List<String> pages = new ArrayList<>(List.of(page));
    while (!page.endsWith(" :0]")) {
      page = send("FT.CURSOR READ idx " + page.replaceAll(".* :(\\d+)]$", "$1"));
      pages.add(page);
    }

    assertThat(pages).hasSizeGreaterThan(1);
    assertThat(String.join("", pages).split(row, -1)).hasSize(rows + 1);
  }

  @ParameterizedTest
  @CsvSource({"9900, [:1000 p3", "10100, -SEARCH_TIMEOUT"})
  void byDefaultAQueryFailsAfterTenSeconds(long millis, String reply) {
    try (TestClient other = stoppedIn(LONG.replace(" TIMEOUT 0", ""))) {
      time.advance(Duration.ofMillis(millis));
      time.open();
      assertThat(other.read()).startsWith(reply);
    }
  }

  @Test
  void inATransactionOrScriptTheDefaultTimeoutIsHalfASecond() {
    String query = "FT.AGGREGATE idx * LOAD * GROUPBY 1 @g REDUCE TOLIST 1 @t SORTBY 1 @g";
    String script = "return redis.call('" + query.replace(" ", "','") + "')";
    time.slowQueriesDown();

    assertThat(send(query)).startsWith("[:3 ");
    assertThat(inTransaction(query)).startsWith("[-SEARCH_TIMEOUT");
    assertThat(send("EVAL", script, "0")).startsWith("-SEARCH_TIMEOUT");

    assertThat(inTransaction(query + " TIMEOUT 9000")).startsWith("[[:3 ");
    given("CONFIG SET search-timeout 9000");
    assertThat(inTransaction(query)).startsWith("[[:3 ");
  }

  private String inTransaction(String command) {
    given("MULTI", command);
    return send("EXEC");
  }
}
