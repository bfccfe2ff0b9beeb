package io.miniredis.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** The data of Redis Stack and the indexes reach a replica, by its snapshot and by its stream. */
class ReplicatedStackTest extends SearchTestBase {
  private static final List<String> READS =
      List.of(
          "FT._LIST",
          "FT.SEARCH alias auto SORTBY n",
          "FT.DICTDUMP words",
          "FT.SUGGET suggestions ap",
          "TS.RANGE series - +",
          "TS.RANGE sums - +",
          "TS.QUERYINDEX room=1",
          "BF.MEXISTS filter 1 2 3",
          "VCARD vectors");

  private void write(int number) {
    given(
        String.format(Locale.ROOT, "JSON.SET p%d $ '{\"t\":\"car\",\"n\":%<d}'", number),
        "FT.DICTADD words word" + number,
        String.format(Locale.ROOT, "FT.SUGADD suggestions apple%d %<d", number),
        String.format(Locale.ROOT, "TS.MADD series %d1 1 series %<d2 2", number),
        "BF.ADD filter " + number,
        String.format(Locale.ROOT, "VADD vectors VALUES 2 1 %d element%<d", number));
  }

  @Test
  void aReplicaAnswersAsItsMasterAndLosesItsOwnIndexes() throws IOException {
    given(
        "FT.CREATE idx ON JSON PREFIX 1 p SCHEMA $.t AS t TEXT $.n AS n NUMERIC",
        "FT.ALIASADD alias idx",
        "FT.SYNUPDATE idx group car auto",
        "TS.CREATE series LABELS room 1",
        "TS.CREATE sums",
        "TS.CREATERULE series sums AGGREGATION sum 10");
    write(1);

    try (MiniRedis replica = MiniRedis.start();
        SearchClient reader = new SearchClient(replica.port())) {
      reader.send("FT.CREATE own SCHEMA t TEXT");
      reader.send("REPLICAOF 127.0.0.1 " + server.port());
      for (int number = 2; number <= 3; number++) {
        Await.patiently("the replica", () -> send("WAIT 1 100").equals(":1"));
        write(number);
      }
      assertThat(send("WAIT 1 0")).isEqualTo(":1");

      for (String read : READS) {
        assertThat(reader.send(read)).as(read).isEqualTo(send(read)).doesNotStartWith("-");
      }
      assertThat(reader.send("FT.SEARCH alias auto SORTBY n NOCONTENT")).isEqualTo("[:3 p1 p2 p3]");
      assertThat(send("INFO stats")).contains("sync_full:1");
    }
  }
}
