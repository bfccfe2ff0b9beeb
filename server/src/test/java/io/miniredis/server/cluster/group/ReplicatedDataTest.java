package io.miniredis.server.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import java.nio.ByteBuffer;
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
    ReplicationEntry entry =
        new ReplicationEntry(ReplicationEntry.Kind.START, 1, 0, ByteBuffer.allocate(MIB));

    while (!data.needsSnapshot(keepsLog)) {
      data.advance(entry);
    }

    assertThat(data.offset() / MIB).isEqualTo(keptMib + 1);
  }
}
