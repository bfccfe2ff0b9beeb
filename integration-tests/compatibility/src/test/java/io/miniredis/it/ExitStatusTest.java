package io.miniredis.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Tests signals, exit statuses and refused starts of the standalone server. */
@Timeout(120)
@Tag("external")
class ExitStatusTest {
  private static Jedis connect(MiniRedisProcess server) {
    return new Jedis("127.0.0.1", server.port(), 60_000);
  }

  /** Runs an endless script; returns when the script is running. */
  private static CompletableFuture<Void> spin(MiniRedisProcess server, String script) {
    CompletableFuture<Void> end =
        CompletableFuture.runAsync(() -> {
          try (Jedis jedis = connect(server)) {
            jedis.eval(script);
          } catch (JedisException e) {
            // the server closes the connection
          }
        });
    try (Jedis jedis = connect(server)) {
      Await.patiently(
          "the temporary file exists",
          () -> {
            try {
              return !jedis.ping().equals("PONG");
            } catch (JedisException e) {
              return e.getMessage().startsWith("BUSY");
            }
          });
    }
    return end;
  }

  @Test
  void sigtermSavesAndEndsWithStatusZero() {
    try (MiniRedisProcess server = MiniRedisProcess.start()) {
      try (Jedis jedis = connect(server)) {
        jedis.set("a", "1");
      }
      assertThat(server.terminate()).isZero();
      assertThat(server.directory().resolve("dump.rdb")).isNotEmptyFile();
      assertThat(server.log())
          .contains("Received SIGTERM", "DB saved on disk: 1 keys", "bye bye")
          .doesNotContain("Exception");
    }
  }

  @Test
  void sigintCanBeConfiguredNotToSave() {
    try (MiniRedisProcess server = MiniRedisProcess.start("--shutdown-on-sigint", "nosave")) {
      try (Jedis jedis = connect(server)) {
        jedis.set("a", "1");
      }
      server.process().signal("INT");
      assertThat(server.awaitExit()).isZero();
      assertThat(server.directory().resolve("dump.rdb")).doesNotExist();
    }
  }

  @Test
  void thePidFileIsThereWhileTheServerRuns(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("server.pid");
    try (MiniRedisProcess server = MiniRedisProcess.start("--pidfile", file.toString())) {
      Await.patiently(
          "the temporary file exists",
          () -> file.toFile().length() > 0); // written when the server is ready
      assertThat(Files.readString(file).strip()).isEqualTo(server.process().pid() + "");
      assertThat(server.terminate()).isZero();
      assertThat(file).doesNotExist();
    }
  }

  @Test
  void sighupIsIgnored() {
    try (MiniRedisProcess server = MiniRedisProcess.start();
        Jedis jedis = connect(server)) {
      server.process().signal("HUP");
      assertThat(jedis.ping()).isEqualTo("PONG");
      assertThat(server.terminate()).isZero();
    }
  }

  @Test
  void aScriptThatDoesNotEndDelaysTheEndOnlyUntilTheTimeout() {
    try (MiniRedisProcess server =
        MiniRedisProcess.start("--shutdown-timeout", "2", "--busy-reply-threshold", "10")) {
      CompletableFuture<Void> script =
          spin(server, "redis.call('set', 'half', '1') while true do end");
      assertThat(server.terminate()).isEqualTo(1);
      assertThat(server.log()).contains("A script that has written did not finish");
      assertThat(server.directory().resolve("dump.rdb")).doesNotExist();
      script.join();
    }
  }

  @Test
  void aSecondSigtermDoesNotAbortTheLastSave() {
    try (MiniRedisProcess server =
            MiniRedisProcess.start("--dbfilename", "dump.rdb", "--rdb-key-save-delay", "1500000");
        Jedis jedis = connect(server)) {
      jedis.set("a", "1");
      server.process().signal("TERM");
      Await.patiently("the signal is logged", () -> server.log().contains("Received SIGTERM"));
      assertThat(server.terminate()).isZero();
      assertThat(server.directory().resolve("dump.rdb")).isNotEmptyFile();
    }
  }

