package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.Durability.Need;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The disk is full or fails: only durable changes are acknowledged, and nothing is lost that could
 * be saved.
 */
class FailingDiskTest {
  private final CrashingDisk disk = new CrashingDisk();
  private final LocalEngine local = new LocalEngine("appendonly yes", "save 100000 100000");
  private final LocalEngine.Client client = local.client();
  private final Persistence persistence = local.persistenceOn(disk);

  @AfterEach
  void close() {
    disk.broken(false);
    persistence.end(); // until then, the writer's thread may log
    local.close();
    assertThat(TestLogs.takeErrors()).isNotEmpty(); // the failure is logged
  }

  private void awaitFailure() {
    Await.until("the failure is noticed", () -> persistence.info().appendingFailed());
  }

  private void settle() {
    Await.until(
        "nothing is done in the background",
        () -> {
          local.engine.serverCron().tick();
          return !persistence.info().isRewriting() && !persistence.info().isSaving();
        });
  }

  @Test
  void withEverysecWritesAreRejectedWhileTheDiskIsFull() throws Exception {
    persistence.start();
    assertThat(client.send("SET a 1")).isEqualTo("+OK");
    persistence.log().flush();
    disk.broken(true);
    client.send("SET b 2"); // the failure may not be known yet
    Await.until("it is known", () -> client.send("SET b 2").startsWith("-MISCONF"));
    assertThat(client.send("SET c 3"))
        .isEqualTo("-MISCONF Errors writing to the AOF file: No space left on device");
    assertThat(client.send("GET b")).isEqualTo("2");
    assertThat(client.send("INFO persistence")).contains("aof_last_write_status:err");

    assertThat(client.send("PING")).as("all is not well").startsWith("-MISCONF");
    settle(); // the first retry is immediate
    for (int i = 1; i <= 10; i++) { // further retries come at growing intervals
      long pause = Math.min(1 << (i - 1), 60);
      local.advance(Duration.ofSeconds(pause).minusMillis(1));
      settle();
      assertThat(client.send("INFO persistence"))
          .contains("aof_rewrites_consecutive_failures:" + i);
      local.advance(Duration.ofMillis(1));
      settle();
      assertThat(client.send("INFO persistence"))
          .contains("aof_rewrites_consecutive_failures:" + (i + 1), "aof_last_write_status:err");
      assertThat(client.send("SET c 3")).startsWith("-MISCONF");
    }
    disk.broken(false);
    local.advance(Duration.ofMinutes(1));
    settle();
    Await.until(
        "it is written again",
        () -> {
          local.engine.serverCron().tick();
          return client.send("SET c 3").equals("+OK");
        });
    settle();
    persistence.end();

    LocalEngine again = new LocalEngine("appendonly yes", "save 100000 100000");
    Persistence loaded = again.persistenceOn(disk);
    loaded.start();
    LocalEngine.Client reader = again.client();
    assertThat(reader.send("MGET a b c")).isEqualTo("[1 2 3]");
    loaded.end();
    again.close();
  }

  @Test
  void withAlwaysTheServerEnds() throws Exception {
    client.send("CONFIG SET appendfsync always");
    persistence.start();
    disk.broken(true);
    client.send("SET a 1");
    awaitFailure();
    Await.until("the server is exiting", () -> local.failures() == 1);
    assertThat(Replies.mayLeave(local.engine, Need.NONE)).isFalse();

    disk.broken(false);
    local.advance(Duration.ofMinutes(1));
    client.send("BGREWRITEAOF");
    settle();
    client.send("CONFIG SET appendonly no");
    settle();
    assertThat(Replies.mayLeave(local.engine, Need.NONE)).as("until the very end").isFalse();
  }

  @Test
  void switchingAFailedFileToAlwaysEndsTheServer() throws Exception {
    persistence.start();
    disk.broken(true);
    client.send("SET a 1");
    awaitFailure();
    client.send("CONFIG SET appendfsync always");
    Await.until("the server is exiting", () -> local.failures() == 1);
  }

  @Test
  void switchingTheFileOffAllowsWritesAgain() throws Exception {
    persistence.start();
    disk.broken(true);
    client.send("SET a 1");
    awaitFailure();
    Await.until("it is known", () -> client.send("SET a 1").startsWith("-MISCONF"));
    client.send("CONFIG SET appendonly no");
    Await.until(
        "writes are accepted",
        () -> {
          local.engine.serverCron().tick();
          return client.send("SET a 2").equals("+OK");
        });
  }

  @Test
  void aFailedSnapshotRejectsWritesIfConfigured() throws Exception {
    client.send("CONFIG SET appendonly no");
    persistence.start();
    client.send("SET a 1");
    disk.broken(true);
    assertThat(persistence.trySave()).isFalse();
    assertThat(client.send("SET a 1")).as("the caller was notified").isEqualTo("+OK");
    assertThat(client.sendAndResume("BGSAVE")).startsWith("+Background saving started");
    settle();
    assertThat(client.send("SET a 2")).startsWith("-MISCONF Redis is configured to save RDB");
    assertThat(client.send("GET a")).isEqualTo("1");
    client.send("CONFIG SET stop-writes-on-bgsave-error no");
    assertThat(client.send("SET a 1")).isEqualTo("+OK");
    client.send("CONFIG SET stop-writes-on-bgsave-error yes");
    assertThat(client.send("SET a 2")).startsWith("-MISCONF Redis is configured to save RDB");
    disk.broken(false);
    assertThat(persistence.trySave()).isTrue();
    assertThat(client.send("SET a 2")).isEqualTo("+OK");
  }
}
