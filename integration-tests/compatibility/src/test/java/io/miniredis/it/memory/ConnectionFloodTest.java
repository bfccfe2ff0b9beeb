package io.miniredis.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code integration-tests/scripts/connection-flood}. */
@Tag("external")
@EnabledOnOs(OS.LINUX)
class ConnectionFloodTest {
  /** Only a wait without end fails this test, since its machine may be overloaded. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(60);

  /** Far less than one flooder took without a limit, and far more than the compiler's moods. */
  private static final int MAX_GROWTH_MB = 200;

  @Test
  void probesAndClientsAreServedOnEveryPort(@TempDir Path home) throws Exception {
    Programs.require("openssl");
    LaunchedServer.install(home);
    var flood =
        new ConnectionFlood(
            home.resolve("bin/mini-redis"), Files.createDirectory(home.resolve("data")), MAX_WAIT);

    List<String> failures =
        flood.run(
            150,
            List.of(ConnectionFlood.Kind.values()),
            List.of(ConnectionFlood.Port.values()),
            Duration.ofSeconds(5),
            MAX_GROWTH_MB);

    assertThat(failures).as(flood.report()).isEmpty();
  }
}
