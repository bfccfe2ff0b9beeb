package io.miniredis.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica stores the backlog of its master, whatever its own limits are. */
@Tag("slow")
class BacklogReplicaTest extends ReplicationTestBase {
  @Test
  void aReplicaWithoutFilesLoadsASnapshotOfThreeTimesItsHeap(@TempDir Path directory) {
    MiniRedis master = server("dir " + directory, "maxmemory 4mb", "rdbcompression no");
    String payload = "x".repeat(32 << 10);
    for (int i = 0; i < 24 * 32; i++) {
      master.execute("Q.PUT", "q", payload);
    }
    MiniRedis replica = closing(builder("queue-disk-limit 0").heapLimit(8 << 20).start());

    run(replica, "REPLICAOF 127.0.0.1 " + master.port());

    awaitInStep(replica, master);
    assertThat(digest(replica)).isEqualTo(digest(master));
    assertThat(info(replica, "queue_disk_jobs")).isNotEqualTo("0");
  }
}
