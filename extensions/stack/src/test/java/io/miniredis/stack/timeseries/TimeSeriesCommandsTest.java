package io.miniredis.stack.timeseries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.persistence.rdb.DumpPayload;
import io.miniredis.server.testing.TranscriptTest;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TimeSeriesCommandsTest extends TranscriptTest {
  /** The JDK's upper case of ß takes quadratic time: minutes for this label. */
  @Test
  void aLongLabelInAFilterIsReadInLinearTime() {
    assertThat(send("TS.MRANGE - + FILTER a=" + "ß".repeat(1_000_000))).isEqualTo("[]");
  }

  @Test
  void samplesAreAddedInAnyOrder() {
    expect(
        """
        TS.CREATE k RETENTION 100 DUPLICATE_POLICY SUM -> +OK
        TS.CREATE k -> -ERR TSDB: key already exists
        TS.GET k -> []
        TS.MADD k 20 1 none 1 1 k 10 0.5 -> [:20 -ERR TSDB: the key is not a TSDB key :10]
        TS.ADD k 20 2 -> :20
        TS.ADD k 20 9 ON_DUPLICATE MIN -> :20
        TS.ADD k 30 inf -> -ERR TSDB: invalid value
        TS.ADD k 30 nan
        TS.RANGE k - + -> [[:10 +5E-1] [:20 +3] [:30 +NaN]]
        TS.ADD k 120 1e16
        TS.ADD k 19 1 -> -ERR TSDB: Timestamp is older than retention
        TS.DEL k 30 30 -> :1
        TS.REVRANGE k - + -> [[:120 +1E16] [:20 +3]]
        TS.ALTER k DUPLICATE_POLICY BLOCK -> +OK
        """);
    assertThat(send("TS.ADD k 20 1")).startsWith("-ERR TSDB: Error at upsert");
    assertThat(send("TS.INFO k")).contains("+totalSamples :2", "+firstTimestamp :20");
  }

  @Test
  void thePolicyLastReplacesAnOldSampleUnlessTheNewOneIsNan() {
    expect(
        """
        TS.CREATE k DUPLICATE_POLICY LAST
        TS.MADD k 10 1 k 20 nan k 30 3 k 40 4
        TS.MADD k 10 5 k 20 6 k 30 nan k 25 nan -> [:10 :20 :30 :25]
        TS.RANGE k - + -> [[:10 +5] [:20 +6] [:25 +NaN] [:30 +3] [:40 +4]]
        """);
  }

  @Test
  void aCounterFollowsTheClockAndIgnoresSmallChanges() {
    expect("TS.INCRBY k 5 IGNORE 1000 1 -> :1700000000000");
    server.advance(Duration.ofMillis(7));
    expect(
        """
        TS.INCRBY k 1 -> :1700000000000
        TS.DECRBY k 2 -> :1700000000007
        TS.GET k -> [:1700000000007 +3]
        """);
    assertThat(send("TS.INCRBY k 1 TIMESTAMP 5")).startsWith("-TSDB: timestamp must be equal");
  }

  @Test
  void aRangeIsFilteredAndThenAggregated() {
    expect(
        """
        TS.ADD k 10 1
        TS.MADD k 15 3 k 35 7
        TS.RANGE k - + FILTER_BY_TS 10 35 FILTER_BY_VALUE 2 9 -> [[:35 +7]]
        TS.RANGE k - + AGGREGATION avg,range,var.s,std.p 10 COUNT 1 -> [[:10 +2 +2 +2 +1]]
        TS.RANGE k - + AGGREGATION twa 10 EMPTY -> [[:10 +2.75] [:20 +5] [:30 +6.5]]
        TS.REVRANGE k 0 29 AGGREGATION sum,last,min 10 EMPTY -> [[:20 +0 +3 +NaN] [:10 +4 +3 +1]]
        TS.RANGE k 12 + ALIGN start AGGREGATION count 30 BUCKETTIMESTAMP mid -> [[:27 +2]]
        TS.RANGE k - + AGGREGATION median 10 -> -ERR TSDB: Unknown aggregation type
        TS.ADD l 15 9
        TS.NRANGE 2 k l 15 + -> [[:15 [+3 +9]] [:35 [+7 +NaN]]]
        TS.NREVRANGE 2 k l - + AGGREGATION min,max count 99 -> [[:0 [+1 +7 +1]]]
        """);
  }

  @Test
  void aGapOfBillionsOfEmptyBucketsIsRefused() {
    expect(
        """
        TS.ADD k 0 1 LABELS a b
        TS.ADD k 9223372036854775807 2
        TS.RANGE k - + AGGREGATION sum 1 EMPTY -> -ERR TSDB: too many empty buckets, use COUNT or a shorter range
        TS.MREVRANGE - + AGGREGATION sum 1 EMPTY FILTER a=b -> -ERR TSDB: too many empty buckets, use COUNT or a shorter range
        TS.RANGE k - + COUNT 2 AGGREGATION sum 1 EMPTY -> [[:0 +1] [:1 +0]]
        TS.RANGE k 5 6 AGGREGATION sum 1 EMPTY -> [[:5 +0] [:6 +0]]
        """);
  }

  @Test
  void theLastTimestampDoesNotOverflow() {
    expect(
        """
        TS.ADD k 9223372036854775807 1
        TS.RANGE k - + AGGREGATION twa 10 BUCKETTIMESTAMP end EMPTY -> [[:9223372036854775807 +1]]
        TS.READ k $ -> []
        """);
  }

  @Test
  void labelsSelectAndGroupSeries() {
    expect(
        """
        TS.ADD a 1 1 LABELS kind t room x
        TS.ADD b 1 2 LABELS kind t room x
        TS.ADD c 2 4 LABELS kind t
        TS.QUERYINDEX kind=(t,u) room!= -> [a b]
        TS.QUERYINDEX kind=t room!=x -> [c]
        TS.QUERYINDEX room= -> -ERR TSDB: please provide at least one matcher
        TS.QUERYLABELS LABELS -> [kind room]
        TS.MGET SELECTED_LABELS room FILTER kind=t room= -> [[c [[room nil]] [:2 +4]]]
        TS.MRANGE 2 + WITHLABELS FILTER kind=t EXCLUDEEMPTY -> [[c [[kind t]] [[:2 +4]]]]
        TS.MREVRANGE - + FILTER kind=t GROUPBY kind REDUCE sum -> [[kind=t [] [[:2 +4] [:1 +3]]]]
        HELLO 3
        TS.MRANGE - + WITHLABELS FILTER kind=t GROUPBY room REDUCE max
          -> {room=x [{room x} {reducers [max]} {sources [a b]} [[:1 ,2]]]}
        ACL SETUSER some on nopass ~c +@timeseries
        AUTH some any
        TS.QUERYLABELS VALUES room -> ~[]
        TS.MGET FILTER kind=t room= -> {c [{} [:2 ,4]]}
        """);
    assertThat(send("TS.MGET FILTER kind=t")).startsWith("-NOPERM TSDB");
  }

  @Test
  void theIndexOfLabelsFollowsTheKeyspace() {
    "abcdef".chars().forEach(key -> send("TS.CREATE " + (char) key + " LABELS l v"));
    expect(
        """
        TS.ALTER a LABELS l other
        RENAME b renamed
        SET c text
        MOVE d 1
        EXPIRE e 1
        COPY f copy
        TS.QUERYINDEX l=v -> [copy e f renamed]
        """);
    server.advance(Duration.ofSeconds(2));
    expect(
        """
        TS.QUERYINDEX l=v -> [copy f renamed]
        SWAPDB 0 1
        TS.QUERYINDEX l=v -> [d]
        FLUSHDB
        TS.QUERYINDEX l=v -> []
        SELECT 1
        CONFIG SET maxmemory-policy allkeys-lru maxmemory 1
        """);
    Await.until("all are evicted", () -> send("TS.QUERYINDEX l=v").equals("[]"));
  }

  @Test
  void aReaderWaitsForEnoughNewSamples() {
    send("TS.ADD k 1 1");
    TestClient reader = waiter("TS.READ k $ BLOCK 0 2 MAX_COUNT 2");
    send("TS.ADD k 2 2");
    send("TS.MADD k 3 3 k 4 4");
    assertThat(reader.read()).isEqualTo("[[:2 +2] [:3 +3]]");
  }

  @Test
  void aReaderGetsFewerAtItsTimeout() {
    TestClient reader = waiter("TS.READ k - BLOCK 1000 5");
    send("TS.ADD k 1 1");
    server.advance(Duration.ofSeconds(2));
    server.tick();
    assertThat(reader.read()).isEqualTo("[[:1 +1]]");
  }

  @Test
  void anUnblockedReaderGetsTheSamplesSoFar() {
    send("TS.ADD k 1 1");
    TestClient reader = waiter("TS.READ k - BLOCK 0 5");
    String id = send("CLIENT LIST").replaceAll("(?s).*\\bid=(\\d+) [^\n]*cmd=ts.read.*", "$1");
    assertThat(send("CLIENT UNBLOCK " + id)).isEqualTo(":1");
    server.tick();
    assertThat(reader.read()).isEqualTo("[[:1 +1]]");
    assertThat(send("INFO commandstats")).containsIgnoringCase("cmdstat_ts.read:calls=1,");
  }

  @Test
  void aReaderGetsNoneIfTheKeyIsDeleted() {
    send("TS.ADD k 1 1");
    TestClient reader = waiter("TS.READ k - BLOCK 0 5");
    send("DEL k");
    assertThat(reader.read()).isEqualTo("[]");
  }

  @Test
  @Tag("slow")
  void aDamagedPayloadIsRefusedOrUsable() {
    send("TS.ADD k 1 1 LABELS a b");
    send("TS.MADD k 50 2.5 k 900 3");
    String dump = send("DUMP k").replaceAll("(?s)^'(.*)'$", "$1");
    assertThat(client.send("RESTORE", "copy", "0", dump)).isEqualTo("+OK");
    expect("TS.RANGE copy - + -> [[:1 +1] [:50 +2.5] [:900 +3]]");
    Slice intact = DumpPayload.withoutChecksum(Slice.of(dump.getBytes(ISO_8859_1)));
    for (int i = 0; i < 2 * intact.length(); i++) {
      byte[] damaged = intact.toBytes();
      damaged[i / 2] = (byte) (i % 2 == 0 ? 0x3f : 0xff);
      client.send("RESTORE", "k", "0", new String(damaged, ISO_8859_1), "REPLACE");
      assertThat(send("TS.REVRANGE k - + AGGREGATION twa 7")).startsWith("[[:");
    }
  }
}
