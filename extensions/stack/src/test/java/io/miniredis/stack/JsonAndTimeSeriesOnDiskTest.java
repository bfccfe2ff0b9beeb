package io.miniredis.stack;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class JsonAndTimeSeriesOnDiskTest {
  @TempDir Path directory;

  private TestServer start() {
    return new TestServer("dir " + directory, "appendonly yes", "enable-debug-command yes").start();
  }

  private static void run(TestClient client, String... commands) {
    assertThat(client.pipeline(commands)).noneMatch(reply -> reply.matches("\\[?-.*"));
  }

  private static void write(TestServer server, TestClient client) {
    for (int i = 0; i < 30; i++) {
      server.advance(Duration.ofMillis(3));
      run(
          client,
          "TS.ADD gauge * " + i + " LABELS a b",
          "TS.MADD gauge * 0.5",
          "TS.INCRBY counter 2 LABELS a b",
          "TS.DEL gauge " + (TestServer.START + i) + " " + (TestServer.START + i),
          "JSON.ARRAPPEND doc $.list 1.5 " + i,
          "JSON.ARRPOP doc FORMAT EXPAND $.list 0",
          "JSON.NUMINCRBY doc $..* 1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayAtAnotherTimeAndWithOtherSettingsGivesTheSameValues(boolean rewrites) {
    String[] questions = {"DEBUG DIGEST", "TS.MRANGE - + LATEST WITHLABELS FILTER a=b"};
    List<String> answers;
    try (TestServer server = start()) {
      TestClient client = server.client().resp3();
      run(
          client,
          "CONFIG SET ts-compaction-policy twa:20m:1h;std.p:7m:0m",
          "CONFIG SET ts-duplicate-policy sum ts-chunk-size-bytes 48",
          "JSON.SET doc $ {\"list\":[]}");
      write(server, client);
      run(client, "PEXPIRE counter_TWA_20 40", "RENAME gauge_TWA_20 renamed");
      if (rewrites) {
        run(client, "BGREWRITEAOF");
        Await.until(
            "the rewrite ends",
            () -> client.send("INFO", "persistence").contains("aof_rewrite_in_progress:0"));
      }
      write(server, client);
      answers = client.resp2().pipeline(questions);
      assertThat(answers.getLast()).contains("renamed", "counter_STD.P_7");
    }
    try (TestServer server = start()) {
      assertThat(server.client().pipeline(questions)).isEqualTo(answers);
    }
  }
}
