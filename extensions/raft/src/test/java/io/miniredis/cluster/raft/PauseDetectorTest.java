package io.miniredis.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PauseDetectorTest {
  private final List<String> log = new ArrayList<>();
  private long now;
  private long collected;
  private final PauseDetector detector =
      new PauseDetector(1000, () -> now, () -> collected, log::add);

  private boolean checkAfter(long millis) {
    now += millis;
    return detector.check();
  }

  @Test
  void aPauseExplainsALostQuorumForOneElectionTimeout() {
    assertThat(checkAfter(500)).isFalse();
    assertThat(checkAfter(950)).isTrue();
    assertThat(checkAfter(500)).isTrue();
    assertThat(checkAfter(500)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1200, garbage collector", "20, CPU limit"})
  void theLogNamesThePauseAndItsLikelyCause(long collectorMillis, String cause) {
    collected = collectorMillis;
    checkAfter(1234);
    checkAfter(100);
    assertThat(log).singleElement().asString().contains("paused for about 1234 ms", cause);
  }
}
