package io.miniredis.stack.json.path;

import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The right side of {@code in} and similar operators. It finds scalars by their hash. */
final class ValueSet {
  private static final int ENTRY_BYTES = 128;
  private static final int STEPS_PER_ENTRY = 4;

  private final PathEvaluation evaluation;
  private final Map<Object, List<JsonNode>> candidates = new HashMap<>();

  ValueSet(List<JsonNode> members, PathEvaluation evaluation) {
    this.evaluation = evaluation;
    evaluation.heap.add((long) ENTRY_BYTES * members.size());
    evaluation.count((long) STEPS_PER_ENTRY * members.size());
    for (JsonNode member : members) {
      candidates.computeIfAbsent(keyOf(member), key -> new ArrayList<>(1)).add(member);
    }
  }

  /** Equal values have equal keys: 1 and 1.0, and objects whatever the order of their members. */
  private Object keyOf(JsonNode value) {
    evaluation.countRead(value);
    if (value.kind() == JsonKind.NUMBER) {
      return value.asDouble() + 0.0; // -0.0 is 0.0
    }
    return value.isContainer() ? value.kind() : value;
  }

  boolean contains(JsonNode value) {
    for (JsonNode candidate : candidates.getOrDefault(keyOf(value), List.of())) {
      if (value.isEquivalent(candidate, evaluation::countRead)) {
        return true;
      }
    }
    return false;
  }
}
