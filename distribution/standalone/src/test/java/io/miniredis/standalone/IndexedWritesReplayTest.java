package io.miniredis.standalone;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short write to an indexed key indexes the whole document again, and so does its replay. */
@Tag("slow")
class IndexedWritesReplayTest {
  @TempDir Path directory;

  @Test
  void aFewShortWritesToALargeDocumentMakeASnapshotDue() throws IOException {
    NodeAddress address = new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());
    Config config = new Config();
    config.put(Settings.PORT, address.port());
    config.put(Settings.CLUSTER_NODES, List.of("" + address));
    config.put(Settings.DIR, directory);
    try (Server unused = Server.start(StartOptions.of(config));
        TestClient client = new TestClient(address.port()).timeout(Duration.ofMinutes(1))) {
      String text = IntStream.range(0, 20_000).mapToObj(i -> "word" + i).collect(joining(" "));
      Await.patiently("it serves", () -> client.send("HSET", "page", "text", text).equals(":1"));
      assertThat(client.send("FT.CREATE pages SCHEMA text TEXT views NUMERIC".split(" ")))
          .isEqualTo("+OK");
      assertThat(client.send("INFO", "cluster")).contains("snapshots_saved:0");

      // The first is logged as it is, and the second as an HSET. Neither takes long enough alone.
      repeatForTwoSeconds(client, "hincrby");
      repeatForTwoSeconds(client, "hincrbyfloat");

      Await.patiently(
          "it takes a snapshot",
          () -> !client.send("INFO", "cluster").contains("snapshots_saved:0"));
    }
  }

  private static void repeatForTwoSeconds(TestClient client, String command) {
    Pattern micros = Pattern.compile(command + ":calls=\\d+,usec=(\\d+)");
    Matcher used;
    do {
      client.send(command, "page", "views", "1");
      used = micros.matcher(client.send("INFO", "commandstats"));
      assertThat(used.find()).isTrue();
    } while (Long.parseLong(used.group(1)) < 2_000_000);
  }
}
