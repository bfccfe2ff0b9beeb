package io.miniredis.cluster.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that name a member on IPv6 open, whether they have brackets or not. */
class StoredPeersTest {
  private static final NodeAddress ADDRESS = new NodeAddress("::1", 7000);
  private static final PeerId STORED = new PeerId("[~~1]~7000@17000", 17000);
  private static final PeerId PEER = new PeerId("~~1~7000@17000", 17000);

  @TempDir Path directory;
  private final Disk disk = Disk.real();

  @ParameterizedTest
  @ValueSource(strings = {"[::1]:7000@17000", "::1:7000@17000"})
  void theMemberFile(String address) throws IOException {
    String text =
        String.join(
            "\n",
            "format 2",
            "address " + address,
            "group g",
            "initial-members " + address,
            "floor-index 0",
            "floor-term 0",
            "synced-index 0",
            "term 1",
            "vote " + address.replace(':', '~') + ":17000\n");
    Path file = Files.write(directory.resolve("member"), Checksums.sign(text.getBytes(UTF_8)));

    MemberFile member = MemberFile.read(disk, file, error -> {});

    assertThat(member.identity().address()).isEqualTo(ADDRESS);
    assertThat(member.identity().initialMembers()).containsExactly(ADDRESS);
    assertThat(member.getVotedFor()).isEqualTo(PEER);
  }

  @Test
  void theLog() throws IOException {
    RaftLogStorage.create(disk, directory);
    LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(1, 1));
    entry.setPeers(List.of(STORED));
    entry.setOldPeers(List.of(STORED));
    RaftLogStorage written = openLog();
    written.appendEntry(entry);
    written.shutdown();

    RaftLogStorage log = openLog();
    LogEntry read = log.getEntry(1);
    log.shutdown();

    assertThat(read.getPeers()).containsExactly(PEER);
    assertThat(read.getOldPeers()).containsExactly(PEER);
  }

  @Test
  void aSnapshot() throws IOException {
    var snapshots =
        new RaftSnapshotStorage(
            new WatchedDisk(disk, directory.resolve("log"), System::nanoTime),
            directory.resolve("snapshots"),
            error -> {});
    snapshots.init(null);
    try (SnapshotWriter writer = snapshots.create()) {
      Files.createFile(Path.of(writer.getPath(), RaftSnapshotStorage.DATA_FILE));
      writer.addFile(RaftSnapshotStorage.DATA_FILE);
      writer.saveMeta(
          SnapshotMeta.newBuilder()
              .setLastIncludedIndex(1)
              .setLastIncludedTerm(1)
              .addPeers(STORED.toString())
              .build());
    }

    try (SnapshotReader reader = snapshots.open()) {
      assertThat(reader.load().getPeersList()).containsExactly(PEER.toString());
    }
  }

  private RaftLogStorage openLog() {
    var identity = new MemberIdentity(ADDRESS, "g", List.of(), new LogId());
    var member = new MemberFile(disk, directory.resolve("member"), identity, error -> {});
    var options = new LogStorageOptions();
    options.setConfigurationManager(new ConfigurationManager());
    var log = new RaftLogStorage(disk, directory, member, error -> {});
    assertThat(log.init(options)).isTrue();
    return log;
  }
}
