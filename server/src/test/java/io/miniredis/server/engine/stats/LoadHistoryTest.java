package io.miniredis.server.engine.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.Config;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.engine.stats.LoadHistory.Sample;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {
  private final ManualClock clock = new ManualClock(5000);
  private final LoadHistory history =
      new LoadHistory(
          clock,
          time -> new Sample(time, 0, 0, 0, 0, 0, 0, 0, 0, false),
          new SlowCommandRecorder(new Config(), clock));

  @Test
  void itKeepsAQuarterOfAnHourAndThinsOutAllButTheLastMinute() {
    history.start();
    tickFor(Duration.ofHours(1));

    long now = clock.millis();
    assertThat(history.samples()).hasSizeBetween(220, 235);
    assertThat(now - history.samples().get(0).time()).isBetween(895_000L, 900_000L);
    assertThat(history.samples()).filteredOn(sample -> now - sample.time() < 60_000).hasSize(60);
  }

  @Test
  void itRecordsNothingUntilItIsStarted() {
    tickFor(Duration.ofMinutes(1));

    assertThat(history.samples()).map(Sample::time).containsExactly(clock.millis());
  }

  private void tickFor(Duration span) {
    for (long second = 0; second < span.toSeconds(); second++) {
      clock.advance(Duration.ofSeconds(1));
      history.tick();
    }
  }
}
