package io.miniredis.standalone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console of a member with Raft, which only this module has together. */
@Tag("slow")
class ConsoleOnRaftTest {
  @TempDir Path directory;
  private final NodeAddress node = new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());
  private final int consolePort = FreePorts.next();
  private String token = "";

  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  void theConsoleIsUpWhileAMemberLoadsItsSnapshot(String clusterEnabled) {
    MiniRedis.Builder builder =
        MiniRedis.builder()
            .port(node.port())
            .config("dir", directory.toString())
            .config("console-port", "" + consolePort)
            .config("cluster-enabled", clusterEnabled)
            .config("cluster-nodes", node.toString())
            .config("cluster-election-timeout", "400")
            .config("cluster-snapshot-log-size", "1");
    try (MiniRedis first = builder.start();
        TestClient client = new TestClient(first.port())) {
      Await.patiently(
          "a snapshot has the key",
          () -> client.send("SET", "saved-key", "1").equals("+OK") && isInSnapshot("saved-key"));
    }

    // Nothing can end the delay of a member, so a busy machine gets a longer one.
    List<String> replies = List.of();
    for (int seconds = 1; seconds <= 16 && replies.isEmpty(); seconds *= 4) {
      replies = askWhileLoading(builder.config("key-load-delay", seconds + "000000"));
    }

    assertThat(replies).hasSize(2);
    assertThat(replies.get(0)).as("it does not wait for the locks").contains("LOADING The node");
  }

  /** Returns the overview and the health; nothing if the load has ended before both have come. */
  private List<String> askWhileLoading(MiniRedis.Builder builder) {
    CompletableFuture<MiniRedis> starting = CompletableFuture.supplyAsync(builder::start);
    try {
      Await.patiently("the console listens", () -> !signIn().isEmpty());
      assertThat(token).as("a request during the start waits").matches("[\\w-]+");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300)); // for ticks of the real cron
      signIn(); // needs the event loop
      List<String> replies = List.of(post("overview", "{}"), post("health", "{}"));
      return replies.get(1).contains("Loading the data") ? replies : List.of();
    } finally {
      starting.join().close();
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
