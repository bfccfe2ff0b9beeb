package io.miniredis.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessStatsTest {
  @Test
  void readsMemoryAndCpuTimeOfThisProcess() {
    ProcessStats figures = ProcessStats.read();
    assertThat(ProcessStats.residentBytes()).isGreaterThan(10_000_000);
    assertThat(figures.userSeconds()).isGreaterThanOrEqualTo(0);
    assertThat(figures.systemSeconds()).isGreaterThanOrEqualTo(0);
    assertThat(ProcessStats.machineBytes()).isGreaterThanOrEqualTo(0);
  }
}
