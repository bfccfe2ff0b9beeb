package io.miniredis.server.scripting;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Functions are saved and loaded with the data. */
class FunctionPersistenceTest {
  @TempDir Path directory;

  private MiniRedis start(String appendOnly) {
    return MiniRedis.builder()
        .port(0)
        .config("dir", directory.toString())
        .config("appendonly", appendOnly)
        .config("save", "")
        .start();
  }

  private static String library(String name, int version) {
    return String.format(
        Locale.ROOT,
        "#!lua name=%s\nredis.register_function('%s', function() return %d end)",
        name,
        name,
        version);
  }

  @ParameterizedTest
  @ValueSource(strings = {"no", "yes"})
  void functionsSurviveARestart(String appendOnly) {
    try (MiniRedis server = start(appendOnly);
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      client.send("FUNCTION", "LOAD", library("a", 1));
      client.send("FUNCTION", "LOAD", "REPLACE", library("a", 2));
      client.send("FUNCTION", "LOAD", library("gone", 1));
      client.send("FUNCTION", "DELETE", "gone");
      client.send("FUNCTION", "LOAD", library("b", 3));
      client.send("FLUSHALL");
      if (appendOnly.equals("no")) {
        assertThat(client.send("SAVE")).isEqualTo("+OK");
      }
    }
    try (MiniRedis server = start(appendOnly);
        TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("FCALL", "a", "0")).isEqualTo(":2");
      assertThat(client.send("FCALL", "b", "0")).isEqualTo(":3");
      assertThat(client.send("FUNCTION", "STATS"))
          .contains("libraries_count :2 functions_count :2");
    }
  }
}