  @Test
  void sigintDuringAShutdownEndsItAtOnce() {
    try (MiniRedisProcess server =
        MiniRedisProcess.start("--shutdown-timeout", "600", "--busy-reply-threshold", "10")) {
      CompletableFuture<Void> script =
          spin(server, "redis.call('set', 'half', '1') while true do end");
      server.process().signal("TERM");
      Await.patiently("the signal is logged", () -> server.log().contains("Received SIGTERM"));
      server.process().signal("INT");
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.log()).contains("You insist");
      script.join();
    }
  }

  @Test
  void itStopsWithoutItsSnapshotIfTheLogHasAllData() throws IOException {
    try (MiniRedisProcess server = MiniRedisProcess.start("--dbfilename", "dump.rdb");
        Jedis jedis = connect(server)) {
      jedis.set("a", "1");
      Files.createDirectory(server.directory().resolve("dump.rdb")); // blocks the snapshot
      assertThat(server.terminate()).isZero();
      assertThat(server.log()).contains("Write error while saving DB");
    }
  }

  @Test
  void withoutTheLogItGoesOnWhenItCannotSave() throws IOException {
    try (MiniRedisProcess server =
            MiniRedisProcess.start("--dbfilename", "dump.rdb", "--appendonly", "no");
        Jedis jedis = connect(server)) {
      jedis.set("a", "1");
      Files.createDirectory(server.directory().resolve("dump.rdb")); // blocks the snapshot
      server.process().signal("TERM");
      Await.patiently(
          "the temporary file exists",
          () -> server.log().contains("Errors trying to shut down the server"));
      assertThat(server.log()).contains("Error trying to save the DB, can't exit");
      assertThat(jedis.get("a")).isEqualTo("1");

      Files.delete(server.directory().resolve("dump.rdb"));
      assertThat(server.terminate()).isZero();
      assertThat(server.directory().resolve("dump.rdb")).isNotEmptyFile();
    }
  }

  @Test
  void environmentVariablesAreSettings() {
    Map<String, String> environment =
        Map.of("MINI_REDIS_REQUIREPASS", "s3cret", "MINI_REDIS_DATABASES", "3");
    try (MiniRedisProcess server =
            MiniRedisProcess.launch(environment, List.of(), "--databases", "5").answering();
        Jedis jedis = connect(server)) {
      jedis.auth("s3cret");
      assertThat(jedis.configGet("databases")).containsEntry("databases", "5");
      assertThat(server.log()).doesNotContain("s3cret");
    }
  }

  @Test
  void aHeapThatDoesNotFitIsOneLineAndStatusOne() {
    refused("too little to run", "-Xmx8m");
    refused("of off-heap memory exceed", "-Xmx900g");
  }

  private static void refused(String line, String flag) {
    try (MiniRedisProcess server = MiniRedisProcess.launch(Map.of(), List.of(flag))) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.log().lines()).singleElement().asString().contains(line);
    }
  }

  @Test
  void aSignalRightAfterTheFirstWriteSavesIt() {
    try (MiniRedisProcess server = MiniRedisProcess.launch()) {
      Await.patiently(
          "the temporary file exists",
          () -> {
            try (Jedis jedis = connect(server)) {
              return jedis.set("a", "1").equals("OK");
            } catch (JedisException notYet) {
              return false;
            }
          });
      assertThat(server.terminate()).isZero();
      assertThat(server.log()).contains("DB saved on disk: 1 keys");
    }
  }

  @Test
  void anInterruptedLastSaveLeavesNoTemporaryFile() {
    try (MiniRedisProcess server =
            MiniRedisProcess.start(
                "--rdb-key-save-delay", "100000000", "--shutdown-timeout", "600");
        Jedis jedis = connect(server)) {
      jedis.set("a", "1");
      Path temporary = server.directory().resolve("temp-" + server.process().pid() + ".rdb");
      server.process().signal("TERM");
      Await.patiently("the temporary file exists", () -> Files.exists(temporary));
      server.process().signal("INT");
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(temporary).doesNotExist();
    }
  }

  @Test
  void aMemberThatCannotStartItsRaftNodeExitsWithTheCause() {
    String port = "" + FreePorts.next();
    try (MiniRedisProcess server =
        MiniRedisProcess.launch(
            Map.of(),
            List.of("--sun-misc-unsafe-memory-access=deny"),
            "--port",
            port,
            "--cluster-nodes",
            "127.0.0.1:" + port + "@" + FreePorts.next())) {
      assertThat(server.awaitExit()).isEqualTo(1);
      assertThat(server.log()).contains("Cannot start the Raft node", "Unsafe");
    }
  }
}
