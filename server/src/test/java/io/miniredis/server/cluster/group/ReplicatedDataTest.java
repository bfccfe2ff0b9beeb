package io.miniredis.server.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.group.ReplicationEntry.Kind;
import io.miniredis.server.testing.TestServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicatedDataTest {
  private static final int MIB = 1 << 20;

  @RegisterExtension final TestServer server = new TestServer();

  @ParameterizedTest
  @CsvSource({"64mb, false, 64", "64mb, true, 1024", "1gb, true, 8192"})
  void aFollowerThatCatchesUpPostponesASnapshotButNotForEver(
      String setting, boolean keepsLog, long keptMib) {
    server.client().send("CONFIG", "SET", "cluster-snapshot-log-size", setting);
    ReplicatedData data = RaftSnapshots.dataOf(server.parts());
    ReplicationEntry entry = new ReplicationEntry(Kind.START, 1, 0, ByteBuffer.allocate(MIB));

    while (!data.needsSnapshot(keepsLog)) {
      data.advance(entry);
    }

    assertThat(data.offset() / MIB).isEqualTo(keptMib + 1);
  }

  @ParameterizedTest
  @CsvSource({
    "64mb, 0, 65536",
    "64mb, 50, 65536",
    "64mb, 2048, 32768", // batches count only by their bytes
    "4mb, 50, 65536",
    "1gb, 50, 1048576"
  })
  void aSnapshotIsDueAfterEnoughBytesOrEnoughEntries(String setting, int bytes, long entries) {
    server.client().send("CONFIG", "SET", "cluster-snapshot-log-size", setting);
    ReplicatedData data = RaftSnapshots.dataOf(server.parts());
    ReplicationEntry entry = new ReplicationEntry(Kind.START, 1, 0, ByteBuffer.allocate(bytes));

    for (long i = 0; i < entries; i++) {
      data.advance(entry);
    }
    assertThat(data.needsSnapshot(false)).isFalse();
    data.advance(entry);
    assertThat(data.needsSnapshot(false)).isTrue();
  }

  @Test
  void entriesThatARestartOrReloadReplaysCountOnce() throws IOException {
    ReplicatedData data = RaftSnapshots.dataOf(server.parts());
    ReplicationEntry entry = new ReplicationEntry(Kind.START, 1, 0, ByteBuffer.allocate(0));
    ByteBuffer stored = ByteBuffer.wrap(entry.toBytes());

    for (int reloads = 0; reloads < 2; reloads++) {
      data.reload(() -> {
        for (int i = 0; i < 65536; i++) {
          data.entry(stored);
        }
      });
      assertThat(data.needsSnapshot(false)).isFalse();
    }

    data.advance(entry);
    assertThat(data.needsSnapshot(false)).isTrue();
  }
}
