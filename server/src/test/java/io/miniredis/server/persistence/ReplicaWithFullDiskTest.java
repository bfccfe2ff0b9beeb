package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replica cannot refuse its master's writes while its append-only file fails. */
@Timeout(120)
class ReplicaWithFullDiskTest {
  private static final int HEAP = 16 << 20;

  private volatile boolean isFull;
  private final MiniRedis master = MiniRedis.start();
  private final TestClient client = new TestClient(master.port());
  private final LocalEngine replica =
      new LocalEngine(HeapLimits.ofEmbedded(HEAP), "appendonly yes", "save ");
  private final CrashingDisk disk =
      new CrashingDisk() {
        @Override
        public Appender append(Path file) throws IOException {
          return new ForwardingAppender(super.append(file)) {
            @Override
            public void write(ByteBuffer bytes) throws IOException {
              if (isFull) {
                throw new IOException("No space left on device");
              }
              super.write(bytes);
            }
          };
        }
      };
  private final Persistence persistence = replica.persistenceOn(disk);

  @AfterEach
  void close() {
    replica.engine.end();
    persistence.end();
    client.close();
    master.close();
    TestLogs.takeErrors(); // the full disk
    replica.engine.tasks().close(60_000);
  }

  private void await(String description, BooleanSupplier condition) {
    Await.until(
        description,
        () -> {
          replica.clock.advance(Duration.ofSeconds(1));
          replica.engine.serverCron().tick();
          return condition.getAsBoolean();
        });
  }

  private boolean isFsynced() {
    return client.send("WAITAOF", "0", "1", "20").equals("[:0 :1]");
  }

  @Test
  @Tag("slow")
  void itFollowsWithinItsHeapAcknowledgesNoFsyncAndRewritesTheFileWhenThereIsRoom()
      throws IOException {
    persistence.start();
    replica.parts().replication().start();
    replica.client().send("REPLICAOF 127.0.0.1 " + master.port());
    await("it has the data", () -> client.send("WAIT", "1", "20").equals(":1"));
    client.send("SET", "k", "first");
    await("it has fsynced", this::isFsynced);

    isFull = true;
    String value = "v".repeat(100_000);
    for (int written = 0; written < HEAP; written += value.length()) {
      client.send("SET", "k", value);
      assertThat(client.send("WAIT", "1", "0")).isEqualTo(":1");
      assertThat(replica.engine.changeLog().heapBytes()).isLessThan(HEAP / 4);
    }
    client.send("SET", "k", "last");

    assertThat(isFsynced()).isFalse();
    assertThat(replica.client().send("INFO persistence")).contains("aof_last_write_status:err");
    assertThat(TestLogs.takeWarnings())
        .anyMatch(line -> line.contains("No space left on device. This replica goes on in memory"));

    isFull = false;
    await("it has fsynced", this::isFsynced);

    assertThat(replica.client().send("DEBUG LOADAOF")).isEqualTo("+OK");
    assertThat(replica.client().send("GET k")).isEqualTo("last");
    assertThat(client.send("INFO", "stats")).contains("sync_full:1");
  }
}
