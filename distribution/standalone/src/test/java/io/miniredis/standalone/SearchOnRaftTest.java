package io.miniredis.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Search and time series on groups with Raft and the TCP bus, which only this module has together.
 */
@Tag("slow")
class SearchOnRaftTest {
  private static final String COUNT = "FT.SEARCH books emma LIMIT 0 0 TIMEOUT 0";

  @TempDir Path directory;
  private final NodeAddress first =
      new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());
  private final NodeAddress later =
      new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());

  @Test
  void aLaterGroupGetsTheIndexAndCatchesUpAfterItWasDown() throws IOException {
    try (MiniRedis home = start(first, "")) {
      expect(home, "FT.CREATE books SCHEMA title TEXT year NUMERIC", "+OK");
      home.execute("HSET", "a", "title", "Emma", "year", "1815");
      home.execute("HSET", "b", "title", "Emma", "year", "1996");
      home.execute("TS.ADD", "{a}ts", "1", "2", "LABELS", "kind", "cpu");
      home.execute("TS.ADD", "{b}ts", "1", "3", "LABELS", "kind", "cpu");

      try (MiniRedis added = start(later, first.toString())) {
        Await.patiently(
            "the slot of b has moved",
            () -> {
              send(added, "CLUSTER MIGRATION IMPORT 3300 3300");
              return send(added, "EXISTS b").equals(":1");
            });
        expect(added, COUNT, "[:2]");
        expect(
            home,
            "FT.AGGREGATE books * TIMEOUT 0 GROUPBY 0 REDUCE SUM 1 @year AS s",
            "[:1 [s 3811]]");
        assertThat(send(added, "TS.MRANGE - + FILTER kind=cpu GROUPBY kind REDUCE sum"))
            .endsWith("[[:1 +5]]]]");
      }
      assertThat(send(home, COUNT)).startsWith("-CLUSTERDOWN");
      assertThat(send(home, "FT.SYNUPDATE books g emma novel")).isEqualTo("+OK");

      try (MiniRedis returned = start(later, first.toString())) {
        expect(returned, COUNT.replace("emma", "novel"), "[:2]");
      }
    }
  }

  private MiniRedis start(NodeAddress node, String join) throws IOException {
    return MiniRedis.builder()
        .port(node.port())
        .config("dir", Files.createDirectories(directory.resolve(node.id())).toString())
        .config("cluster-enabled", "yes")
        .config("cluster-nodes", node.toString())
        .config("cluster-join", join)
        .config("cluster-election-timeout", "400")
        .start();
  }

  /**
   * Repeats a command while the cluster is not ready. The first other reply must be the right one.
   */
  private static void expect(MiniRedis node, String command, String expected) {
    Await.patiently(
        command,
        () -> {
          String reply = send(node, command);
          boolean ready = !reply.matches("-(CLUSTERDOWN|TRYAGAIN|LOADING|READONLY).*");
          assertThat(ready ? reply : expected).as(command).isEqualTo(expected);
          return ready;
        });
  }

  private static String send(MiniRedis node, String command) {
    try (TestClient client = new TestClient(node.port())) {
      return client.send(command.split(" "));
    }
  }
}
