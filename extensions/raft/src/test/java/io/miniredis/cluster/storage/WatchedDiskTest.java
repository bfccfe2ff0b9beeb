package io.miniredis.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.cluster.testing.VolatileDisk;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests advance the clock inside disk operations, so that these appear to hang. */
class WatchedDiskTest {
  private static final int TIMEOUT_MILLIS = 1000;

  @TempDir Path directory;
  private final VolatileDisk real = new VolatileDisk();
  private final List<String> overdue = new ArrayList<>();
  private long nanos;
  private WatchedDisk disk;

  @BeforeEach
  void watch() throws IOException {
    disk = new WatchedDisk(real, Files.createDirectory(directory.resolve("log")), () -> nanos);
  }

  /** Advances the time in steps with a check each, and returns the result of the last. */
  private String pass(int steps, long millis) {
    String result = null;
    for (int i = 0; i < steps; i++) {
      nanos += millis * 1_000_000;
      result = disk.check(TIMEOUT_MILLIS);
    }
    return result;
  }

  @Test
  void everyKindOfDiskOperationIsReportedFromItsTimeoutUntilItEnds() throws IOException {
    Path file = directory.resolve("file");
    Path other = directory.resolve("other");
    real.beforeEachOperation(() -> {
      assertThat(pass(20, 50)).isNull();
      return overdue.add(pass(1, 50));
    });

    try (Disk.Appender out = disk.append(file)) {
      out.write(ByteBuffer.allocate(1));
      out.force();
    }
    disk.rename(file, other);
    disk.delete(other);
    disk.forceDirectory(directory);

    assertThat(overdue)
        .containsExactly(
            "write of " + file,
            "fsync of " + file,
            "renaming of " + file,
            "deletion of " + other,
            "fsync of " + directory);
    assertThat(pass(1, 50)).isNull();
  }

  @Test
  void aPauseOfTheProcessIsNotReportedAsAHangingDisk() throws IOException {
    disk.watch("fsync", directory, () -> assertThat(pass(3, 60_000)).isNull());
  }

  @Test
  void aFailedOperationIsNotReportedAsHanging() {
    real.beforeEachOperation(() -> Files.size(directory.resolve("missing")));
    assertThatThrownBy(() -> disk.forceDirectory(directory)).isInstanceOf(IOException.class);
    assertThat(pass(100, 50)).isNull();
  }

  @Test
  void onlyTheFsyncsOfTheLogAreMeasured() throws IOException {
    real.beforeEachOperation(() -> pass(1, 3));
    for (String name : List.of("log/1.log", "probe")) {
      try (Disk.Appender out = disk.append(directory.resolve(name))) {
        out.write(ByteBuffer.allocate(1));
        out.force();
      }
    }
    assertThat(disk.logFsyncs().toInfo())
        .contains("le2000=0,le4000=1,")
        .endsWith("count=1,usec=3000");
  }
}
