package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapLimitsTest {
  private static final long MIB = 1 << 20;

  private static HeapLimits limits(long heapMib, String pool, long poolMib) {
    return HeapLimits.ofCapacity(HeapCapacity.of(heapMib * MIB, Map.of(pool, poolMib * MIB)));
  }

  @Test
  void everyHeapHasRoomForAllDataAndTheCopyOfOneElement() {
    long before = 0;
    for (long capacity = 5 * MIB; capacity < 1L << 38; capacity += capacity / 50) {
      HeapLimits limits = HeapLimits.ofCapacity(capacity);
      assertThat(limits.ceiling(MemoryPurpose.GROWTH) + limits.largestCopy())
          .isLessThanOrEqualTo(capacity);
      assertThat(limits.data())
          .isGreaterThan(before)
          .isLessThan(limits.ceiling(MemoryPurpose.GROWTH));
      assertThat(limits.ceiling(MemoryPurpose.REPLICATED))
          .isStrictlyBetween(limits.ceiling(MemoryPurpose.GROWTH), limits.hard());
      assertThat(limits.hard() + limits.ceiling(MemoryPurpose.GROWTH) / 8)
          .as("with gaps")
          .isLessThanOrEqualTo(capacity);
      before = limits.data();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "Tenured Gen, 42, 22", // Serial by default
    "Tenured Gen, 60, 34", // with a small young generation
    "PS Old Gen, 42, 22",
    "G1 Old Gen, 64, 32",
    "ZGC Old Generation, 64, 23",
    "ZHeap, 64, 23",
    "Shenandoah, 64, 28",
    "unknown, 64, 22"
  })
  void theDataOfAHeapOf64MibDependsOnItsCollector(String pool, long poolMib, long dataMib) {
    assertThat(limits(64, pool, poolMib).data() / MIB).isEqualTo(dataMib);
  }

  @Test
  void theMarginsOfASmallHeapDoNotGrowWithALargeOne() {
    assertThat(limits(800, "Tenured Gen", 784).data()).isGreaterThan(600 * MIB);
    assertThat(limits(16_000, "G1 Old Gen", 16_000).data()).isBetween(12_000 * MIB, 13_000 * MIB);
  }

  @ParameterizedTest
  @CsvSource({"120, 70, 23", "344, 241, 54", "800, 609, 86"})
  void theHeapsOfContainersHoldWhatTheGuideSays(long heapMib, long dataMib, long workingMib) {
    HeapLimits limits = limits(heapMib, "G1 Old Gen", heapMib);
    assertThat(limits.data() / MIB).isEqualTo(dataMib);
    assertThat((limits.hard() - limits.data()) / MIB).isEqualTo(workingMib);
  }

  @Test
  void aSmallHeapHasFewWorkers() {
    assertThat(HeapLimits.ofEmbedded(30 * MIB).workers(1)).isEqualTo(1);
    assertThat(HeapLimits.ofEmbedded(30 * MIB).workers(64)).isEqualTo(2);
    assertThat(HeapLimits.ofEmbedded(8000 * MIB).workers(64)).isEqualTo(64);
  }
}
