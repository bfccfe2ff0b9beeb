package io.miniredis.server.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tests of this module run without any extension. */
class AbsentExtensionTest {
  @ParameterizedTest
  @CsvSource({
    "FT.CREATE, search",
    "json.set, stack",
    "TS.ADD, stack",
    "BF.ADD, stack",
    "VADD, stack"
  })
  void itsCommandNamesTheArtifact(String command, String artifact) {
    try (TestServer server = new TestServer().start()) {
      assertThat(server.client().send(command, "k"))
          .startsWith("-ERR unknown command '" + command + "', with args beginning with: 'k' ")
          .contains("needs io.miniredis:mini-redis-" + artifact + " on the class path");
    }
  }

  @Test
  void anAppendOnlyFileWithItsCommandNamesTheArtifact(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(directory.resolve("a.aof"), TestClient.encode("BF.ADD", "k", "x"));
    assertThatThrownBy(() -> MiniRedis.builder().load(file).start())
        .hasMessageContaining("needs io.miniredis:mini-redis-stack");
  }
}
