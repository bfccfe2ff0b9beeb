package io.miniredis.server.config.type;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.EnvironmentSettings;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as the editors and shells of Windows write them. */
class TextFileTest {
  @TempDir private Path directory;

  private Path write(String name, String text, String charset) throws IOException {
    return Files.writeString(
        directory.resolve(name), "\ufeff" + text + "\r\n", Charset.forName(charset));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void settingsAndUsersMayBeginWithAByteOrderMark(String charset) throws IOException {
    Path config = write("redis.conf", "maxmemory-samples 7", charset);
    Path users = write("users.acl", "user alice on nopass +@all", charset);
    try (MiniRedis server =
            MiniRedis.builder()
                .configFile(config)
                .config("aclfile", users.toString())
                .config("dir", directory.toString())
                .port(0)
                .start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("ACL", "USERS")).contains("alice");
      assertThat(client.send("CONFIG", "GET", "maxmemory-samples")).contains("7");

      client.send("CONFIG", "SET", "maxmemory-samples", "8");
      assertThat(client.send("CONFIG", "REWRITE")).isEqualTo("+OK");
      assertThat(Files.readString(config, UTF_8)).startsWith("maxmemory-samples 8");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void initialDataMayBeginWithAByteOrderMark(String charset) throws IOException {
    Path data = write("data.txt", "SET k \u00e9", charset);
    try (MiniRedis server = MiniRedis.builder().load(data).start();
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("STRLEN", "k")).isEqualTo(":2");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void theMarkIsNoPartOfASecret(String charset) throws IOException {
    String file = write("secret", "password", charset).toString();
    assertThat(EnvironmentSettings.of(Map.of("MINI_REDIS_REQUIREPASS_FILE", file)))
        .extracting(ConfigDirective::args)
        .containsExactly(List.of("password"));
  }
}
