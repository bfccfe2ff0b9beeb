package io.miniredis.server.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An embedded server applies a setting, reports that it ignores it, or refuses it. */
class SettingEffectsTest {
  @TempDir Path directory;

  @AfterEach
  void keepOnlyWarnings() {
    TestLogs.keepAll(false);
  }

  @Test
  void theBuilderRefusesAnUnsupportedValue() {
    assertThatThrownBy(() -> MiniRedis.builder().config("socket-mark-id", "7"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("not supported: the JVM cannot mark sockets");
  }

  @Test
  void everyIgnoredSettingIsReported(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("redis.conf"), "pidfile x.pid\n");
    MiniRedis.builder()
        .configFile(file)
        .port(0)
        .config("dir", directory.toString())
        .config("activedefrag", "yes")
        .start()
        .close();
    assertThat(String.join("\n", TestLogs.takeWarnings()))
        .contains("activedefrag is accepted but has no effect: memory is always compacted")
        .contains("pidfile has no effect in an embedded server");
  }

  @Test
  void infoReportsTheAvailabilityZone() {
    try (TestServer server = new TestServer("availability-zone east-1a").start()) {
      assertThat(server.client().send("INFO", "server"))
          .contains("\r\navailability_zone:east-1a\r\n");
    }
  }

  /** The first byte of the value is the length 0, or an unknown encoding. */
  @ParameterizedTest
  @CsvSource({"0, 2, is in the file twice", "199, 1, (of the key"})
  void aFailedLoadHidesTheKeyOnRequest(int value, int times, String error) throws IOException {
    String entry = "\0\5alice" + (char) value;
    String file = "REDIS0009" + entry.repeat(times) + (char) 255 + "\0".repeat(8);
    Files.write(directory.resolve("dump.rdb"), file.getBytes(ISO_8859_1));
    MiniRedis.Builder builder = MiniRedis.builder().config("dir", directory.toString());

    assertThatThrownBy(builder::start).hasMessageContainingAll(error, "alice");
    assertThatThrownBy(builder.config("hide-user-data-from-log", "yes")::start)
        .hasMessageContainingAll(error, "*redacted*")
        .hasMessageNotContaining("alice");
  }

  @Test
  void anEvictedClientIsLoggedWithoutItsNameOnRequest() {
    try (TestServer server =
        new TestServer("hide-user-data-from-log yes", "maxmemory-clients 1mb").start()) {
      TestClient client = server.client();
      client.pipeline("ACL SETUSER alice on >pw +@all ~*", "AUTH alice pw", "CLIENT SETNAME alice");
      TestLogs.keepAll(true);
      client.pipeline("SETRANGE large 30000000 x");
      client.write("GET", "large");

      StringBuilder log = new StringBuilder();
      Await.until(
          "the client is evicted",
          () -> log.append(TestLogs.takeAll()).indexOf("Evicting client") >= 0);
      assertThat(log).contains(" name=*redacted* ", " user=*redacted* ").doesNotContain("alice");
    }
  }
}
