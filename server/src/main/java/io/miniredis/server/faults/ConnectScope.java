package io.miniredis.server.faults;

/** Selects the connections that a fault applies to. Immutable. */
public interface ConnectScope {
  /**
   * Applies the fault a number of times, then ends it.
   *
   * @throws IllegalArgumentException if the number is not positive
   */
  ConnectScope times(long number);

  /** Applies the fault once. */
  ConnectScope once();

  /** Applies the fault at random, with a seed that is logged. */
  ConnectScope probability(double chance);

  /**
   * Applies the fault at random, reproducibly for the same seed.
   *
   * @param chance above 0, and at most 1
   * @throws IllegalArgumentException if it is outside
   */
  ConnectScope probability(double chance, long seed);

  /** Allows the fault never to fire, which otherwise {@linkplain FaultCheck fails its test}. */
  ConnectScope optional();

  /**
   * Resets new connections at once. The port stays open: a client can connect, and its first
   * command fails.
   */
  Fault refuse();
}
