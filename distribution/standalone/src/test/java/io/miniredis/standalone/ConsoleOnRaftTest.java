package io.miniredis.standalone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console and the probes of a member with Raft, which only this module has together. */
@Tag("slow")
class ConsoleOnRaftTest {
  @TempDir Path directory;
  private final NodeAddress node = new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());
  private final int consolePort = FreePorts.next();
  private final int metricsPort = FreePorts.next();
  private String token = "";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberAnswersWhileItLoadsItsSnapshot(boolean clusterEnabled) {
    Config config = new Config();
    config.put(Settings.PORT, node.port());
    config.put(Settings.DIR, directory);
    config.put(Settings.CONSOLE_PORT, consolePort);
    config.put(Settings.METRICS_PORT, metricsPort);
    config.put(Settings.CLUSTER_ENABLED, clusterEnabled);
    config.put(Settings.CLUSTER_NODES, List.of(node.toString()));
    config.put(Settings.CLUSTER_ELECTION_TIMEOUT, 400);
    config.put(Settings.CLUSTER_SNAPSHOT_LOG_SIZE, 1L);
    try (Server first = start(config.copy())) {
      Await.patiently("a snapshot has the key", () -> write(first) && isInSnapshot("saved-key"));
    }

    config.put(Settings.KEY_LOAD_DELAY, Integer.MAX_VALUE);
    CompletableFuture<Server> starting = CompletableFuture.supplyAsync(() -> start(config));
    try {
      Await.patiently("the console listens", () -> !signIn().isEmpty());
      assertThat(token).as("a request during the start waits").matches("[\\w-]+");
      Await.patiently("it loads", () -> post("health", "{}").contains("Loading the data"));
      try (TestClient client = new TestClient(node.port())) {
        assertThat(client.send("INFO")).contains("loading:1");
        assertThat(client.send("PING")).startsWith("-LOADING");
        assertThat(client.send("CLIENT", "LIST")).startsWith("-LOADING");
      }
      assertThat(post("overview", "{}")).contains(" 200 OK");
      assertThat(get("/metrics")).contains(" 200 OK");
      assertThat(get("/ready")).contains(" 503 ");
      Await.patiently("it is alive", () -> get("/live").contains(" 200 OK"));
    } finally {
      config.put(Settings.KEY_LOAD_DELAY, 0);
      starting.join().close();
    }
  }

  /** A member without a leader closes the connection. */
  private static boolean write(Server server) {
    try (TestClient client = new TestClient(server.port())) {
      return client.send("SET", "saved-key", "1").equals("+OK");
    }
  }

  /** The server reads its settings from this very object. */
  private static Server start(Config config) {
    return Server.start(StartOptions.of(config).heapLimits(HeapLimits.ofWholeHeap()));
  }

  private String get(String path) {
    try (TestClient http = new TestClient(metricsPort)) {
      http.writeRaw("GET " + path + " HTTP/1.0\r\n\r\n");
      return http.readToEnd();
    }
  }

  private String signIn() {
    token = post("sign-in", "{}").replaceAll("(?s).*\"token\":\"([^\"]+)\".*", "$1");
    return token;
  }

  private boolean isInSnapshot(String key) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file :
          files.filter(each -> each.toString().matches(".*snapshot_\\d+.state")).toList()) {
        if (Files.readString(file, ISO_8859_1).contains(key)) {
          return true;
        }
      }
      return false;
    } catch (IOException | UncheckedIOException e) {
      return false; // the next snapshot has replaced it
    }
  }

  /** Returns the whole response; an empty one while the console does not listen. */
  private String post(String name, String json) {
    try (TestClient http = new TestClient(consolePort)) {
      http.writeRaw(
          ("POST /api/" + name + " HTTP/1.0\r\nHost: localhost\r\n")
              + ("Content-Type: application/json\r\nContent-Length: " + json.length() + "\r\n")
              + (token.matches("[\\w-]+") ? "X-Console-Token: " + token + "\r\n" : "")
              + ("\r\n" + json.replace('\'', '"')));
      return http.readToEnd();
    } catch (UncheckedIOException e) {
      return "";
    }
  }
}
