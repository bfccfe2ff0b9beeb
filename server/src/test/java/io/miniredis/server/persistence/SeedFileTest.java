package io.miniredis.server.persistence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
        "RPUSH customers Anna Bob #regulars",
        "RPUSH l a #",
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SET\u00a0k\u00a0v|U+00A0 (no-break space) does not separate words",
        "RPUSH l Anna\u00a0Bob|U+00A0 (no-break space) does not separate words",
        "RPUSH l \"it's\" a\u202fb|U+202F (narrow no-break space) does not separate words",
        "\u00a0# customers|U+00A0 (no-break space) does not separate words",
        "RPUSH l \"a\"\u00a0b|unbalanced quotes; the line contains U+00A0",
        "RPUSH l \u201cAnna Smith\u201d|U+201C (left double quotation mark) does not quote",
        "\ufeffSET k v|the line contains U+FEFF (byte order mark)"
      })
  void aCharacterThatOnlyLooksLikeSyntaxIsNamed(String line, String cause) {
    assertThatThrownBy(() -> start("PING\n" + TestClient.utf8(line)).close())
        .hasMessageContainingAll("seed.redis:2: ", cause);
  }

  @Test
  void inQuotesOrWithinAWordSuchCharactersAreData() throws IOException {
    String line = "RPUSH l \"\\\"1\u00a0kg\" '\u201ca\u201d' O\u2019Neil a\u200db \"#fff\"";
    try (MiniRedis server = start(TestClient.utf8(line))) {
      assertThat(server.execute("LRANGE", "l", "0", "-1").texts())
          .containsExactly("\"1\u00a0kg", "\u201ca\u201d", "O\u2019Neil", "a\u200db", "#fff");
    }
  }

  @Test
  void aQuotedValueMayBeLong() throws IOException {
    try (MiniRedis server = start("SET k \"" + "a\\n".repeat(100_000) + "\"")) {
      assertThat(server.execute("STRLEN", "k").number()).isEqualTo(200_000);
    }
  }
}
