package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.clock.SimulatedScheduler;
import io.miniredis.server.persistence.PersistenceJobs.Kind;
import io.miniredis.testkit.Await;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One background job runs at a time; others are rejected, or wait. */
@Timeout(120)
class PersistenceJobsTest {
  private final HangingDisk disk = new HangingDisk();
  private final LocalEngine local = new LocalEngine("appendonly yes", "save 100000 100000");
  private final LocalEngine.Client client = local.client();
  private final Persistence persistence = local.persistenceOn(disk);

  @AfterEach
  void close() {
    disk.release();
    persistence.disableSaveAtEnd();
    persistence.end();
    local.close();
  }

  private void awaitQuiet() {
    Await.until(
        "nothing is written",
        () -> {
          local.engine.serverCron().tick();
          return !persistence.info().isSaving() && !persistence.info().isRewriting();
        });
  }

  @Test
  void saveFailsWhileASnapshotIsRunning() throws Exception {
    persistence.start();
    disk.stickFor("mini-redis-save");
    client.sendAndResume("BGSAVE");
    assertThat(client.send("SAVE")).isEqualTo("-ERR Background save already in progress");
  }

  @Test
  void jobsAreNotCalledDurableWhileTheEndOfTheAppendOnlyFileWaitsForASnapshot() throws Exception {
    persistence.start();
    client.send("Q.PUT q job");
    assertThat(client.send("Q.INFO q")).contains("crash-loses nothing");
    disk.stickFor("mini-redis-save");
    client.sendAndResume("BGSAVE");

    assertThat(client.send("CONFIG SET appendonly no")).isEqualTo("+OK");

    assertThat(client.send("Q.INFO q")).contains("crash-loses since-snapshot");
  }

  @Test
  void turningAFailedAppendOnlyFileOffAcceptsTheNextWrite() throws Exception {
    persistence.start();
    disk.stickFor("mini-redis-save");
    client.sendAndResume("BGSAVE"); // the end of the file waits for it
    persistence.log().file().stopUntilNewBase(new IOException("No space left on device"));
    client.send("CONFIG SET stop-writes-on-bgsave-error no");
    assertThat(client.send("SET k 1")).startsWith("-MISCONF");

    assertThat(client.send("CONFIG SET appendonly no")).isEqualTo("+OK");

    assertThat(client.send("SET k 1")).isEqualTo("+OK");
  }

  @Test
  void saveWaitsForARewrite() throws Exception {
    persistence.start();
    client.send("SET a 1");
    disk.stickFor("mini-redis-save");
    assertThat(client.send("BGREWRITEAOF")).endsWith("started");
    assertThat(client.send("SAVE")).isEqualTo(LocalEngine.Client.HELD);
    disk.release();
    Await.until("it is saved", () -> client.send("SAVE").equals("+OK"));
    assertThat(persistence.info().saves()).isOne();
  }

  @Test
  void aScheduledSnapshotRunsBeforeADueRewrite() throws Exception {
    persistence.start();
    client.send("CONFIG SET auto-aof-rewrite-min-size 1");
    client.send("SET a " + "x".repeat(1000));
    local.engine.serverCron().tick();
    awaitQuiet();
    client.send("SET b " + "x".repeat(10_000));
    local.advance(java.time.Duration.ofMinutes(1));

    assertThat(persistence.saveLater()).isEqualTo(JobStart.SCHEDULED);
    awaitQuiet();
    awaitQuiet();
    assertThat(persistence.info().saves()).isOne();
  }

  @Test
  void aRejectedReloadKeepsTheData() throws Exception {
    persistence.start();
    client.send("SET a 1");
    disk.stickFor("mini-redis-save");
    client.sendAndResume("BGSAVE");
    assertThat(client.send("DEBUG LOADAOF")).startsWith("-ERR Error trying to load");
    assertThat(client.send("GET a")).isEqualTo("1");
  }

  @Test
  void aRejectedJobDoesNotChangeTheStartTimeOfTheOther() {
    try (SimulatedScheduler simulation = new SimulatedScheduler(1)) {
      PersistenceJobs work = new PersistenceJobs(simulation.newHost());
      work.reserve(Kind.SAVE);
      simulation.runFor(1);
      assertThat(work.reserve(Kind.REWRITE)).isFalse();
      assertThat(work.elapsedNanos()).isEqualTo(1_000_000);
    }
  }

  @Test
  void flushAllCancelsABackgroundSaveWithoutAFailure() throws Exception {
    persistence.start();
    client.send("SET a 1");
    client.send("CONFIG SET rdb-key-save-delay 2000000000");
    client.sendAndResume("BGSAVE");
    Await.until("it has begun", () -> local.engine.snapshotProgress().total() == 1);
    client.send("FLUSHALL");
    Await.until("it is cancelled", () -> !persistence.info().isSaving());
    assertThat(persistence.info().saves()).isZero();
    assertThat(persistence.info().lastSaveFailed()).isFalse();
    awaitQuiet();
    assertThat(persistence.info().saves()).as("the empty snapshot").isOne();
  }

  @Test
  void flushAllEmptiesTheSnapshot() throws Exception {
    persistence.start();
    client.send("SET a 1");
    persistence.trySave();
    client.send("FLUSHALL");
    assertThat(persistence.info().unsavedChanges()).isZero();
    client.send("DEBUG RELOAD NOSAVE");
    assertThat(client.send("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void flushAllInAScriptSavesAfterItsEnd() throws Exception {
    persistence.start();
    client.send("EVAL redis.call('flushall')redis.call('incr','a') 0");
    awaitQuiet();
    assertThat(client.send("DEBUG RELOAD NOSAVE")).isEqualTo("+OK");
    assertThat(client.send("GET a")).isEqualTo("1");
  }

  @Test
  void aScheduledFirstAppendOnlyFileCountsAsBeingWritten() throws Exception {
    client.send("CONFIG SET appendonly no");
    persistence.start();
    disk.stickFor("mini-redis-save");
    client.sendAndResume("BGSAVE");
    client.send("CONFIG SET appendonly yes");
    assertThat(persistence.log().isWritingFirstBase()).isTrue();
  }
}
