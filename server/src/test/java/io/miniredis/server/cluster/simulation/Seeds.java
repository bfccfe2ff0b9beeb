package io.miniredis.server.cluster.simulation;

import io.miniredis.server.testing.TestLogs;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Runs consecutive seeds, for {@code SimulationTest} and {@code
 * integration-tests/scripts/simulation}.
 */
final class Seeds {

  final Map<String, Long> counts = new TreeMap<>();
  private final long startNanos = System.nanoTime();
  private long simulatedMillis;
  private int runs;

  /** Runs COUNT seeds from FIRST on. A single one prints its trace. */
  public static void main(String[] arguments) {
    System.setProperty("slf4j.provider", TestLogs.class.getName());
    System.setProperty("slf4j.internal.verbosity", "WARN");
    long count = Long.parseLong(arguments[0]);
    long first = arguments.length > 1 ? Long.parseLong(arguments[1]) : 1;
    if (count == 1) {
      System.out.println("trace hash " + RandomRun.of(first, System.out::println).traceHash());
      return;
    }
    Seeds seeds = new Seeds();
    int failures = 0;
    for (long seed = first; seed < first + count; seed++) {
      try {
        seeds.add(RandomRun.of(seed, null));
      } catch (AssertionError | RuntimeException e) {
        failures++;
        System.out.println(describe(seed, e));
      }
      if ((seed - first + 1) % 100 == 0) {
        System.out.println("Up to seed " + seed + ": " + seeds);
      }
    }
    seeds.counts.forEach((name, times) -> System.out.println(times + "\t" + name));
    System.out.println(seeds + "; " + failures + " seeds have failed");
    System.exit(failures == 0 ? 0 : 1);
  }

  /** Runs a seed. If that fails, it runs it again for the end of its trace. */
  void run(long seed) {
    try {
      add(RandomRun.of(seed, null));
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          describe(seed, e) + "\n" + Trace.endOf(reader -> RandomRun.of(seed, reader)), e);
    }
  }

  private void add(RandomRun.Result result) {
    runs++;
    simulatedMillis += result.millis();
    result.counts().forEach((name, times) -> counts.merge(name, times, Long::sum));
  }

  private static String describe(long seed, Throwable failure) {
    return "Seed "
        + seed
        + " fails "
        + failure.getMessage()
        + "\n  For its trace: integration-tests/scripts/simulation 1 "
        + seed;
  }

  double seconds() {
    return (System.nanoTime() - startNanos) / 1e9;
  }

  @Override
  public String toString() {
    double hours = simulatedMillis / 3_600_000.0;
    return String.format(
        Locale.ROOT,
        "%d seeds have passed in %.0f seconds: %.1f simulated hours, %.1f per minute",
        runs,
        seconds(),
        hours,
        hours * 60 / seconds());
  }
}
