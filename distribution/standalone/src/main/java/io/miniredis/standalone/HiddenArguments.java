package io.miniredis.standalone;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Restores the arguments that {@code bin/mini-redis} has moved into the environment, since a JVM
 * cannot erase passwords from the process list. Each returns to its place, so the order of settings
 * is the user's.
 */
final class HiddenArguments {
  /** No setting has this name, so a start without the variables fails. */
  private static final String PLACEHOLDER = "--hidden";

  /** Followed by the index. The prefix {@code MINI_REDIS_} would make it a setting. */
  private static final String VARIABLE = "MINIREDIS_ARGUMENT_";

  private HiddenArguments() {}

  /** Returns the arguments as the user has given them. */
  static List<String> restore(List<String> shown, Map<String, String> environment) {
    return IntStream.range(0, shown.size())
        .mapToObj(i ->
            shown.get(i).equals(PLACEHOLDER)
                ? environment.getOrDefault(VARIABLE + i, PLACEHOLDER)
                : shown.get(i))
        .toList();
  }
}
