package io.miniredis.server.testing;

import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;

/** Random generators that print their seed, so that a failure can be reproduced. */
public final class SeededRandom {
  private static final Map<String, Integer> USES = new ConcurrentHashMap<>();

  private SeededRandom() {}

  /**
   * Returns a generator with a fixed seed, or the one in the system property {@code seed}. Each
   * repetition of a test gets the next seed.
   */
  public static Random random(String test) {
    long seed = Long.getLong("seed", 1) + USES.merge(test, 1, Integer::sum) - 1;
    System.out.println(test + ": -Dseed=" + seed);
    return new Random(seed);
  }
}
