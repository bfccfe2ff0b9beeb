package io.miniredis.stack.probabilistic;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ProbabilisticOnDiskTest {
  @TempDir Path directory;
  private final Random random = new Random(Long.getLong("seed", 1));

  private TestServer start() {
    return new TestServer("dir " + directory, "appendonly yes", "enable-debug-command yes").start();
  }

  private void writeAndQuery(TestClient client) {
    for (int i = 0; i < 100; i++) {
      int item = random.nextInt(80);
      List<String> replies =
          client.pipeline(
              "BF.ADD b " + item,
              "CF.ADDNX c " + item,
              "CF.DEL c " + i,
              "CMS.INCRBY m " + item + " 2",
              "TOPK.ADD k " + item,
              "TDIGEST.ADD t " + item,
              "TDIGEST.QUANTILE t 0.5");
      assertThat(replies).noneMatch(reply -> reply.startsWith("-"));
    }
  }

  private void fill(TestClient client) {
    List<String> replies =
        client.pipeline(
            "CONFIG SET bf-initial-size 5 cf-initial-size 16",
            "CMS.INITBYDIM m 9 3",
            "TOPK.RESERVE k 3",
            "TDIGEST.CREATE t COMPRESSION 10");
    assertThat(replies).containsOnly("+OK");
    writeAndQuery(client);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayWithOtherSettingsAndWithoutTheQueriesGivesTheSameValues(boolean rewrites) {
    String digest;
    try (TestServer server = start()) {
      TestClient client = server.client();
      fill(client);
      if (rewrites) {
        assertThat(client.send("BGREWRITEAOF")).startsWith("+");
        Await.until(
            "the rewrite ends",
            () -> client.send("INFO", "persistence").contains("aof_rewrite_in_progress:0"));
      }
      writeAndQuery(client);
      digest = client.send("DEBUG", "DIGEST");
    }
    try (TestServer server = start()) {
      assertThat(server.client().send("DEBUG", "DIGEST")).hasSize(41).isEqualTo(digest);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"b", "c", "m", "k", "t"})
  void aCopyIsEqualAndIndependent(String key) {
    try (TestServer server = start()) {
      TestClient client = server.client();
      fill(client);
      String digest = client.send("DEBUG", "DIGEST-VALUE", key);
      client.send("COPY", key, "copy");
      writeAndQuery(client);
      assertThat(client.send("DEBUG", "DIGEST-VALUE", key)).isNotEqualTo(digest);
      assertThat(client.send("DEBUG", "DIGEST-VALUE", "copy")).isEqualTo(digest);
    }
  }
}
