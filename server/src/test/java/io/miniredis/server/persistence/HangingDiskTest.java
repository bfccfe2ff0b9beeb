package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A disk that hangs completely cannot prevent a server from ending. */
@Timeout(120)
class HangingDiskTest {
  private static final long PATIENCE_MILLIS = 50;

  private final HangingDisk disk = new HangingDisk();

  /** The abandoned work then resumes, and takes locks. */
  private void releaseDisk() {
    disk.release();
    Await.until(
        "that work has ended",
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("mini-redis-end")));
  }

  @Test
  void theFinalSnapshotTimesOut() throws Exception {
    LocalEngine local = new LocalEngine("save 3600 1");
    Persistence persistence = local.persistenceOn(disk);
    persistence.start();
    local.client().send("SET a 1");
    disk.stickFor("");

    assertThat(persistence.saveAtEnd(PATIENCE_MILLIS)).isEqualTo(FinalSaveResult.STUCK);
    assertThat(persistence.end(PATIENCE_MILLIS)).isFalse();
    releaseDisk();
    local.close();
    assertThat(TestLogs.takeErrors()).anyMatch(line -> line.contains("nothing was written for 50"));
  }

  @Test
  void aTimedOutSnapshotDoesNotBlockTheAppendOnlyFile() throws Exception {
    LocalEngine local = new LocalEngine("appendonly yes", "save 3600 1");
    Persistence persistence = local.persistenceOn(disk);
    persistence.start();
    local.client().send("SET a 1");
    disk.stickFor("mini-redis-end"); // does not block the append-only file

    assertThat(persistence.saveAtEnd(PATIENCE_MILLIS)).isEqualTo(FinalSaveResult.STUCK);
    assertThat(persistence.end(10_000)).isFalse();
    assertThat(persistence.log().isAppending()).isFalse();
    releaseDisk();
    local.close();
    assertThat(TestLogs.takeErrors()).anyMatch(line -> line.contains("nothing was written for 50"));
  }

  @Test
  void theEndOfTheAppendOnlyFileTimesOut() throws Exception {
    LocalEngine local = new LocalEngine("appendonly yes", "save 3600 1");
    Persistence persistence = local.persistenceOn(disk);
    persistence.start();
    disk.stickFor("");
    local.client().send("SET a 1");

    persistence.disableSaveAtEnd();
    persistence.abandon(PATIENCE_MILLIS);
    assertThat(persistence.end(PATIENCE_MILLIS)).isFalse();
    releaseDisk();
    local.close();
    assertThat(TestLogs.takeErrors()).anyMatch(line -> line.contains("nothing was written for 50"));
  }

  @Test
  void aSlowDiskDoesNotTimeOut() throws Exception {
    LocalEngine local = new LocalEngine("save 3600 1");
    Persistence persistence = local.persistenceOn(disk);
    persistence.start();
    local.client().send("SET a 1");

    assertThat(persistence.saveAtEnd(10_000)).isEqualTo(FinalSaveResult.DONE);
    persistence.disableSaveAtEnd();
    assertThat(persistence.end(10_000)).isTrue();
    local.close();
  }
}
