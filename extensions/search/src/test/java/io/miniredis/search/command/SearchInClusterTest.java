package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchClient;
import io.miniredis.search.SearchTestBase;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.slots.SlotImporter;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster of three shards replies as the single server of the base class does. */
@SuppressWarnings("NullAway.Init") // set before the tests
@Tag("slow")
class SearchInClusterTest extends SearchTestBase {
  private static final int KEYS = 40;
  private static final String CREATE =
      "FT.CREATE idx PREFIX 1 h: SCHEMA t TEXT g TAG n NUMERIC SORTABLE m NUMERIC v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
  private static final String COUNT = "FT.SEARCH idx * LIMIT 0 0";

  private static EmbeddedCluster cluster;

  @BeforeAll
  static void startCluster() {
    cluster =
        MiniRedis.cluster(3)
            .replicas(1)
            .config("io-threads", "1")
            .config("search-timeout", "0")
            .start();
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @BeforeEach
  void fillBoth() {
    cluster.reset();
    both("{any}", CREATE);
    both("{any}", "FT.CREATE json ON JSON SCHEMA $.a[*] AS a NUMERIC SORTABLE");
    for (int i = 0; i < KEYS; i++) {
      String text = i % 2 == 0 ? "red shoes" : "blue socks" + (i == 7 ? " rare" : "");
      both(
          "h:" + i,
          String.format(
              Locale.ROOT,
              "HSET h:%d t '%s' g g%d n %d m %d v %s",
              i,
              text,
              i % 3,
              i,
              7 * i % KEYS,
              blob(i)));
    }
    for (int i = 0; i < 9; i++) {
      both(
          "j:" + i,
          String.format(Locale.ROOT, "JSON.SET j:%d $ {\"a\":[%d,1]}", i, i)
              .replace("{", "'{")
              .replace("}", "}'"));
      both(
          "ts:" + i,
          String.format(
              Locale.ROOT, "TS.ADD ts:%d %d %d LABELS kind cpu rack r%d", i, i % 2, i, i % 4));
      both("ts:" + i, String.format(Locale.ROOT, "TS.ADD ts:%d %d 1", i, 10 + i));
    }
  }

  private void both(String key, String command) {
    given(command);
    assertThat(on(cluster.masterOf(key), command)).as(command).doesNotStartWith("-");
  }

  /** Returns the last reply. */
  private static String on(MiniRedis node, String... commands) {
    try (SearchClient other = new SearchClient(node.port())) {
      return Stream.of(commands).map(other::send).reduce("", (earlier, last) -> last);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String onFirst(String... commands) {
    return on(cluster.masters().get(0), commands);
  }

  private static MiniRedis lastMaster() {
    return cluster.masterOf("a"); // slot 15495
  }

  private static String withoutTimes(String reply) {
    return reply.replaceAll("\\+execution_time .*", "");
  }

  @Test
  void everyNodeRepliesAsASingleServer() {
    String queries =
        """
        FT.SEARCH idx * SORTBY n DESC LIMIT 3 5
        FT.SEARCH idx red SORTBY m LIMIT 2 4 WITHSORTKEYS RETURN 2 m t HIGHLIGHT
        FT.SEARCH idx @g:{g1} LIMIT 0 0
        FT.SEARCH idx rare WITHSCORES EXPLAINSCORE SCORER DISMAX NOCONTENT
        FT.SEARCH idx '*=>[KNN 5 @v $q]' SORTBY n DESC LIMIT 1 3 RETURN 1 n DIALECT 2 PARAMS 2 q VECTOR
        FT.SEARCH idx 'red=>[KNN 3 @v $q AS d]' SORTBY d RETURN 1 d DIALECT 2 PARAMS 2 q VECTOR
        FT.SEARCH json * SORTBY a LIMIT 1 2 DIALECT 3
        FT.SEARCH idx @unknown:x DIALECT 2
        FT.SEARCH missing *
        FT.AGGREGATE idx * GROUPBY 1 @g REDUCE AVG 1 @m AS a REDUCE COUNT_DISTINCT 1 @t AS c REDUCE QUANTILE 2 @n 0.5 AS q SORTBY 2 @g ASC
        FT.AGGREGATE idx * SORTBY 2 @n DESC LIMIT 2 3 LOAD 2 @t @__key
        FT.AGGREGATE idx * LOAD 1 @m APPLY @m*2 AS d FILTER @d>30 SORTBY 1 @d MAX 4 FILTER @n>10 WITHCOUNT
        FT.AGGREGATE idx red LIMIT 0 0
        FT.AGGREGATE idx * LIMIT 5 20 GROUPBY 0 REDUCE COUNT 0 AS c
        FT.AGGREGATE idx '*=>[KNN 4 @v $q AS d]' FILTER @n>17 SORTBY 1 @d DIALECT 2 PARAMS 2 q VECTOR
        FT.AGGREGATE json * LOAD * SORTBY 1 @a MAX 2 DIALECT 3
        FT.HYBRID idx SEARCH rare VSIM @v $q KNN 2 K 3 COMBINE RRF 2 CONSTANT 1 LOAD 2 @n @__score SORTBY 1 @n PARAMS 2 q VECTOR
        FT.TAGVALS idx g
        FT.SPELLCHECK idx 'rare rar shoe'
        FT._LIST
        TS.MGET WITHLABELS FILTER kind=cpu
        TS.MRANGE - + FILTER rack=(r1,r2)
        TS.MREVRANGE - + COUNT 2 WITHLABELS FILTER kind=cpu GROUPBY rack REDUCE avg
        TS.MRANGE - + AGGREGATION sum 10 FILTER kind=cpu GROUPBY kind REDUCE max
        TS.QUERYINDEX kind=cpu rack!=r0
        TS.QUERYLABELS VALUES rack
        TS.MGET FILTER kind
        """;
    int turn = 0;
    for (String hello : List.of("HELLO 2", "HELLO 3")) {
      given(hello);
      for (String query : queries.replace("VECTOR", blob(17.25f)).lines().toList()) {
        MiniRedis node = cluster.node(turn++ % cluster.nodes().size());
        assertThat(withoutTimes(on(node, hello, query)))
            .as(query)
            .isEqualTo(withoutTimes(send(query)));
      }
    }
  }

  @Test
  void infoAddsUpTheShards() {
    both("h:bad", "HSET h:bad n text");
    assertThat(onFirst("FT.INFO idx"))
        .contains("+num_docs :40", "+hash_indexing_failures :1", "+last indexing error key h:bad");
  }

  @Test
  void aCursorReachesEveryRowAlsoThroughAReplica() {
    MiniRedis replica = cluster.replicasOf(lastMaster()).get(0);
    String page = on(replica, "FT.AGGREGATE idx * LOAD 1 @m WITHCURSOR COUNT 15");
    StringBuilder all = new StringBuilder(page);
    while (!page.endsWith(" :0]")) {
      page = on(replica, "FT.CURSOR READ idx " + page.replaceAll(".* :(\\d+)]", "$1"));
      assertThat(page).startsWith("[");
      all.append(page);
    }
    IntStream.range(0, KEYS).forEach(m -> assertThat(all).containsOnlyOnce("[m " + m + "]"));
  }

  @Test
  void aReplyMayBeLargerThanAMessageOfTheBus() {
    for (String key : List.of("h:{a}", "h:{b}", "h:{c}")) {
      cluster.execute("HSET", key, "g", "large", "other", key.repeat(300_000));
    }
    assertThat(cluster.execute("FT.SEARCH", "idx", "@g:{large}").toString())
        .hasSizeGreaterThan(3 * 1_500_000);
  }

  @Test
  void theCallersKeyPatternsHoldOnEveryShard() {
    String user = "ACL SETUSER app reset on >p +@all ~ts:1 ~ts:2 ~ts:3";
    given(user, "AUTH app p");
    for (String query :
        List.of(
            COUNT,
            "FT.DROPINDEX idx DD",
            "TS.QUERYINDEX kind=cpu",
            "TS.MGET FILTER rack=r3",
            "TS.MGET FILTER rack=r2")) {
      assertThat(onFirst(user, "AUTH app p", query)).as(query).isEqualTo(send(query));
    }
    assertThat(onFirst(COUNT)).isEqualTo("[:40]");
  }

  @Test
  void aTransactionAScriptAndATemporaryIndexAreRefused() {
    assertThat(onFirst("MULTI", COUNT, "EXEC")).contains("-ERR This command runs on all shards");
    assertThat(onFirst("EVAL \"return redis.call('TS.QUERYINDEX', 'kind=cpu')\" 0"))
        .contains("runs on all shards");
    assertThat(onFirst("FT.CREATE temp TEMPORARY 10 SCHEMA t TEXT")).contains("several shards");
  }

  @Test
  void dropIndexDeletesTheKeysOfEveryShard() {
    assertThat(on(lastMaster(), "FT.DROPINDEX idx DD")).isEqualTo("+OK");
    assertThat(cluster.masters())
        .allSatisfy(master -> assertThat(on(master, "KEYS h:*")).isEqualTo("[]"));
    assertThat(onFirst(COUNT)).contains("Index not found");
  }

  @Test
  void aSilentShardFailsQueriesAndCatchesUpWithTheDefinitionsLater() {
    MiniRedis master = lastMaster();
    cluster.partition(master, cluster.replicasOf(master).get(0));
    try {
      for (String query :
          List.of(COUNT, "FT.AGGREGATE idx *", "TS.MGET FILTER kind=cpu", "FT.DROP idx")) {
        assertThat(on(cluster.masterOf("b"), query)).as(query).startsWith("-CLUSTERDOWN");
      }
      for (String change :
          List.of(
              "FT.DROPINDEX json",
              "FT.DROPINDEX idx",
              "FT.CREATE idx PREFIX 1 h: SCHEMA t TEXT",
              "FT.ALTER idx SCHEMA ADD m NUMERIC",
              "FT.SYNUPDATE idx s shoes boots",
              "FT.ALIASADD shop idx",
              "FT.DICTADD d boot")) {
        both("b", change);
      }
    } finally {
      cluster.heal();
    }

    String query = "FT.SEARCH shop boots SORTBY m LIMIT 0 40 NOCONTENT";
    assertThat(on(lastMaster(), query)).startsWith("[:20 ").isEqualTo(send(query));
    assertThat(on(lastMaster(), "FT.SPELLCHECK idx boat TERMS INCLUDE d")).contains("boot");
  }

  @Test
  void definitionsOutliveAFailoverAndTheFlushOfAnotherShard() {
    cluster.failover(cluster.masterOf("b"));
    long flushed =
        IntStream.range(0, KEYS).filter(i -> cluster.masterOf("h:" + i) == lastMaster()).count();
    on(lastMaster(), "FLUSHALL");
    assertThat(on(lastMaster(), COUNT)).isEqualTo("[:" + (KEYS - flushed) + "]");
  }

  @Test
  void aSourceLeavesOutTheKeysThatItsTargetHasTakenBeforeItLearnsOfThat() throws Exception {
    try (EmbeddedCluster two = MiniRedis.cluster(2).config("search-timeout", "0").start()) {
      MiniRedis target = two.node(0);
      rpcOf(target)
          .handle(
              ClusterRpc.Request.IMPORT_OUTCOME,
              (in, out) -> ClusterMetadata.EMPTY.write(out.text(SlotImporter.Outcome.OPEN)));
      given("FLUSHALL", CREATE);
      on(target, CREATE);
      for (String key : List.of("b", "d", "a")) { // the slots 3300, 11298 and 15495
        for (String write :
            List.of(
                String.format(
                    Locale.ROOT,
                    "HSET h:{%s} t shoes g old%s n %d v %s",
                    key,
                    key,
                    (int) key.charAt(0),
                    blob(key.charAt(0))),
                "TS.ADD ts:{%s} 1 1 LABELS kind cpu".formatted(key))) {
          given(write);
          on(two.masterOf(key), write);
        }
      }

      on(target, "CLUSTER MIGRATION IMPORT 15495 15495");
      Await.patiently(
          "the target has taken the slot",
          () -> on(target, "CLUSTER MIGRATION STATUS ALL").contains("state completed"));
      given("HSET h:{a} g new");
      assertThat(on(target, "HSET h:{a} g new")).isEqualTo(":0");

      assertThat(on(two.node(1), "DBSIZE")).as("the source has its copies").isEqualTo(":4");
      for (String query :
          List.of(
              COUNT,
              "FT.SEARCH idx shoes LIMIT 0 0",
              "FT.SEARCH idx * SORTBY n RETURN 1 g",
              "FT.SEARCH idx '*=>[KNN 2 @v $q AS d]' SORTBY d NOCONTENT DIALECT 2 PARAMS 2 q "
                  + blob(0),
              "FT.AGGREGATE idx * SORTBY 1 @n MAX 2",
              "FT.TAGVALS idx g",
              "FT.SPELLCHECK idx shoe FULLSCOREINFO",
              "TS.QUERYINDEX kind=cpu")) {
        for (MiniRedis node : two.nodes()) {
          assertThat(on(node, query)).as(query).isEqualTo(send(query));
        }
      }
    }
  }

  @Test
  void theKeysOfASlotThatAnotherShardHasTakenOverAreLeftOut() {
    try (EmbeddedCluster two = MiniRedis.cluster(2).config("search-timeout", "0").start()) {
      MiniRedis first = two.masterOf("b");
      MiniRedis last = two.masterOf("a"); // slot 15495
      on(first, CREATE, "HSET h:{b} g kept");
      on(last, "HSET h:{a} g old", "TS.ADD ts:{a} 1 1 LABELS kind cpu", COUNT);

      assertThat(on(last, "CLUSTER DELSLOTS 15495")).isEqualTo("+OK");
      Await.patiently("the slot is taken", () -> on(first, "CLUSTER ADDSLOTS 15495").equals("+OK"));
      Await.patiently("the slot is served", () -> on(first, "HSET h:{a} g new").equals(":1"));

      for (int run = 0; run < 5; run++) { // during the scan for such keys, and after it
        assertThat(on(first, "FT.TAGVALS idx g")).isEqualTo("[kept new]");
        assertThat(on(first, "TS.QUERYINDEX kind=cpu")).isEqualTo("[]");
      }
    }
  }

  /** No public method delays a single message between nodes. */
  private static ClusterRpc rpcOf(MiniRedis node) throws ReflectiveOperationException {
    Method of =
        Class.forName("io.miniredis.server.EmbeddedServer")
            .getDeclaredMethod("of", MiniRedis.class);
    Method parts = of.getReturnType().getDeclaredMethod("parts");
    of.setAccessible(true);
    parts.setAccessible(true);
    ServerParts server = (ServerParts) parts.invoke(of.invoke(null, node));
    return Objects.requireNonNull(MemberMode.node(server)).rpc();
  }

  @Test
  void everyKeyIsFoundOnceWhileSlotsMoveAlsoToAShardThatHadNone() throws Exception {
    MiniRedis first = cluster.masterOf("b");
    MiniRedis last = lastMaster();
    MiniRedis middle = cluster.masterOf("c");
    CompletableFuture<Void> moves =
        CompletableFuture.runAsync(() -> {
          cluster.moveSlots(0, 16_383, first);
          on(first, "FT.CREATE later PREFIX 1 h: SCHEMA g TAG");
          cluster.moveSlots(0, 8000, last);
        });
    Map<String, String> expected = new HashMap<>();
    Stream.of(COUNT, "TS.QUERYINDEX kind=cpu", "FT.AGGREGATE idx * GROUPBY 0 REDUCE SUM 1 @n")
        .forEach(query -> expected.put(query, send(query)));
    do {
      expected.forEach((query, reply) -> assertThat(on(middle, query)).as(query).isEqualTo(reply));
    } while (!moves.isDone());
    moves.get();

    assertThat(on(middle, "FT.SEARCH later * LIMIT 0 0")).isEqualTo("[:40]");
  }
}
