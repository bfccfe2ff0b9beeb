package io.miniredis.server.persistence.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskReserveTest {
  private static final String NO_SPACE = "No space left on device";

  private DiskReserve reserve;
  private Path file;

  @BeforeEach
  void fill(@TempDir Path directory) throws IOException {
    file = directory.resolve("reserve");
    reserve = new DiskReserve(Disk.real(), file, () -> {});
    assertThat(reserve.refill()).isEqualTo(DiskReserve.BYTES);
  }

  /** A write on a disk whose only free space is what the reserve has released. */
  private void write(int bytes) throws IOException {
    if (DiskReserve.BYTES - Files.size(file) < bytes) {
      throw new IOException(NO_SPACE);
    }
  }

  @Test
  void aWriteTakesLittleMoreThanItNeedsAndTheReserveGrowsBack() throws IOException {
    reserve.spendOn(() -> write(10_000), 0);

    assertThat(DiskReserve.BYTES - Files.size(file)).isBetween(10_000L, 20_000L);
    assertThat(reserve.refill()).isEqualTo(DiskReserve.BYTES).isEqualTo(Files.size(file));
  }

  @Test
  void aSnapshotFailsBeforeTheReserveIsEmptyButTheLogUsesAllOfItAndThenWaits() throws IOException {
    assertThatThrownBy(
            () -> reserve.spendOn(() -> write(DiskReserve.BYTES), DiskReserve.LAST_BYTES))
        .hasMessage(NO_SPACE);
    assertThat(file).hasSize(DiskReserve.LAST_BYTES);

    AtomicInteger attemptsWithoutReserve = new AtomicInteger();
    reserve.spendOrWait(() -> {
      if (Files.size(file) > 0 || attemptsWithoutReserve.incrementAndGet() < 2) {
        throw new IOException(NO_SPACE);
      }
    });
  }

  @Test
  void errorsOtherThanAFullDiskDoNotShrinkTheReserve() {
    assertThatThrownBy(() ->
            reserve.spendOrWait(() -> {
              throw new IOException("Input/output error");
            }))
        .hasMessage("Input/output error");
    assertThat(file).hasSize(DiskReserve.BYTES);
  }
}
