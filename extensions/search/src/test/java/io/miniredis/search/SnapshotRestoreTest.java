package io.miniredis.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerSnapshot;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A snapshot of an embedded server has the values and indexes of all extensions. */
class SnapshotRestoreTest {
  private static final String INDEX =
      "HSET p:1 name apple; FT.CREATE i PREFIX 1 p: SCHEMA name TEXT; ";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        INDEX + "FT.ALIASADD a i | HSET p:2 name apple; FT.ALIASDEL a | FT.SEARCH a apple",
        INDEX + "FT.SYNUPDATE i g apple fruit | FT.DROPINDEX i DD | FT.SEARCH i fruit",
        INDEX + "PING | FT.ALTER i SCHEMA ADD n TAG; FT.CREATE j SCHEMA n TAG | FT._LIST",
        "FT.DICTADD d apple | FT.DICTADD d pear | FT.DICTDUMP d",
        "FT.SUGADD s apple 1 | FT.SUGADD s apricot 2 | FT.SUGGET s ap",
        "JSON.SET k $ [1] | JSON.ARRAPPEND k $ 2 | JSON.GET k",
        "TS.ADD k 1 1 LABELS a b | TS.ADD k 2 2 | TS.MRANGE - + FILTER a=b",
        "BF.ADD k a | BF.ADD k b | BF.MEXISTS k a b",
        "VADD k VALUES 2 1 0 a | VADD k VALUES 2 0 1 b | VSIM k ELE a",
      })
  void aReplyIsAsItWas(String setUp, String change, String query) {
    try (MiniRedis server = MiniRedis.start()) {
      run(server, setUp);
      ServerSnapshot snapshot = server.snapshot();
      String before = run(server, query);
      for (int i = 0; i < 2; i++) {
        run(server, change);
        server.restore(snapshot);
        assertThat(run(server, query)).isEqualTo(before);
      }
    }
  }

  @Test
  @Tag("slow")
  void theAppendOnlyFileHasARestoredIndexThatWasStillBeingBuilt(@TempDir Path directory) {
    MiniRedis.Builder builder =
        MiniRedis.builder().config("dir", directory.toString()).config("appendonly", "yes");
    try (MiniRedis server = builder.start()) {
      server.execute("EVAL", "for i=1,1500 do redis.call('HSET',i,'v','1234') end", "0");
      run(server, "FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM 4 DISTANCE_METRIC L2");
      ServerSnapshot snapshot = server.snapshot();
      run(server, "FLUSHALL");
      server.restore(snapshot);
      run(server, "HSET later v 5678");
    }
    try (MiniRedis server = builder.start()) {
      server.restore(server.snapshot()); // returns when the index is complete
      assertThat(run(server, "FT.SEARCH i * LIMIT 0 0")).isEqualTo("[1501]");
    }
  }

  @Test
  void theReplicaOfAClusterHasTheRestoredIndex() {
    try (EmbeddedCluster cluster = MiniRedis.cluster(1).replicas(1).start()) {
      run(cluster.node(0), INDEX);
      ServerSnapshot snapshot = cluster.snapshot();
      run(cluster.node(0), "FT.DROPINDEX i DD");
      cluster.restore(snapshot);
      assertThat(run(cluster.failover(cluster.node(1)), "HSET p:2 name apple; FT.SEARCH i apple"))
          .contains("p:1", "p:2");
    }
  }

  /** Returns the reply of the last command. */
  private static String run(MiniRedis server, String commands) {
    String reply = "";
    for (String command : commands.split("; ", -1)) {
      reply = command.isEmpty() ? reply : server.execute(command.split(" ")).toString();
    }
    return reply;
  }
}
