package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.RdbLoader;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the server's package, since it begins a snapshot by hand. */
class ProbabilisticInSnapshotsTest {
  @TempDir Path directory;
  private final LocalEngine local = new LocalEngine("rdbcompression no");
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  @ParameterizedTest
  @CsvSource({
    "BF.INSERT k CAPACITY 999999 ITEMS x, BF.ADD k y",
    "BF.INSERT k CAPACITY 999999 ITEMS x, BF.LOADCHUNK k 3 ab",
    "CF.INSERT k CAPACITY 999999 ITEMS x, CF.ADD k y",
    "CF.INSERT k CAPACITY 999999 ITEMS x, CF.DEL k x",
    "CMS.INITBYDIM k 99999 3, CMS.INCRBY k y 1",
    "TOPK.RESERVE k 1 99999 2 0.9, TOPK.ADD k y",
    "TOPK.RESERVE k 1 99999 2 0.9, TOPK.INCRBY k y 1"
  })
  @Tag("slow")
  void aWriteLeavesTheTablesOfAFilterOrSketchToTheSnapshot(String creation, String change)
      throws IOException {
    send(creation);
    String digest = send("DEBUG DIGEST");
    try (SnapshotFile snapshot =
        SnapshotFile.begin(local.engine, FunctionStore.NONE, false, () -> {})) {
      send(change);
      assertThat(send("DEBUG DIGEST")).isNotEqualTo(digest);
      var file = new LargeValuesInSnapshotsTest.Memory(() -> {});
      snapshot.write(file);
      assertHolds(file.bytes.toByteArray(), digest);
    }
  }

  private String send(String command) {
    String reply = client.send(command);
    assertThat(reply).as(command).doesNotStartWith("-WRONG").doesNotStartWith("-ERR unknown");
    return reply;
  }

  private void assertHolds(byte[] snapshot, String digest) throws IOException {
    Path file = directory.resolve("image.rdb");
    Files.write(file, snapshot);
    LocalEngine other = new LocalEngine();
    LocalEngine.Client reader = other.client();
    RdbLoader.load(other.engine, FunctionStore.NONE, Disk.real(), file, RdbLoader.Kind.BASE);
    assertThat(reader.send("DEBUG DIGEST")).isEqualTo(digest);
    other.close();
  }
}
