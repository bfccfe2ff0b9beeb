package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.keyspace.SnapshotAbortedException;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.persistence.disk.DiscardingAppender;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import io.miniredis.server.testing.TestLogs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Snapshots of a full server of 8 MiB, whose writer stands still at the beginning of the file. */
class SnapshotPriorityTest {
  private static final int MB = 1 << 20;
  private static final int KEYS = 300;
  private static final String HELD = LocalEngine.Client.HELD;
  private static final String VALUE = " " + "x".repeat(10_000);
  private static final String CHANGE_ALL =
      "EVAL for\ti=0,299\tdo\tredis.call('setrange',i,0,'y')\tend\treturn\t1 0";

  private final LocalEngine local =
      LocalEngine.withManualTicker(HeapLimits.ofEmbedded(8 * MB), "rdbcompression no");
  private final MemoryBudget budget = local.engine.memory();
  private final LocalEngine.Client client = local.client();
  private long heldByOthers;

  @BeforeEach
  void fill() {
    budget.includeWorking(() -> heldByOthers);
    assertThat(client.send("SETRANGE large 1900000 x")).isEqualTo(":1900001");
    for (int i = 0; i < KEYS; i++) {
      assertThat(client.send("SET " + i + VALUE)).isEqualTo("+OK");
    }
    budget.recount();
    heldByOthers = budget.room(MemoryPurpose.WORKING) - (budget.hardLimit() - budget.heapLimit());
  }

  @AfterEach
  void close() {
    local.close();
  }

  @Test
  void theNextSnapshotHoldsWritesForAsLongAsItsWriterMakesProgress() throws IOException {
    abort(false);

    write(
        false,
        () -> {
          overwriteUntilHeld();
          pass(Duration.ofSeconds(9));
          assertThat(local.client().send("DEL 1")).isEqualTo(HELD);
          assertThat(local.client().send("STRLEN 1")).isEqualTo(":10000");
        });

    assertThat(client.send("DEL 1")).isEqualTo(":1");
  }

  @Test
  void aStalledWriterLosesItsPriority() {
    abort(false);

    assertIsAborted(
        false,
        () -> {
          overwriteUntilHeld();
          pass(Duration.ZERO);
          pass(Duration.ofSeconds(10));
          assertThat(client.send("DEL 1")).isEqualTo(":1");
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {CHANGE_ALL, "SETRANGE large 0 y", "MULTI; SETRANGE large 0 y; EXEC"})
  void aWriteWhoseCopiesMayNotFitWaitsWhileOthersRun(String commands) throws IOException {
    abort(false);

    write(
        false,
        () -> {
          String reply = "";
          for (String command : commands.split("; ")) {
            reply = client.send(command);
          }
          assertThat(reply).isEqualTo(HELD);
          assertThat(local.client().send("SET small v")).isEqualTo("+OK");
        });
  }

  @Test
  void priorityEndsWithASuccess() throws IOException {
    abort(false);
    write(false, () -> {});

    abort(false);
  }

  @Test
  void aRewriteKeepsItsClaimWhenASaveComesFirst() throws IOException {
    abort(true);
    write(false, () -> {});

    write(true, () -> assertThat(client.send(CHANGE_ALL)).isEqualTo(HELD));
  }

  @Test
  void aCacheEvictsForTheCopiesAndKeepsThreeQuarters() throws IOException {
    client.send("DEL large");
    for (int i = KEYS; budget.stored() < 6 * MB - 100_000; i++) {
      client.send("SET " + i + VALUE);
      budget.recount();
    }
    heldByOthers = 0;
    client.send("CONFIG SET maxmemory 6mb maxmemory-policy allkeys-random");
    long full = budget.stored();

    write(
        false,
        () -> {
          overwriteUntilHeld();
          for (int tick = 0; tick < 8; tick++) {
            pass(Duration.ZERO);
            local.client().send("SET small v");
          }
        });

    // The keys that it picks decide whether the first round of eviction is enough.
    assertThat(budget.stored()).isBetween(9L * MB / 2 - 20_000, full - MB / 4);
  }

  private void overwriteUntilHeld() {
    for (int i = 0; !client.send("SET " + i + VALUE).equals(HELD); i++) {
      assertThat(i).isLessThan(KEYS);
    }
  }

  private void pass(Duration time) {
    local.advance(time);
    local.engine.serverCron().tick();
  }

  private void abort(boolean isBase) {
    assertIsAborted(isBase, () -> assertThat(client.send(CHANGE_ALL)).isEqualTo(":1"));
  }

  private void assertIsAborted(boolean isBase, Runnable whileStuck) {
    assertThatThrownBy(() -> write(isBase, whileStuck))
        .isInstanceOf(SnapshotAbortedException.class);
    assertThat(TestLogs.takeWarnings()).anyMatch(line -> line.contains("snapshot was aborted"));
  }

  private void write(boolean isBase, Runnable whileStuck) throws IOException {
    try (SnapshotFile snapshot =
        SnapshotFile.begin(local.engine, FunctionStore.NONE, isBase, () -> {})) {
      snapshot.write(
          new DiscardingAppender() {
            private boolean hasRun;

            @Override
            public void write(ByteBuffer bytes) {
              if (!hasRun) {
                hasRun = true;
                whileStuck.run();
              }
            }
          });
    }
  }
}
