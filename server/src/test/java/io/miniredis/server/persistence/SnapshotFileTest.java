package io.miniredis.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotFileTest {
  @ParameterizedTest
  @CsvSource({
    "SET k v,",
    "HSETEX k EX 99 FIELDS 1 f v, use Redis 7.4 or newer: it has hashes with expiring fields",
    "ARSET k 5 v, use Redis 8.8 or newer: it has arrays",
    "XADD k * f v,",
    "XADD k IDMP p m * f v, use Redis 8.8 or newer: it has streams that use IDMP or XNACK",
    "SADDEX k EX 99 MEMBERS 1 m, use Redis 8.12 or newer: it has sets with expiring members"
  })
  void newerTypesNameTheRedisThatTheyNeed(String command, String reader, @TempDir Path directory)
      throws IOException {
    LocalEngine local = new LocalEngine();
    local.client().send(command);
    try (SnapshotFile snapshot =
            SnapshotFile.begin(local.engine, FunctionStore.NONE, false, () -> {});
        Disk.Appender out = Disk.real().append(directory.resolve("dump.rdb"))) {
      snapshot.write(out);
      assertThat(snapshot.oldestReader()).isEqualTo(reader);
    }
  }
}
