package io.miniredis.server.command.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.command.shared.MemoryBreakdown;
import org.junit.jupiter.api.Test;

class MemoryReportTest {
  private static final long MB = 1 << 20;

  private static String report(long used, long peak, long clientBytes, long limit, long maxHeap) {
    MemoryBreakdown memory =
        new MemoryBreakdown(used, peak, MB, clientBytes, used, 0, used, used, used, 64 * MB);
    return MemoryReport.of(memory, limit, maxHeap, "-Xmx", 2);
  }

  @Test
  void allIsWell() {
    assertThat(report(10 * MB, 12 * MB, 2000, 0, 100 * MB)).contains("No memory issues");
    assertThat(report(MB, 900 * MB, 2000, 0, 100 * MB)).contains("Too little");
  }

  @Test
  void moreWasInUseOnce() {
    assertThat(report(10 * MB, 20 * MB, 2000, 0, 100 * MB)).contains("Peak memory usage");
  }

  @Test
  void theLimitIsNear() {
    assertThat(report(10 * MB, 10 * MB, 2000, 11 * MB, 100 * MB))
        .contains("above 90% of maxmemory");
  }

  @Test
  void theHeapIsSmall() {
    assertThat(report(10 * MB, 10 * MB, 2000, 0, 15 * MB)).contains("-Xmx");
    assertThat(report(10 * MB, 10 * MB, 2000, 100 * MB, 100 * MB)).contains("-Xmx");
  }

  @Test
  void clientsTakeMuch() {
    assertThat(report(10 * MB, 10 * MB, MB, 0, 100 * MB)).contains("CLIENT LIST");
  }
}
