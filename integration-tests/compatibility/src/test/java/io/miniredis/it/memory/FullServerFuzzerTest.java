package io.miniredis.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The short form of {@code integration-tests/scripts/full-server}. */
@Tag("external")
class FullServerFuzzerTest {
  /** The heap of a container of 128 MiB. */
  private static final int HEAP_MIB = 44;

  /** Only a wait without end fails this test, since its machine may be overloaded. */
  private static final Duration MAX_WAIT = Duration.ofSeconds(60);

  @Test
  void aFullServerSurvivesManyClientsAtOnce(@TempDir Path home) throws Exception {
    LaunchedServer.install(home);
    var fuzzer = new FullServerFuzzer(HEAP_MIB, Long.getLong("seed", 1), MAX_WAIT);

    List<String> failures =
        fuzzer.run(
            home.resolve("bin/mini-redis"),
            Files.createDirectory(home.resolve("data")),
            Duration.ofSeconds(10));

    assertThat(failures).as("after %s", fuzzer.counts()).isEmpty();
    assertThat(fuzzer.counts()).containsKeys("small commands", "crowds of slow readers");
  }
}
