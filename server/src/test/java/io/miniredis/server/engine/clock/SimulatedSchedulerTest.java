package io.miniredis.server.engine.clock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SimulatedSchedulerTest {
  private final SimulatedScheduler simulation = new SimulatedScheduler(1);
  private final SimulatedScheduler.Host host = simulation.newHost();
  private final Scheduler.Loop loop = host.newLoop("loop");
  private final List<String> ran = new ArrayList<>();

  @AfterEach
  void close() {
    simulation.close();
  }

  private Runnable note(String name) {
    return () -> ran.add(name + "@" + host.ticker().millis());
  }

  @Test
  void timersRunAtTheirTimeUnlessCancelled() {
    loop.schedule(note("late"), 3_600_000);
    loop.schedule(note("early"), 10);
    loop.schedule(note("cancelled"), 20).cancel();
    loop.execute(note("now"));

    assertThat(simulation.runUntil(() -> ran.size() == 3, 3_599_999)).isFalse();
    assertThat(simulation.runUntil(() -> ran.size() == 3, 5000)).isTrue();

    assertThat(ran).containsExactly("now@0", "early@10", "late@3600000");
    assertThat(host.clock().millis()).isEqualTo(SimulatedScheduler.START + 3_600_000);
  }

  @Test
  void loopsInterleaveButKeepTheirOwnOrder() {
    Scheduler.Loop other = host.newLoop("other");
    for (int i = 10; i < 40; i++) {
      loop.execute(note("a" + i));
      other.execute(note("b" + i));
    }

    simulation.runFor(0);

    assertThat(ran).hasSize(60).filteredOn(name -> name.startsWith("a")).isSorted();
    assertThat(ran.subList(0, 30))
        .anyMatch(name -> name.startsWith("a"))
        .anyMatch(name -> name.startsWith("b"));
  }

  @Test
  void aPausedHostRunsItsTasksLate() {
    loop.execute(note("task"));
    loop.schedule(note("timer"), 10);
    simulation.newHost().newLoop("other").schedule(note("other"), 50);
    host.pause();
    simulation.runFor(100);
    host.resume();
    simulation.runFor(0);

    assertThat(ran).containsExactly("other@50", "task@100", "timer@100");
  }

  @Test
  void aCrashedHostAndAClosedLoopRunNothing() {
    Scheduler.OwnedLoop closed = simulation.newHost().newLoop("closed");
    for (Scheduler.Loop each : List.of(loop, closed)) {
      each.execute(note("task"));
      each.schedule(note("timer"), 10);
    }
    host.background().execute(note("job"));
    host.crash();
    closed.close();
    host.resume();
    loop.execute(note("later"));
    simulation.runFor(100);

    assertThat(ran).isEmpty();
  }

  @Test
  void aTaskThatWaitsFailsTheRun() {
    loop.execute(() -> simulation.runFor(1));

    assertThatThrownBy(() -> simulation.runFor(1)).hasMessageContaining("must not wait");
  }
}
