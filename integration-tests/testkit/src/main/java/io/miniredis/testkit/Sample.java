package io.miniredis.testkit;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The short form of a long test. With {@code -Dsample=N}, a table runs every Nth case, and {@code
 * -Dseed} decides which; a loop runs an Nth of its rounds. Without it, everything runs.
 */
public final class Sample {
  private Sample() {}

  /** The cases that run; at least one, if there is any. */
  public static <T> Stream<T> of(Stream<T> cases) {
    return of(cases.toList(), step(), Long.getLong("seed", 1));
  }

  static <T> Stream<T> of(List<T> cases, int step, long seed) {
    int first = Math.floorMod(seed, Math.max(1, Math.min(step, cases.size())));
    return IntStream.iterate(first, i -> i < cases.size(), i -> i + step).mapToObj(cases::get);
  }

  /** The lines of a table that run, as arguments of a test. A {@code |} separates the columns. */
  public static Stream<String[]> rows(String table) {
    return of(table.lines()).map(line -> line.split(" +\\| ", -1));
  }

  /** Whether a case runs that is in no table. */
  public static boolean includes(String name) {
    return Math.floorMod(name.hashCode() + Long.getLong("seed", 1), step()) == 0;
  }

  /** How many of these rounds run; at least one. */
  public static int count(int rounds) {
    return count(rounds, step());
  }

  static int count(int rounds, int step) {
    return (rounds + step - 1) / step;
  }

  private static int step() {
    int step = Integer.getInteger("sample", 1);
    if (step < 1) {
      throw new IllegalArgumentException("-Dsample must be 1 or more, not " + step);
    }
    return step;
  }
}
