package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.testing.TestLogs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventLoopCountTest {
  private static int choose(
      int ioThreads, int cores, long heapMib, long directMib, boolean poolPerLoop) {
    return EventLoopCount.choose(
        ioThreads, HeapLimits.ofEmbedded(heapMib << 20), cores, directMib << 20, poolPerLoop);
  }

  @ParameterizedTest
  @CsvSource({
    "1, 30, 16, false, 1",
    "3, 8000, 8000, true, 3",
    "64, 8000, 8000, true, 8",
    "64, 30, 8000, false, 2",
    "64, 90, 16, false, 2",
    "64, 700, 64, true, 4",
    "64, 700, 16, true, 1"
  })
  void theDefaultFitsTheCoresAndBothKindsOfMemory(
      int cores, long heapMib, long directMib, boolean poolPerLoop, int loops) {
    assertThat(choose(0, cores, heapMib, directMib, poolPerLoop)).isEqualTo(loops);
    assertThat(TestLogs.takeWarnings()).isEmpty();
  }

  @Test
  void aSettingThatFitsMayExceedTheDefault() {
    assertThat(choose(32, 2, 512, 512, true)).isEqualTo(32);
    assertThat(choose(4, 2, 90, 16, false)).isEqualTo(4);
    assertThat(TestLogs.takeWarnings()).isEmpty();
  }

  @Test
  void aSettingBeyondTheDirectMemoryGetsAWarning() {
    assertThat(choose(5, 64, 700, 64, true)).isEqualTo(5);
    assertThat(TestLogs.takeWarnings())
        .singleElement()
        .asString()
        .contains("io-threads 5 needs 80 MiB", "the limit is 64 MiB")
        .endsWith("Set io-threads to 4 or less, or raise -XX:MaxDirectMemorySize");
  }

  @Test
  void aSettingBeyondTheHeapGetsAWarning() {
    assertThat(choose(3, 64, 30, 8000, true)).isEqualTo(3);
    assertThat(TestLogs.takeWarnings())
        .singleElement()
        .asString()
        .endsWith("Set io-threads to 2 or less, or raise MiniRedis.Builder.heapLimit");
  }
}
