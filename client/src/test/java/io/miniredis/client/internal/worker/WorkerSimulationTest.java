package io.miniredis.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the {@link WorkerSimulation} with many seeds. A failure shows the last events of its seed;
 * {@code -Dseed=N -Dseeds=1} runs that one alone.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a fault may spin
class WorkerSimulationTest {
  private static final long FIRST_SEED = Long.getLong("seed", 1);
  private static final int SEEDS = Integer.getInteger("seeds", 10_000);
  private static final int TRACE_LINES = Integer.getInteger("trace", 60);

  @Test
  void everySeedFollowsTheWorkerRules() {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        WorkerSimulation simulation = new WorkerSimulation(seed, null);
        simulation.run();
        assertKeepsNoJob(simulation.worker);
      } catch (AssertionError | RuntimeException e) {
        List<String> trace = trace(seed);
        List<String> last = trace.subList(Math.max(1, trace.size() - TRACE_LINES), trace.size());
        throw new AssertionError(
            "seed %d: %s%n%s%n...%n%s".formatted(seed, e, trace.get(0), String.join("\n", last)),
            e);
      }
    }
  }

  @Test
  void aSeedRepeats() {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + 50; seed++) {
      assertThat(trace(seed)).hasSizeGreaterThan(1).isEqualTo(trace(seed));
    }
  }

  private static List<String> trace(long seed) {
    List<String> lines = new ArrayList<>();
    Throwable failure = catchThrowable(new WorkerSimulation(seed, lines::add)::run);
    lines.add(failure == null ? "the run is over" : "FAILED: " + failure);
    return lines;
  }

  private static void assertKeepsNoJob(WorkerState worker) {
    for (Field field : WorkerState.class.getDeclaredFields()) {
      field.setAccessible(true);
      try {
        if (field.get(worker) instanceof Collection<?> kept) {
          WorkerRules.rule(
              kept.stream().noneMatch(LeasedJob.class::isInstance),
              "an ended worker keeps jobs in " + field.getName());
        }
      } catch (IllegalAccessException e) {
        throw new LinkageError(e.getMessage(), e);
      }
    }
  }
}
