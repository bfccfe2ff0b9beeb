package io.miniredis.stack.timeseries;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.ConcurrentClients;
import io.miniredis.server.testing.TestServer;
import io.miniredis.server.testing.TranscriptTest;
import io.miniredis.testkit.TestClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TsRulesTest extends TranscriptTest {
  @BeforeEach
  void createRule() {
    expect(
        """
        TS.CREATE raw
        TS.CREATE sums
        TS.CREATERULE raw sums AGGREGATION sum 10 -> +OK
        TS.MADD raw 1 1 raw 2 2 raw 11 4
        """);
  }

  @Test
  void closedBucketsAreWrittenAndCorrected() {
    expect(
        """
        TS.RANGE sums - + -> [[:0 +3]]
        TS.RANGE sums - + LATEST -> [[:0 +3] [:10 +4]]
        TS.ADD raw 3 10
        TS.DEL raw 1 1
        TS.GET sums -> [:0 +12]
        TS.DELETERULE raw sums -> +OK
        TS.ADD raw 99 1
        TS.GET sums LATEST -> [:0 +12]
        """);
  }

  @Test
  void rulesFormNoChains() {
    expect(
        """
        COPY raw x
        TS.CREATERULE sums x AGGREGATION sum 1
          -> -ERR TSDB: the source key already has a source rule
        TS.CREATERULE x raw AGGREGATION sum 1
          -> -ERR TSDB: the destination key already has a dst rule
        TS.CREATERULE x sums AGGREGATION sum 1
          -> -ERR TSDB: the destination key already has a src rule
        """);
  }

  @Test
  void aRuleFollowsRenamedKeysInTransactionsAndScripts() {
    expect(
        """
        MULTI
        RENAME raw source
        RENAME sums target
        TS.ADD source 21 5
        EXEC -> [+OK +OK :21]
        EVAL return(redis.call('TS.ADD',KEYS[1],31,1)) 1 source -> :31
        TS.RANGE target 10 + -> [[:10 +4] [:20 +5]]
        """);
  }

  @Test
  void aRuleEndsWithItsDestination() {
    expect(
        """
        DEL sums
        TS.CREATE sums
        TS.DELETERULE raw sums -> -ERR TSDB: compaction rule does not exist
        TS.ADD raw 21 1
        TS.GET sums -> []
        """);
  }

  @Test
  void aDumpHasNoRules() {
    String dump = send("DUMP raw").replaceAll("(?s)^'(.*)'$", "$1");
    assertThat(client.send("RESTORE", "raw", "0", dump, "REPLACE")).isEqualTo("+OK");
    assertThat(send("TS.INFO raw")).contains("+rules []");
  }

  @Test
  void aCompactionIsAChangeOfItsDestination() {
    send("CONFIG SET notify-keyspace-events Kd");
    TestClient subscriber = server.client();
    subscriber.send("SUBSCRIBE", "__keyspace@0__:sums");
    TestClient reader = waiter("TS.READ sums $ BLOCK 0 1");
    expect(
        """
        WATCH sums
        TS.ADD raw 21 1
        MULTI
        EXEC -> nil
        """);
    assertThat(reader.read()).isEqualTo("[[:10 +4]]");
    assertThat(subscriber.read()).endsWith(" ts.add:dest]");
  }

  @Test
  @Tag("slow")
  void concurrentWritersAndReadersSeeSourceAndDestinationsAgree() {
    try (TestServer parallel = new TestServer("io-threads 4").start()) {
      TestClient admin = parallel.client();
      admin.send("CONFIG", "SET", "ts-compaction-policy", "sum:5m:0m;sum:7m:0m");
      admin.send("TS.ADD", "k", "0", "1", "DUPLICATE_POLICY", "SUM");
      admin.send("CONFIG", "SET", "ts-compaction-policy", "");
      String[] totals = "TS.NRANGE 2 k_SUM_5 k_SUM_7 - + LATEST AGGREGATION sum sum 999".split(" ");
      new ConcurrentClients(parallel)
          .work(
              3, 200, (writer, random) -> writer.send("TS.ADD", "k", "" + random.nextInt(999), "1"))
          .work(
              1,
              200,
              (reader, random) -> assertThat(reader.send(totals)).matches(".*(\\+\\d+) \\1]]]"))
          .run();
      assertThat(admin.send(totals)).isEqualTo("[[:0 [+601 +601]]]");
    }
  }
}
