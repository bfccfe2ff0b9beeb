package io.miniredis.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestClient;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code mini-redis test-server}. */
@Timeout(120)
@Tag("external")
class TestServerProcessTest {
  @Test
  void printsItsUriWhenReadyAndLeavesNothingBehindAKilledParent(@TempDir Path directory) {
    Path socket = directory.resolve("socket");
    try (ChildProcess parent =
        Launcher.of(Programs.require("sh"), "-c", "\"$@\" & wait", "sh")
            .arguments(MiniRedisProcess.quickJava(), "test-server", "--unixsocket", socket)
            .environment(Map.of("MINI_REDIS_APPENDONLY", "yes"))
            .directory(directory)
            .separateErrors()
            .start()) {
      URI uri = URI.create(parent.nextLine());
      assertThat(uri.getHost()).isEqualTo("127.0.0.1");
      assertThat(socket).exists();
      try (TestClient client = new TestClient(uri.getPort())) {
        assertThat(client.pipeline("SET k v", "TEST.JOURNAL ASSERTCOUNT 1 SET", "TEST.RESET"))
            .containsOnly("+OK");

        parent.signal("KILL");
        assertThat(client.read()).isEqualTo("closed");
      }
      Await.until("the socket is gone", () -> !Files.exists(socket));
      assertThat(directory).isEmptyDirectory();
    }
  }
}
