package io.miniredis.search.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerSnapshot;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IndexerTest extends SearchTestBase {
  private static final String CREATE = "FT.CREATE idx SCHEMA t TEXT n NUMERIC";
  private static final String COUNT = "FT.SEARCH idx all LIMIT 0 0";

  @BeforeEach
  void addKeys() {
    givenDocuments(1500);
  }

  /**
   * Sends a command that starts an index build, pauses that build, and returns the waiting client.
   */
  private TestClient stoppedIn(String change) {
    time.stopBuilds();
    TestClient caller = connect();
    caller.write(change.split(" "));
    time.awaitStopped(1);
    return caller;
  }

  private TestClient waitingFor(String command, int heldClients) {
    TestClient other = connect();
    other.write(command.split(" "));
    Await.patiently(
        "it waits", () -> send("CLIENT LIST").split(" flags=b", -1).length - 1 == heldClients);
    return other;
  }

  @Test
  void onlyTheCallerAndQueriesWaitForABuild() {
    try (TestClient caller = stoppedIn(CREATE);
        TestClient query = waitingFor(COUNT, 2)) {
      given("HSET new t all", "DEL p1 p1500");
      assertThat(info("indexing")).isOne();
      assertThat(info("percent_indexed")).isLessThan(1);
      assertThat(caller.hasInput()).isFalse();

      time.open();
      assertThat(caller.read()).isEqualTo("+OK");
      assertThat(info("indexing")).isZero();
      assertThat(info("percent_indexed")).isOne();
      assertThat(query.read()).isEqualTo("[:1499]");
    }
  }

  @Test
  void aQueryOnAnUnfinishedIndexFailsAtItsTimeout() {
    stoppedIn(CREATE).reset();
    Await.patiently("the caller has left", () -> !send("CLIENT LIST").contains(" flags=b"));
    try (TestClient query = waitingFor(COUNT + " TIMEOUT 100", 1)) {
      advance(Duration.ofMillis(101));

      assertThat(query.read()).matches("-SEARCH_TIMEOUT .*: the index is \\d+ % built");
    }
  }

  @Test
  void aWriteWinsOverTheOlderValuesThatABuildHasRead() {
    try (TestClient caller = stoppedIn(CREATE)) {
      given("EVAL \"for i=1,1500 do redis.call('HSET','p'..i,'t','newer') end\" 0");

      time.open();
      assertThat(caller.read()).isEqualTo("+OK");
    }
    assertThat(send(COUNT)).isEqualTo("[:0]");
    assertThat(info("max_doc_id")).isLessThan(1500 * 1.5);
  }

  @Test
  void aTransactionDoesNotWaitButItsQueryFinishesTheBuild() {
    time.stopBuilds();
    given("MULTI", CREATE);
    assertThat(send("EXEC")).isEqualTo("[+OK]");
    time.awaitStopped(1);

    given("MULTI", COUNT);
    assertThat(send("EXEC")).isEqualTo("[[:1500]]");
    time.open();
    Await.patiently("the build has ended", () -> info("indexing") == 0);
    assertThat(info("max_doc_id")).isEqualTo(1500);
  }

  @ParameterizedTest
  @CsvSource({
    "FT.SYNUPDATE idx cars car auto, 0",
    "FT.SYNUPDATE idx ones W1 one, 500",
    "FT.ALTER idx SCHEMA ADD absent TAG, 0",
    "FT.ALTER idx SCHEMA ADD rare TAG, 1",
    "FT.ALTER idx SCHEMA ADD absent TAG INDEXMISSING, 1500"
  })
  void aChangeIndexesOnlyTheDocumentsThatItTouches(String change, int touched) {
    given("HSET p7 rare x", CREATE, change);

    assertThat(info("max_doc_id")).isEqualTo(1500 + touched);
    assertThat(send(COUNT)).isEqualTo("[:1500]");
  }

  @ParameterizedTest
  @CsvSource({
    "FT.ALTER idx SCHEMA ADD g TAG, FT.SEARCH idx @g:{g1} LIMIT 0 0, [:500]",
    "FT.ALTER idx SCHEMA ADD g TEXT, FT.SEARCH idx g1 LIMIT 0 0, [:500]",
    "FT.ALTER idx SCHEMA ADD g TAG, FT.TAGVALS idx g, [g0 g1 g2]",
    "FT.ALTER idx SCHEMA ADD g TAG SORTABLE, FT.SEARCH idx * SORTBY g DESC NOCONTENT LIMIT 0 1, [:1500 p1499]",
    "FT.ALTER idx SCHEMA ADD g TAG SORTABLE, FT.AGGREGATE idx * GROUPBY 1 @g LIMIT 0 0, [:3]",
    "FT.SYNUPDATE idx group all each, FT.SEARCH idx each LIMIT 0 0, [:1500]"
  })
  @Tag("slow")
  void duringAChangeOfTheIndexOnlyTheQueriesThatDependOnItWait(
      String change, String needs, String reply) {
    given(CREATE);
    try (TestClient caller = stoppedIn(change);
        TestClient query = waitingFor(needs, 2)) {
      assertThat(send("FT.SEARCH idx '@n:[1 100]' LIMIT 0 0")).isEqualTo("[:100]");

      time.open();
      assertThat(caller.read()).isEqualTo("+OK");
      assertThat(query.read()).isEqualTo(reply);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"FLUSHALL", "FT.DROPINDEX idx"})
  void droppingAnIndexReleasesItsWaitingClientsAndItsMemory(String end) {
    try (TestClient caller = stoppedIn(CREATE);
        TestClient query = waitingFor(COUNT, 2)) {
      given(end);

      assertThat(caller.read()).isEqualTo("+OK");
      assertThat(query.read()).startsWith("-SEARCH_INDEX_NOT_FOUND");
    }
    time.open();
    time.awaitStopped(0);
    assertThat(send("INFO search")).contains("search_used_memory_indexes:0\r");
  }

  @Test
  void droppingWithTheDocumentsWaitsForAllOfThem() {
    try (TestClient caller = stoppedIn(CREATE);
        TestClient dropper = waitingFor("FT.DROPINDEX idx DD", 2)) {
      time.open();

      assertThat(dropper.read()).isEqualTo("+OK");
      assertThat(caller.read()).isEqualTo("+OK");
    }
    assertThat(send("DBSIZE")).isEqualTo(":0");
  }

  @Test
  @Tag("slow")
  void otherClientsRunWhileTheDocumentsAreDeleted() {
    restart("appendonly yes", "io-threads 2"); // the gate stops only the loop of the dropper
    givenDocuments(10_000);
    given("FT.CREATE idx PREFIX 1 p SCHEMA n NUMERIC", "HSET other n 1");
    time.stopResumedCommands();
    try (TestClient dropper = connect()) {
      dropper.write("FT.DROPINDEX", "idx", "DD");
      time.awaitStopped(1);
      assertThat(Integer.parseInt(send("DBSIZE").substring(1))).isBetween(2, 10_000);
      given("HSET p-between-batches n 1");

      time.open();
      for (int i = 0; !dropper.hasInput(); i++) {
        String script = "return redis.call('FT._LIST')[1] and redis.call('HSET', KEYS[1], 'n', 1)";
        send("EVAL", script, "1", "p-late" + i);
      }
      assertThat(dropper.read()).isEqualTo("+OK");
    }

    assertThat(send("KEYS *")).isEqualTo("[other]");
    restart("appendonly yes");
    assertThat(send("KEYS *")).isEqualTo("[other]");
    assertThat(send("FT._LIST")).isEqualTo("[]");
  }

  @Test
  void aTransactionDeletesAllDocumentsAtOnce() {
    given(CREATE, "MULTI", "FT.DROPINDEX idx DD", "DBSIZE");

    assertThat(send("EXEC")).isEqualTo("[+OK :0]");
  }

  @Test
  void theDocumentsOfACommonSynonymAreListedInTheBackground() {
    givenDocuments(3000);
    given(CREATE);
    long before = (long) info("max_doc_id");
    try (TestClient caller = stoppedIn("FT.SYNUPDATE idx g all every")) {
      assertThat(info("max_doc_id")).isEqualTo(before);

      time.open();
      assertThat(caller.read()).isEqualTo("+OK");
    }
    assertThat(send("FT.SEARCH idx every LIMIT 0 0")).isEqualTo("[:3000]");
  }

  @Test
  void aBuildThatPassesMaxmemoryStillRepliesThatTheIndexExists() {
    try (TestClient caller = stoppedIn(CREATE)) {
      given("CONFIG SET maxmemory 1");
      time.open();

      assertThat(caller.read()).isEqualTo("+OK");
    }
  }

  @Test
  void theServerRepliesWhileItRebuildsAfterAReplay() {
    restart("appendonly yes");
    given("FLUSHALL");
    givenDocuments(1500);
    given(CREATE, "FT.ALTER idx SCHEMA ADD g TAG");
    server.close();

    time.stopBuilds();
    startAgain("appendonly yes");
    time.awaitStopped(1);
    assertThat(send("HGET p1 n")).isEqualTo("1");
    assertThat(info("indexing")).isOne();

    time.open();
    assertThat(send("FT.SEARCH idx @g:{g1} LIMIT 0 0")).isEqualTo("[:500]");
  }

  @Test
  void aRestoredServerHasCompleteIndexes() {
    given(CREATE);
    ServerSnapshot snapshot = server.snapshot();
    given("FLUSHALL");

    server.restore(snapshot);
    assertThat(info("indexing")).isZero();
    assertThat(info("num_docs")).isEqualTo(1500);
  }

  @ParameterizedTest
  @ValueSource(strings = {"RELOAD", "LOADAOF"})
  void theCallerOfAReloadWaitsForTheIndexes(String subcommand) {
    restart("enable-debug-command yes", "appendonly yes");
    givenDocuments(1500);
    given(CREATE);
    try (TestClient caller = stoppedIn("DEBUG " + subcommand)) {
      Await.patiently("the caller is held", () -> send("CLIENT LIST").contains(" flags=b"));
      assertThat(send("HGET p1 n")).isEqualTo("1");

      time.open();
      assertThat(caller.read()).isEqualTo("+OK");
    }
    assertThat(info("indexing")).isZero();
  }

  @Test
  void swappedDatabasesAreIndexedAgain() {
    given(CREATE, "SWAPDB 0 1");
    assertThat(send(COUNT)).isEqualTo("[:0]");
    given("SWAPDB 0 1");
    assertThat(send(COUNT)).isEqualTo("[:1500]");
  }

  @Test
  void aTemporaryIndexExpiresEvenIfItWasNotRebuiltAfterSwapdb() {
    given("FT.CREATE idx TEMPORARY 10 SKIPINITIALSCAN SCHEMA t TEXT", "SWAPDB 0 1");
    advance(Duration.ofSeconds(11));

    assertThat(send("FT._LIST")).isEqualTo("[]");
  }

  @Test
  void manyExpiredKeysAreRemovedFromTheIndexOnAWorker() {
    restart("enable-debug-command yes");
    givenDocuments(1500);
    given("DEBUG SET-ACTIVE-EXPIRE 0", CREATE);
    given("EVAL \"for i=2,1500 do redis.call('EXPIRE','p'..i,1) end\" 0");
    advance(Duration.ofSeconds(1));

    assertThat(found("all")).isEqualTo("p1");
    assertThat(time.workerReads()).isPositive();
  }

  /** The build stages its documents and caches stems, which differ by language. */
  @Test
  @Tag("slow")
  void aBuiltIndexEqualsOneThatHasFollowedTheWrites() {
    String schema = " PREFIX 1 doc LANGUAGE_FIELD language SCHEMA t TEXT";
    given("FT.CREATE followed" + schema);
    for (int i = 0; i < 600; i++) {
      String text = "running kindern houses w" + i + " ";
      send(
          "HSET",
          "doc" + i,
          "t",
          text.repeat(1 + i % 40),
          "language",
          i % 3 == 0 ? "german" : "english");
    }

    given("FT.CREATE built" + schema);

    for (String query : List.of("run", "kind LANGUAGE german", "house", "w0", "w599", "*")) {
      String search = " " + query + " WITHSCORES NOCONTENT LIMIT 0 600";
      assertThat(send("FT.SEARCH built" + search))
          .startsWith("[:")
          .doesNotStartWith("[:0")
          .isEqualTo(send("FT.SEARCH followed" + search));
    }
  }

  @Test
  void aSmallIndexStartsNoThread() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    given(
        "FT.CREATE idx PREFIX 1 p10 SCHEMA t TEXT v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
    for (int i = 0; i < 50; i++) {
      given("HSET p10" + i + " v " + blob(i));
      assertThat(found("all=>[KNN 1 @v $q]", "DIALECT 2 PARAMS 2 q " + blob(0))).isEqualTo("p100");
    }

    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> !before.contains(thread))
        .noneMatch(thread -> thread.getName().matches("mini-redis-(search|index)-.*"));
  }

  @Test
  void aClusterBuildsOnEachNodeAndRepliesFromWorkers() {
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).replicas(1).start()) {
      MiniRedis master = cluster.masters().get(0);
      for (int i = 0; i < 1000; i++) {
        master.execute("HSET", "p" + i, "t", "all of the words");
      }
      master.execute(CREATE.split(" "));

      String[] query = "FT.SEARCH idx all LIMIT 0 1000 TIMEOUT 0".split(" ");
      assertThat(master.execute(query).list()).hasSize(2001);
      assertThat(cluster.failover(master).execute(query).list()).hasSize(2001);
    }
  }
}
