package io.miniredis.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.clock.Clock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimersOnDiskTest {
  private static final int JOBS = 100;

  private long nanos;
  private long nanosPerReading;
  private final LocalEngine local =
      LocalEngine.withClock(
          new Clock() {
            @Override
            public long millis() {
              return 1_700_000_000_000L + nanos / 1_000_000;
            }

            @Override
            public long nanos() {
              nanos += nanosPerReading;
              return nanos;
            }
          });
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void stop() {
    local.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowDiskShortensTheStepsAndLosesNoJob(boolean isOnDisk) {
    local.engine.memory().backlog().moveEverything(isOnDisk);
    for (int i = 0; i < JOBS; i++) {
      client.send("Q.PUT q job DELAY 1000");
    }
    nanos += 2_000_000_000L;
    nanosPerReading = 500_000;

    int steps = 0;
    for (; !client.send("Q.INFO q").contains("ready :" + JOBS + " "); steps++) {
      assertThat(steps).isLessThan(JOBS);
      local.engine.timerQueue().runDue(nanos);
    }

    assertThat(steps).isBetween(isOnDisk ? JOBS / 5 : 1, isOnDisk ? JOBS : 1);
  }
}
