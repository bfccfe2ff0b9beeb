package io.miniredis.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** Tests the HTTP endpoint of the standalone server, as Prometheus and an orchestrator use it. */
@Tag("slow")
class MetricsTest {
  private final HttpClient http = HttpClient.newHttpClient();

  private HttpResponse<String> get(int port, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
  }

  @Test
  void showsHealthAndMetrics() throws Exception {
    int port = FreePorts.next();
    try (MiniRedisProcess server =
            MiniRedisProcess.start("--metrics-port", Integer.toString(port));
        Jedis jedis = new Jedis("127.0.0.1", server.port(), 30_000)) {
      jedis.set("greeting", "hello");
      jedis.get("greeting");

      assertThat(get(port, "/health").statusCode()).isEqualTo(200);
      assertThat(get(port, "/ready").statusCode()).isEqualTo(200);
      assertThat(get(port, "/metrics").body().lines())
          .contains(
              "miniredis_command_duration_seconds_count{command=\"get\"} 1",
              "miniredis_keys{db=\"0\"} 1.0")
          .anyMatch(line -> line.startsWith("jvm_memory_used_bytes{area=\"heap\""))
          .anyMatch(line -> line.startsWith("jvm_buffer_memory_used_bytes{id=\"direct\"}"));
      assertThat(server.log()).doesNotContainIgnoringCase("warn").doesNotContain("Exception");
      assertThat(server.terminate()).isZero();
    }
  }

  @Test
  void theShippedAlertsSeeAQueueInTrouble() throws Exception {
    String rules = Files.readString(Path.of("../../distribution/standalone/monitoring/alerts.yml"));
    List<MatchResult> series =
        // A stall needs a full server: see FlowAdmissionTest. The disk's figures are of no queue.
        Pattern.compile("(miniredis_queue_(?!stalled|disk_)\\w+)(?:\\{([^,}]+))?")
            .matcher(rules)
            .results()
            .toList();
    assertThat(series).hasSizeGreaterThanOrEqualTo(6);
    int port = FreePorts.next();
    try (MiniRedisProcess server =
            MiniRedisProcess.start("--metrics-port", Integer.toString(port));
        Jedis jedis = new Jedis("127.0.0.1", server.port(), 30_000)) {
      send(jedis, "Q.MPUT q VALUES 3 done dead abandoned");
      send(jedis, "Q.GET q COUNT 2");
      send(jedis, "Q.DONE q 1");
      send(jedis, "Q.FAIL q 2 DEAD");
      send(jedis, "Q.GET q LEASE 1");
      send(jedis, "Q.GET q"); // blocks until the lease has ended
      send(jedis, "Q.PUT q waiting");
      send(jedis, "Q.PUT unattended job GROUP tenant");
      send(jedis, "Q.PUT q stale TTL 1");
      Pattern zero = Pattern.compile(" 0(\\.0)?$");
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      for (MatchResult each : series) {
        String label = each.group(2) == null ? "" : each.group(2);
        while (get(port, "/metrics")
            .body()
            .lines()
            .filter(line -> line.startsWith(each.group(1) + "{") && line.contains(label))
            .allMatch(zero.asPredicate())) {
          assertThat(System.nanoTime() - end).as("%s is above 0", each.group()).isNegative();
        }
      }
    }
  }

  private static void send(Jedis jedis, String line) {
    String[] words = line.split(" ");
    jedis.sendCommand(
        () -> words[0].getBytes(StandardCharsets.US_ASCII),
        Arrays.copyOfRange(words, 1, words.length));
  }

  @Test
  void silentConnectionsKeepOutNoProbe() throws Exception {
    int port = FreePorts.next();
    List<Socket> silent = new ArrayList<>();
    try (MiniRedisProcess server =
        MiniRedisProcess.start("--metrics-port", Integer.toString(port))) {
      for (int i = 0; i < 1000; i++) {
        if (i % 40 == 0) { // it also waits until the backlog is empty
          URI.create("http://127.0.0.1:" + port + "/live").toURL().openStream().close();
        }
        silent.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
      URI.create("http://127.0.0.1:" + port + "/live").toURL().openStream().close();
      assertThat(server.terminate()).isZero();
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  @Test
  void aTakenPortIsOneClearLine() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        MiniRedisProcess server =
            MiniRedisProcess.launch("--metrics-port", Integer.toString(taken.getLocalPort()))) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.log().lines())
          .filteredOn(line -> line.startsWith("mini-redis: "))
          .singleElement()
          .asString()
          .contains(Integer.toString(taken.getLocalPort()));
      assertThat(server.log()).doesNotContain("Exception").doesNotContain("\tat ");
    }
  }
}
