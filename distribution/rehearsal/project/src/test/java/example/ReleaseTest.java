package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.miniredis.async.Async;
import io.miniredis.client.Codec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Queue;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import io.netty.util.Version;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Uses the artifacts with nothing but the dependencies that their published POMs name. */
@MiniRedisTest
class ReleaseTest {
  @Test
  void theServerHasTheVersionOfTheRelease(MiniRedis server) {
    String line = "mini_redis_version:" + System.getProperty("release.version") + "\r\n";
    assertTrue(server.execute("INFO", "server").text().contains(line));
  }

  @Test
  void aKeyExpiresWhenTheClockAdvances(MiniRedis server) {
    server.execute("SETEX", "session", "60", "anna");
    assertEquals("anna", server.execute("GET", "session").text());
    server.clock().advance(Duration.ofMinutes(2));
    assertTrue(server.execute("GET", "session").isNil());
  }

  @Test
  void searchFindsAJsonDocument(MiniRedis server) {
    server.execute("FT.CREATE", "books", "ON", "JSON", "SCHEMA", "$.title", "TEXT");
    server.execute("JSON.SET", "book", "$", "{\"title\":\"Running servers\"}");
    assertEquals(1, server.execute("FT.SEARCH", "books", "run").list().get(0).number());
  }

  @Test
  void theClientGetsTheJobThatItPut(MiniRedis server) throws InterruptedException {
    try (MiniRedisQueues queues = MiniRedisQueues.connect(server.uri())) {
      Queue<String> emails = queues.queue("emails", Codec.string());
      emails.put("to: you");
      assertEquals("to: you", emails.get(Duration.ofMinutes(1)).payload());
    }
  }

  /** Lettuce alone would bring an older Netty. Only its DNS resolver stays at its version. */
  @Test
  void nettyHasTheVersionOfTheRelease() {
    assertEquals(
        List.of(System.getProperty("release.netty")),
        Version.identify().values().stream()
            .filter(module -> !module.artifactId().contains("dns"))
            .map(Version::artifactVersion)
            .distinct()
            .toList());
  }

  @Test
  void theAddOnsServeTheConsoleAndMetrics() throws IOException {
    String port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = String.valueOf(free.getLocalPort());
    }
    try (MiniRedis server = MiniRedis.builder().console().config("metrics-port", port).start()) {
      assertTrue(read(server.consoleUri() + "static/lib/preact.js").contains("export"));
      assertTrue(read("http://127.0.0.1:" + port + "/metrics").contains("# TYPE"));
    }
  }

  @Test
  void theAsyncLibraryRunsACoroutine() {
    assertEquals("done", Async.run(() -> "done"));
  }

  private static String read(String address) throws IOException {
    try (InputStream in = URI.create(address).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
