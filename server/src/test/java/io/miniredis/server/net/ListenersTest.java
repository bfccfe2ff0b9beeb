package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The warning about a server that other machines can reach without authentication. */
class ListenersTest {
  @BeforeEach
  void forgetEarlierWarnings() {
    TestLogs.takeWarnings();
  }

  private static List<String> warnings() {
    return TestLogs.takeWarnings().stream()
        .filter(line -> line.contains("does not require authentication"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.1, '', 0", "0.0.0.0, pw, 0", "0.0.0.0, '', 1"})
  void anOpenServerWarnsAtItsStart(String bind, String password, int count) {
    MiniRedis.builder()
        .port(0)
        .config("bind", bind)
        .config("requirepass", password)
        .start()
        .close();

    assertThat(warnings()).hasSize(count);
  }

  @Test
  void aServerWarnsWhenACommandOpensIt() {
    try (MiniRedis server =
        MiniRedis.builder().port(0).config("bind", "0.0.0.0").config("requirepass", "pw").start()) {
      server.execute("ACL", "SETUSER", "default", "nopass");

      Await.until("the warning", () -> !warnings().isEmpty());
    }
  }
}
