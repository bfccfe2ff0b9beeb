package io.miniredis.server.engine.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.clock.Clock;
import org.junit.jupiter.api.Test;

class CpuTimeEstimatorTest {
  private static final long MILLI = 1_000_000;

  private long now;
  private long cpu;
  private final Clock clock =
      new Clock() {
        @Override
        public long millis() {
          return now / MILLI;
        }

        @Override
        public long nanos() {
          return now;
        }

        @Override
        public long threadCpuNanos() {
          return cpu;
        }
      };
  private final CpuTimeEstimator cpuTimeEstimator = new CpuTimeEstimator(clock);

  @Test
  void aCommandThatRanAllTheTimeHasItsDuration() {
    cpuTimeEstimator.update(now);
    pass(50, 50);
    assertThat(cpuTimeEstimator.estimate(50 * MILLI)).isEqualTo(50 * MILLI);
  }

  @Test
  void timeWithoutCpuIsLeftOut() {
    cpuTimeEstimator.update(now);
    pass(50, 20);
    assertThat(cpuTimeEstimator.estimate(50 * MILLI)).isEqualTo(20 * MILLI);
  }

  @Test
  void idleTimeBeforeTheCommandIsNotTheCommands() {
    cpuTimeEstimator.update(now);
    pass(5, 0);
    pass(50, 50);
    assertThat(cpuTimeEstimator.estimate(50 * MILLI)).isEqualTo(50 * MILLI);
  }

  @Test
  void shortCommandsAreNotMeasured() {
    cpuTimeEstimator.update(now);
    pass(9, 9);
    assertThat(cpuTimeEstimator.estimate(9 * MILLI)).isZero();
  }

  @Test
  void nothingIsEstimatedWithoutAReading() {
    pass(50, 50);
    assertThat(cpuTimeEstimator.estimate(50 * MILLI)).isZero();
  }

  private void pass(long millis, long cpuMillis) {
    now += millis * MILLI;
    cpu += cpuMillis * MILLI;
  }
}
