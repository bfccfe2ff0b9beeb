package io.miniredis.testkit;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The short form of a long table of cases. With {@code -Dsample=N} only every Nth case runs, and
 * {@code -Dseed} decides which. Without it, all cases run.
 */
public final class Sample {
  private Sample() {}

  /** The cases that run; at least one, if there is any. */
  public static <T> Stream<T> of(Stream<T> cases) {
    return of(cases.toList(), Integer.getInteger("sample", 1), Long.getLong("seed", 1));
  }

  static <T> Stream<T> of(List<T> cases, int step, long seed) {
    if (step < 1) {
      throw new IllegalArgumentException("-Dsample must be 1 or more, not " + step);
    }
    int first = Math.floorMod(seed, Math.max(1, Math.min(step, cases.size())));
    return IntStream.iterate(first, i -> i < cases.size(), i -> i + step).mapToObj(cases::get);
  }
}
