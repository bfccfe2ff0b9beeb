package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Redis's own programs against our servers: redis-sentinel, and the backups of redis-cli. */
@Tag("external")
class ReplicationToolsTest {
  @TempDir Path directory;

  private Launcher program(String name, Object... arguments) {
    return Launcher.of(RealRedis.program().resolveSibling(name), arguments).directory(directory);
  }

  @ParameterizedTest
  @CsvSource({"--rdb, 2", "--functions-rdb, 0"})
  void redisCliTakesABackupFromAReplica(String option, long keys) throws Exception {
    Path file = directory.resolve("backup.rdb");
    try (MiniRedis master = MiniRedis.start();
        MiniRedis replica = MiniRedis.builder().replicaOf(master).start()) {
      master.execute("SET", "k", "v");
      master.execute("Q.PUT", "q", "job");
      master.execute(
          "FUNCTION",
          "LOAD",
          "#!lua name=lib\nredis.register_function('f', function() return 7 end)");
      replica.lag().catchUp();

      program("redis-cli", "-p", replica.port(), option, file).run();
    }

    try (MiniRedis restored = MiniRedis.builder().load(file).start()) {
      assertThat(restored.execute("DBSIZE").number()).isEqualTo(keys);
      assertThat(restored.execute("FCALL", "f", "0").number()).isEqualTo(7);
    }
  }

  @Test
  void aSentinelPromotesAReplicaAndTheOtherOneResumes() throws Exception {
    try (MiniRedis master = MiniRedis.start();
        MiniRedis preferred =
            MiniRedis.builder().config("replica-priority", "1").replicaOf(master).start();
        MiniRedis other = MiniRedis.builder().replicaOf(master).start()) {
      int port = FreePorts.next();
      Path settings =
          Files.writeString(
              directory.resolve("sentinel.conf"),
              String.format(
                  Locale.ROOT,
                  """
                  port %d
                  bind 127.0.0.1
                  sentinel monitor main 127.0.0.1 %d 1
                  sentinel down-after-milliseconds main 1500
                  sentinel failover-timeout main 10000
                  """,
                  port,
                  master.port()));
      try (ChildProcess sentinel = program("redis-server", settings, "--sentinel").start()) {
        sentinel.await(
            "know both replicas",
            () ->
                ask(port, "SENTINEL REPLICAS main").split("master-link-status ok", -1).length == 3);
        master.execute("SET", "before", "1");
        preferred.lag().catchUp();
        other.lag().catchUp();

        master.takeDown();

        sentinel.await(
            "name the new master",
            () ->
                ask(port, "SENTINEL GET-MASTER-ADDR-BY-NAME main")
                    .contains(" " + preferred.port()));
        preferred.execute("SET", "after", "2");
        Await.patiently(
            "the other replica follows",
            () -> ask(other.port(), "MGET before after").equals("[1 2]"));
        assertThat(ask(preferred.port(), "INFO stats")).contains("sync_full:0");
      }
    }
  }

  /** A Sentinel closes the clients of the servers that it changes, so each question connects. */
  private static String ask(int port, String command) {
    try (TestClient client = new TestClient(port)) {
      return client.send(command.split(" "));
    } catch (UncheckedIOException e) {
      return "";
    }
  }
}
