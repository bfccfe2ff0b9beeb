package io.miniredis.standalone;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.topology.SlotSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Plans the fewest moves of slots between shards, which it knows by their names. */
final class SlotPlan {
  record Move(String source, String target, SlotSet slots) {
    @Override
    public String toString() {
      return slots.size() + " slots from " + source + " to " + target + ": " + slots;
    }
  }

  private SlotPlan() {}

  /** After these moves, the shards differ by at most one slot. */
  static List<Move> rebalance(Map<String, SlotSet> shards) {
    List<String> largestFirst =
        shards.entrySet().stream()
            .sorted(Comparator.comparingInt(shard -> -shard.getValue().size()))
            .map(Map.Entry::getKey)
            .toList();
    int total = shards.values().stream().mapToInt(SlotSet::size).sum();
    Map<String, Integer> sizes = new TreeMap<>();
    for (int i = 0; i < shards.size(); i++) {
      sizes.put(largestFirst.get(i), total / shards.size() + (i < total % shards.size() ? 1 : 0));
    }
    return moves(shards, sizes);
  }

  /**
   * Gives the slots of one shard to the smallest others. Empty shards may have just been drained,
   * so they get slots only if no other has any.
   *
   * @throws IllegalArgumentException if there is no other shard
   */
  static List<Move> drain(Map<String, SlotSet> shards, String drained) {
    Map<String, Integer> sizes = new TreeMap<>();
    shards.forEach((name, slots) -> sizes.put(name, slots.size()));
    int left = requireNonNull(sizes.remove(drained));
    if (sizes.isEmpty()) {
      throw new IllegalArgumentException("this is the only shard: add another one first");
    }
    if (Collections.max(sizes.values()) > 0) {
      sizes.values().removeIf(size -> size == 0);
    }
    for (; left > 0; left--) {
      sizes.merge(
          Collections.min(sizes.entrySet(), Map.Entry.comparingByValue()).getKey(),
          1,
          Integer::sum);
    }
    return moves(shards, sizes);
  }

  private static List<Move> moves(Map<String, SlotSet> shards, Map<String, Integer> sizes) {
    Map<String, Integer> lacking = new TreeMap<>();
    shards.forEach((name, slots) -> lacking.put(name, sizes.getOrDefault(name, 0) - slots.size()));
    List<Move> moves = new ArrayList<>();
    shards.forEach((source, slots) -> {
      SlotSet surplus = lowest(slots, slots.size() - sizes.getOrDefault(source, 0));
      for (Map.Entry<String, Integer> target : lacking.entrySet()) {
        SlotSet moved = lowest(surplus, target.getValue());
        if (!moved.isEmpty()) {
          moves.add(new Move(source, target.getKey(), moved));
          surplus = surplus.minus(moved);
          target.setValue(target.getValue() - moved.size());
        }
      }
    });
    return moves;
  }

  /** At most {@code count} slots; none if that is negative. */
  static SlotSet lowest(SlotSet slots, int count) {
    BitSet some = new BitSet();
    slots.stream().limit(Math.max(0, count)).forEach(some::set);
    return SlotSet.of(some);
  }
}
