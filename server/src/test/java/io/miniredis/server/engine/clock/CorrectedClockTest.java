package io.miniredis.server.engine.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CorrectedClockTest {
  private static final long START = 1_700_000_000_000L;

  private final ManualClock machine = new ManualClock(START);
  private final CorrectedClock clock = new CorrectedClock(machine);

  @ParameterizedTest
  @ValueSource(longs = {1000, -1000, 7_200_000, -7_200_000})
  void noReadingShowsAJumpUntilItIsAccepted(long jump) {
    machine.advance(Duration.ofMillis(10));
    machine.adjust(Duration.ofMillis(jump));
    assertThat(clock.millis()).isEqualTo(START + 10);
    machine.adjust(Duration.ofMillis(jump));
    assertThat(clock.micros()).isEqualTo((START + 10) * 1000);

    clock.correct(0, clock.jumps());

    assertThat(clock.millis()).isEqualTo(START + 10 + 2 * jump);
  }

  @Test
  void aPauseOfTheProcessIsNoJump() {
    machine.advance(Duration.ofHours(1));

    assertThat(clock.millis()).isEqualTo(START + 3_600_000);
    assertThat(clock.jumps()).isZero();
  }

  @Test
  void aVerdictDoesNotApplyToALaterJump() {
    long jumps = clock.jumps();
    machine.adjust(Duration.ofHours(1));
    assertThat(clock.millis()).isEqualTo(START);

    clock.correct(0, jumps);

    assertThat(clock.millis()).isEqualTo(START);
  }
}
