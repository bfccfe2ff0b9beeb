package io.miniredis.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** Tests the HTTP endpoint of the standalone server, as Prometheus and an orchestrator use it. */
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
  void silentConnectionsAreFew() throws Exception {
    int port = FreePorts.next();
    List<Socket> silent = new ArrayList<>();
    try (MiniRedisProcess server =
        MiniRedisProcess.start("--metrics-port", Integer.toString(port))) {
      for (int i = 0; i < 16; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), port));
      }
      try (Socket rejected = new Socket(InetAddress.getLoopbackAddress(), port)) {
        assertThat(rejected.getInputStream().read()).isEqualTo(-1);
      }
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
