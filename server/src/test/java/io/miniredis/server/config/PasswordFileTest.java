package io.miniredis.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SurrogateEscape;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The secrets of {@code _FILE} variables. */
class PasswordFileTest {
  @TempDir private Path directory;

  private Config load(String variable, String contents) throws IOException {
    Path file = Files.write(directory.resolve("secret"), SurrogateEscape.encode(contents));
    return load(Map.of("MINI_REDIS_" + variable + "_FILE", file.toString()));
  }

  private static Config load(Map<String, String> environment) {
    return CommandLine.parse(List.of()).configure(InputStream.nullInputStream(), environment);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\n", "\r", "\r\n", "\n\n", "\r\n\r\n", "\r\r", "\n \t\n\n"})
  void lineEndsAndBlankLinesAfterThePasswordAreDropped(String end) throws IOException {
    Config config = load("REQUIREPASS", "#hush hush" + end);

    assertThat(config.get(Settings.REQUIREPASS)).isEqualTo("#hush hush");
    assertThat(config.warnings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'hush '|ends with U+0020 (blank space)",
        "'hush\t'|ends with U+0009 (tab)",
        "'hush\u00a0'|ends with U+00A0 (no-break space)",
        "' hush'|starts with U+0020 (blank space)",
        "'\nhush'|starts with U+000A (line break)",
        "'# a comment\nhush'|has several lines",
        "'\"hush\"'|has quotes around it"
      })
  void anythingElseStaysAndGetsAWarning(String password, String warning) throws IOException {
    Config config = load("REQUIREPASS", password + "\n");

    assertThat(config.get(Settings.REQUIREPASS)).isEqualTo(password);
    assertThat(config.warnings())
        .singleElement()
        .asString()
        .startsWith("MINI_REDIS_REQUIREPASS_FILE: requirepass " + warning)
        .doesNotContain("hush");
  }

  @Test
  void aLineBreakInAVariableGetsAWarningToo() {
    assertThat(load(Map.of("MINI_REDIS_MASTERAUTH", "hush\r")).warnings())
        .singleElement()
        .asString()
        .contains("masterauth ends with U+000D (line break)");
  }

  @Test
  void aClusterSecretMayHaveAnyBytes() throws IOException {
    String secret = "\0a\udcff\rb\r\nc\n\nd ";
    Config config = load("CLUSTER_SECRET", secret + "\n");

    assertThat(config.get(Settings.CLUSTER_SECRET)).isEqualTo(secret);
    assertThat(config.warnings()).isEmpty();
  }
}
