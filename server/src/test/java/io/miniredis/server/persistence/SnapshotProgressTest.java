package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.DiscardingAppender;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The progress and cost of snapshots in INFO. */
class SnapshotProgressTest {
  private static final int KEYS = 20_000;

  private final LocalEngine local = new LocalEngine();
  private final LocalEngine.Client client = local.client();
  private int looks;

  @AfterEach
  void close() {
    local.close();
  }

  private long info(String field) {
    return client
        .send("INFO everything")
        .lines()
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Math.round(Double.parseDouble(line.substring(field.length() + 1))))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theBufferForCompressedBytesCountsAsMemoryOfTheSnapshot() throws Exception {
    client.send("SETRANGE k 400000 x");
    try (SnapshotFile snapshot =
        SnapshotFile.begin(local.engine, FunctionStore.NONE, false, () -> {})) {
      snapshot.write(new DiscardingAppender());
      assertThat(info("current_cow_size")).isBetween(400_000L, 800_000L);
    }
    assertThat(info("current_cow_size")).isZero();
  }

  @Test
  void progressDuringAndAfterASnapshot() throws Exception {
    for (int i = 0; i < KEYS; i++) {
      client.send("SET key" + i + " a-value-of-some-bytes");
    }
    assertThat(info("total_forks")).isZero();
    long[] before = {0};
    try (SnapshotFile snapshot =
        SnapshotFile.begin(local.engine, FunctionStore.NONE, false, () -> {})) {
      snapshot.write(
          new DiscardingAppender() {
            @Override
            public void write(ByteBuffer bytes) {
              bytes.position(bytes.limit());
              if (looks++ % 20 == 5) {
                assertThat(info("current_save_keys_total")).isEqualTo(KEYS);
                assertThat(info("current_save_keys_processed")).isBetween(before[0], (long) KEYS);
                assertThat(info("current_fork_perc")).isBetween(0L, 100L);
                before[0] = info("current_save_keys_processed");
              }
              for (int i = 0; i < 100; i++) {
                client.send("SET key" + (looks * 31 + i * 7919) % KEYS + " changed");
              }
            }
          });
    }
    assertThat(before[0]).as("it was seen at work").isPositive();
    assertThat(info("current_save_keys_total")).isZero();
    assertThat(info("current_cow_peak")).isZero();
    assertThat(info("rdb_last_cow_size")).as("bytes that were kept aside").isPositive();
    assertThat(info("aof_last_cow_size")).isZero();
    assertThat(info("total_forks")).isEqualTo(1);
  }
}
