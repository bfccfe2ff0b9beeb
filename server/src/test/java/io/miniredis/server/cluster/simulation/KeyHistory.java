package io.miniredis.server.cluster.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that one key is linearizable. Each write appends a unique token of a fixed length, so a
 * reply to APPEND and a value both say which token has which position, and no search is needed.
 */
final class KeyHistory {
  static final int TOKEN_LENGTH = 5;

  private final Simulation simulation;
  private final String key;
  private final Map<Integer, String> tokens = new HashMap<>();
  private final Map<String, Integer> positions = new HashMap<>();
  private final Set<String> refused = new HashSet<>();
  private int length;

  KeyHistory(Simulation simulation, String key) {
    this.simulation = simulation;
    this.key = key;
  }

  /** The number of tokens that clients have seen. A command that begins now must see them too. */
  int length() {
    return length;
  }

  /**
   * @param before the {@link #length} when the command was sent
   */
  void appended(String token, int before, int bytes) {
    int position = bytes / TOKEN_LENGTH;
    simulation.require(
        position > before,
        () ->
            "lost write: " + key + " had " + before + " tokens, but " + token + " is " + position);
    place(token, position);
  }

  /** Notes a write that a node has answered with an error. */
  void refused(String token) {
    refused.add(token);
    requireAbsentIfRefused(token);
  }

  void read(String value, int before) {
    int count = value.length() / TOKEN_LENGTH;
    simulation.require(
        count >= before,
        () -> "stale read or lost write: " + key + " had " + before + " tokens, now " + count);
    for (int i = 0; i < count; i++) {
      place(value.substring(i * TOKEN_LENGTH, (i + 1) * TOKEN_LENGTH), i + 1);
    }
  }

  boolean has(String token) {
    return positions.containsKey(token);
  }

  private void place(String token, int position) {
    String other = tokens.putIfAbsent(position, token);
    if (other == null) {
      simulation.require(
          positions.put(token, position) == null, () -> token + " was applied twice to " + key);
      requireAbsentIfRefused(token);
      length = Math.max(length, position);
    } else if (!other.equals(token)) {
      simulation.fail(
          "lost write: token " + position + " of " + key + " was " + other + ", now " + token);
    }
  }

  private void requireAbsentIfRefused(String token) {
    simulation.require(
        !(refused.contains(token) && has(token)),
        () -> token + " was applied to " + key + ", though its client was not told so");
  }
}
