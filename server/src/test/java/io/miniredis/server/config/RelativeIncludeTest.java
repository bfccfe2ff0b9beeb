package io.miniredis.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.ArgumentSplitter;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A relative {@code include} starts from the last {@code dir} before it, as in Redis. */
class RelativeIncludeTest {
  private static final String IN_WORKING_DIRECTORY = "src/test/resources/config/debian-like";

  @TempDir private Path root;
  private Path data;

  @BeforeEach
  void writeThePassword() throws IOException {
    data = root.resolve("data [1]");
    Files.createDirectories(data.resolve("conf.d"));
    Files.writeString(data.resolve("conf.d/auth.conf"), "requirepass pw\n");
  }

  private static String dir(Path path) {
    return "dir " + ArgumentSplitter.quoted(path.toString());
  }

  private String file(String... lines) throws IOException {
    return Files.write(root.resolve("redis.conf"), List.of(lines)).toString();
  }

  private static Config start(Map<String, String> environment, String... args) {
    return CommandLine.parse(List.of(args)).configure(InputStream.nullInputStream(), environment);
  }

  private static String password(String... args) {
    return start(Map.of(), args).get(Settings.REQUIREPASS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"conf.d/*.conf", "conf.d/auth.conf", "./conf.?/auth.conf"})
  void inAFile(String path) throws IOException {
    assertThat(password(file(dir(root), "dir 'data [1]'", "include " + path, dir(root))))
        .isEqualTo("pw");
  }

  @Test
  void inAnIncludedFile() throws IOException {
    Files.writeString(data.resolve("more.conf"), "dir conf.d\ninclude auth.*\n");
    assertThat(password(file(dir(data), "include more.conf"))).isEqualTo("pw");
  }

  @Test
  void onTheCommandLine() throws IOException {
    assertThat(password("--dir", data.toString(), "--include", "conf.d/*")).isEqualTo("pw");
    assertThat(password(file(dir(data)), "--include", "conf.d/*")).isEqualTo("pw");
    assertThat(
            start(Map.of("MINI_REDIS_DIR", data.toString()), "--include", "conf.d/*")
                .get(Settings.REQUIREPASS))
        .isEqualTo("pw");
  }

  @Test
  void beforeAnyDirItStartsFromTheWorkingDirectory() throws IOException {
    Path file = Path.of(file("include " + IN_WORKING_DIRECTORY + ".*", dir(data)));
    assertThat(ConfigFile.read(file)).extracting(ConfigDirective::name).contains("requirepass");
  }

  @ParameterizedTest
  @ValueSource(strings = {".conf", ".*"})
  void aMatchOnlyInTheWorkingDirectoryStopsTheStart(String ending) throws IOException {
    String file = file(dir(data), "include " + IN_WORKING_DIRECTORY + ending);
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> password(file))
        .withMessageContainingAll(
            file + ":2", data.toString(), Path.of("").toAbsolutePath().toString(), "absolute path");
  }

  @Test
  void aPatternMayMatchNowhere() throws IOException {
    assertThat(password(file(dir(data), "include none/*.conf"))).isEmpty();
  }

  @Test
  void aRewriteWithAnotherDirKeepsTheIncludedPassword() throws IOException {
    String file = file(dir(data), "include conf.d/*.conf");
    for (Path next : List.of(root, data.resolve("conf.d"))) {
      start(Map.of(), file, "--dir", next.toString()).rewrite();

      assertThat(password(file)).isEqualTo("pw");
      assertThat(start(Map.of(), file).get(Settings.DIR)).isEqualTo(next);
      assertThat(Files.readAllLines(Path.of(file))).hasSize(4);
    }
  }
}
