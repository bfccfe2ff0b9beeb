package io.miniredis.server.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.engine.clock.TimerQueue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClockAdvancerTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final AdjustableClock clock = new AdjustableClock(new ManualClock(0));
  private final Engine engine = LocalEngine.withClock(clock).engine;

  /** What an event loop has done by each of the next waits for it. */
  private final Deque<Runnable> loop = new ArrayDeque<>();

  @Test
  void waitsForATimerThatAnEventLoopHasTaken() {
    TimerQueue timers = engine.timerQueue();
    long start = clock.nanos();
    List<Long> seconds = new ArrayList<>();
    Runnable successor = () -> seconds.add((clock.nanos() - start) / SECOND);
    timers.add(start, () -> loop.add(() -> timers.add(start + 5 * SECOND, successor)));
    loop.add(() -> timers.runDue(start));

    new ClockAdvancer(() -> List.of(engine), clock, this::awaitLoop).advance(Duration.ofMinutes(1));

    assertThat(seconds).containsExactly(5L);
  }

  private void awaitLoop() {
    if (!loop.isEmpty()) {
      loop.remove().run();
    }
  }
}
