package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.keyspace.SnapshotMemory;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A snapshot that lacks memory is no failure of the disk: writes continue, and it is repeated. */
class AbortedSnapshotTest {
  private static final int KEYS = 1100;
  private static final String VALUE = " " + "x".repeat(5000);

  private final LocalEngine local =
      LocalEngine.withManualTicker(
          HeapLimits.ofEmbedded(8 << 20), "save 100000 100000", "rdbcompression no");
  private final LocalEngine.Client client = local.client();
  private final Persistence persistence = local.persistenceOn(new CrashingDisk());

  @ParameterizedTest
  @CsvSource({
    "BGSAVE, rdb_last_bgsave_status",
    "BGREWRITEAOF, aof_last_bgrewrite_status",
    "CONFIG SET appendonly yes, aof_last_bgrewrite_status"
  })
  @Tag("slow")
  void aBackgroundJobIsRetried(String command, String status) throws IOException {
    startSlow();
    assertThat(client.sendAndResume(command)).startsWith("+");

    SnapshotMemory aborted = overwriteUntilAborted();
    awaitInfo(status + ":err");
    String reply = client.send("DEL 1");
    // The tick that aborts a rewrite may also begin its retry, for which writes wait.
    if (aborted.equals(local.engine.snapshotLimiter().current())) {
      assertThat(reply).isEqualTo(":1");
    } else {
      assertThat(reply).isIn(":1", LocalEngine.Client.HELD);
    }

    client.send("CONFIG SET rdb-key-save-delay 0");
    Await.until("the end", () -> persistence.jobs.current() == PersistenceJobs.Kind.NONE);
    local.advance(Duration.ofSeconds(5));
    local.engine.serverCron().tick();
    awaitInfo(status + ":ok");
    end();
  }

  @Test
  @Tag("slow")
  void saveTriesAgainWhileWritesWait() throws IOException {
    startSlow();
    CompletableFuture<Boolean> saved = CompletableFuture.supplyAsync(persistence::saveWhenIdle);

    SnapshotMemory aborted = overwriteUntilAborted();
    Await.until("the retry", () -> !aborted.equals(local.engine.snapshotLimiter().current()));
    assertThat(client.send("DEL 1")).isEqualTo(LocalEngine.Client.HELD);

    local.client().send("CONFIG SET rdb-key-save-delay 0");
    assertThat(saved.join()).isTrue();
    assertThat(client.send("DEL 1")).isEqualTo(":1");
    end();
  }

  private void startSlow() throws IOException {
    persistence.prepare();
    persistence.start();
    for (int i = 0; i < KEYS; i++) {
      assertThat(client.send("SET " + i + VALUE)).isEqualTo("+OK");
    }
    client.send("CONFIG SET rdb-key-save-delay 100000000");
  }

  /** A wait may end by itself: the append-only file's buffer takes room until it is written. */
  private SnapshotMemory overwriteUntilAborted() {
    awaitInfo("current_save_keys_total:" + KEYS);
    SnapshotMemory snapshot = local.engine.snapshotLimiter().current();
    for (int i = 0; !snapshot.isStopped(); i++) {
      assertThat(i).isLessThan(100 * KEYS);
      if (client.send("SET " + i % KEYS + VALUE).equals(LocalEngine.Client.HELD)) {
        local.advance(Duration.ofSeconds(1));
        local.engine.serverCron().tick();
      }
    }
    Await.until(
        "the warning",
        () -> TestLogs.takeWarnings().stream().anyMatch(w -> w.contains("snapshot was aborted")));
    return snapshot;
  }

  private void awaitInfo(String line) {
    Await.until(line, () -> client.send("INFO persistence").contains(line));
  }

  private void end() {
    assertThat(persistence.end()).isTrue();
    local.close();
  }
}
