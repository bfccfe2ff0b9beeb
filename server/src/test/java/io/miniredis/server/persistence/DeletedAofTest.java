package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Directories;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server does not go on appending to files that an operator has deleted. */
@Timeout(120)
class DeletedAofTest {
  @TempDir Path directory;

  private MiniRedis start() {
    return MiniRedis.builder()
        .config("dir", directory.toString())
        .config("appendonly", "yes")
        .config("save", "")
        .start();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "appendonlydir",
        "appendonlydir/appendonly.aof.manifest",
        "appendonlydir/appendonly.aof.1.base.rdb",
        "appendonlydir/appendonly.aof.1.incr.aof"
      })
  void theNextWriteCausesARewrite(String deleted) throws IOException {
    try (MiniRedis server = start()) {
      server.execute("Q.PUT", "jobs", "before");
      Directories.delete(directory.resolve(deleted));

      server.execute("Q.PUT", "jobs", "after");

      Await.until("it is rewritten", () -> isRewritten(server));
      server.execute("Q.PUT", "jobs", "later");
    }
    try (MiniRedis server = start()) {
      assertThat(server.execute("Q.LEN", "jobs").number()).isEqualTo(3);
    }
  }

  private static boolean isRewritten(MiniRedis server) {
    String info = server.execute("INFO", "persistence").text();
    return info.contains("aof_rewrites:1") && info.contains("aof_rewrite_in_progress:0");
  }
}
