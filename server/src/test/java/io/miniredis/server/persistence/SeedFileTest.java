package io.miniredis.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text files of commands, as people write them. */
class SeedFileTest {
  @TempDir private Path directory;

  private MiniRedis start(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("seed.redis"), text, ISO_8859_1);
    return MiniRedis.builder().load(file).start();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\r", "\r\n", "\n"})
  void everyKindOfLineEndEndsACommandOrAComment(String end) throws IOException {
    try (MiniRedis server = start(String.join(end, "# Anna's shop", "RPUSH l a", "RPUSH l b"))) {
      assertThat(server.execute("LRANGE", "l", "0", "-1").texts()).containsExactly("a", "b");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RPUSH l a b # two items",
        "RPUSH l a b\t## two items",
        "RPUSH l #fff # white",
        "RPUSH l a # Anna's",
        "SET k v #greeting"
      })
  void aCommentAfterACommandIsRefused(String line) {
    assertThatThrownBy(() -> start("PING\n" + line).close())
        .hasMessageContainingAll("seed.redis:2: ", "a comment must be on a line of its own");
  }

  @Test
  void aQuotedHashAndRawBytesAreData() throws IOException {
    try (MiniRedis server = start("RPUSH l '#' \"a # b\" c#\nSET k \u00ff\u0085")) {
      assertThat(server.execute("LRANGE", "l", "0", "-1").texts())
          .containsExactly("#", "a # b", "c#");
      assertThat(server.execute("BITCOUNT", "k").number()).isEqualTo(11);
      assertThat(TestLogs.takeWarnings()).isEmpty();
    }
  }

  @Test
  void aWordThatStartsWithAHashIsDataAndGetsOneWarning() throws IOException {
    try (MiniRedis server = start("RPUSH l #fff a\nRPUSH l #")) {
      assertThat(server.execute("LRANGE", "l", "0", "-1").texts())
          .containsExactly("#fff", "a", "#");
      assertThat(TestLogs.takeWarnings())
          .singleElement()
          .asString()
          .contains("seed.redis:1: a word that starts with # was loaded as data");
    }
  }
}
