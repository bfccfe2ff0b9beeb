package io.miniredis.server.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.settings.ConfigException;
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

/** Users in files, as people write them. */
class AclFileTest {
  @TempDir private Path directory;

  private MiniRedis start(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("users.acl"), text);
    return MiniRedis.builder().config("aclfile", file.toString()).start();
  }

  private static void assertSignsIn(MiniRedis server, String password) {
    try (TestClient client = new TestClient("127.0.0.1", server.port())) {
      String bytes = new String(password.getBytes(UTF_8), ISO_8859_1);
      assertThat(client.send("AUTH", "anna", bytes)).isEqualTo("+OK");
      assertThat(client.send("GET", "k")).isEqualTo("nil");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "USER anna on >pw ~* +get",
        "# the shop\ruser anna on >pw ~* +get\r",
        "user\tanna\ton\t>pw\t~*\t+get",
        "\t user  anna on ~*\t+get >pw \t\r\n",
        "user anna on >pw (~*\t+get)"
      })
  void theseLinesMeanTheSame(String text) throws IOException {
    try (MiniRedis server = start(text)) {
      assertSignsIn(server, "pw");
      assertThat(TestLogs.takeWarnings()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"hush\"|the quotes in rule 2 are part of the password",
        "\u201chush\u201d|the quotes in rule 2 are part of the password",
        "hush\thush|rule 2 contains U+0009 (tab)",
        "hush\u00a0-get|rule 2 contains U+00A0 (no-break space)"
      })
  void aPasswordIsAsInRedisAndAnOddOneGetsAWarning(String password, String warning)
      throws IOException {
    try (MiniRedis server = start("\nuser anna on >" + password + " ~* +get\n")) {
      assertSignsIn(server, password);
      server.execute("ACL", "LOAD");
      assertThat(TestLogs.takeWarnings())
          .hasSize(2)
          .allMatch(line -> line.contains("users.acl:2: " + warning) && !line.contains("hush"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "on >hush +get # shop|A comment must be on a line of its own",
        "on >hush +get #shop (old|A comment must be on a line of its own",
        "on #0123456789abcdef|The password hash must be exactly 64 characters",
        "on >hush shop:* +get|Syntax error. See rule 3 ('shop:*') after the username: a key pattern",
        "on >hush ~* get|Syntax error. See rule 4 ('get') after the username",
        "on hush ~* +get|Syntax error. See rule 2 after the username",
        "on >hush hush|Syntax error. See rule 3 after the username",
        "on > hush|Syntax error. See rule 3 after the username",
        "on +get\u00a0>hush|rule 2 contains U+00A0 (no-break space)"
      })
  void anErrorPointsToTheRuleAndShowsNoPassword(String rules, String error) {
    String line = "user anna " + rules;
    assertThatThrownBy(() -> start(line).close())
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll("users.acl:1: ", error)
        .hasMessageNotContaining("hush");
    assertThatThrownBy(() -> MiniRedis.builder().config(line).start().close())
        .hasMessageContaining(error)
        .hasMessageNotContaining("hush");
  }

  @Test
  void anInvisibleCharacterAtTheKeywordIsNamed() {
    assertThatThrownBy(() -> start("user\u00a0anna on").close())
        .hasMessageContainingAll("should start with user keyword", "U+00A0 (no-break space)");
  }
}
