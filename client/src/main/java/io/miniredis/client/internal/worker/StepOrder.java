package io.miniredis.client.internal.worker;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Compares the order of the stored steps with that in which the handler reaches them. They differ
 * when a deployment has added or moved a step.
 */
final class StepOrder {
  private final Map<String, Integer> positions = new HashMap<>(); // new steps come after all
  private final NavigableMap<Integer, Set<String>> passed = new TreeMap<>(); // by position

  /** Records the order of the steps stored on the server, given their names in that order. */
  synchronized void load(Collection<String> names) {
    names.forEach(name -> positions.putIfAbsent(name, positions.size()));
  }

  synchronized boolean isLast(String name) {
    return position(name) == Collections.max(positions.values());
  }

  /** Records that the handler has moved past a stored step in this delivery. */
  synchronized void pass(String name) {
    at(position(name)).add(name);
  }

  /**
   * Called when the handler reaches a stored step. Returns the steps that it has already passed
   * although they are stored after this one; the server must reorder them.
   */
  synchronized List<String> reach(String name) {
    Collection<Set<String>> later = passed.tailMap(position(name), false).values();
    List<String> moved = later.stream().flatMap(Set::stream).toList();
    later.clear();
    at(position(name)).addAll(moved);
    moved.forEach(each -> positions.replace(each, position(name)));
    return moved;
  }

  private int position(String name) {
    return positions.getOrDefault(name, Integer.MAX_VALUE);
  }

  private Set<String> at(int position) {
    return passed.computeIfAbsent(position, absent -> new HashSet<>());
  }
}
