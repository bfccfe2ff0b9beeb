package io.miniredis.standalone;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings that do not fit are reported before the start, with values that do. */
class StartupChecksTest {
  private static final long MIB = 1 << 20;

  private static String memory(long heap, long machine) {
    return String.valueOf(StartupChecks.memory(heap * MIB, machine * MIB));
  }

  @Test
  void sufficientMemoryIsNotReported() {
    assertThat(memory(16, 128)).isEqualTo("null");
    assertThat(memory(700, 1024)).isEqualTo("null");
    assertThat(memory(200, 264)).isEqualTo("null");
    assertThat(StartupChecks.warmMemory(128 * MIB, 128 * MIB, 256 * MIB)).isNull();
  }

  @Test
  void tooSmallAHeap() {
    assertThat(memory(8, 1024))
        .isEqualTo(
            "the JVM's heap is limited to 8 MiB, too little to run: start it with at least"
                + " -Xmx16m");
    assertThat(memory(8, 32)).endsWith("-Xmx16m, on a machine or container of 96 MiB");
  }

  @Test
  void aHeapWithoutRoomForOtherMemory() {
    assertThat(memory(240, 256))
        .isEqualTo(
            "a heap of 240 MiB and about 64 MiB of off-heap memory exceed the 256 MiB of this machine or"
                + " container: give it more memory, or a smaller -Xmx");
  }

  @Test
  void aHeapWithoutRoomForAWarmJvm() {
    assertThat(StartupChecks.warmMemory(180 * MIB, 128 * MIB, 256 * MIB))
        .contains(
            "a heap of 180 MiB", "the container's memory limit of 256 MiB", "-Xmx128m or less");
  }

  @Test
  void aWritableDirectoryIsNotReported(@TempDir Path directory) {
    assertThat(StartupChecks.directory(directory)).isNull();
  }
}
