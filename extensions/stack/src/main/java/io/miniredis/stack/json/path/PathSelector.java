package io.miniredis.stack.json.path;

import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import java.util.List;
import java.util.function.Consumer;

/** One step of a path. */
sealed interface PathSelector {
  /** Adds the values that it selects below a value. */
  void select(JsonMatch from, PathEvaluation evaluation, Consumer<JsonMatch> found);

  /** Whether it selects at most one value. */
  default boolean isSingular() {
    return false;
  }

  private static void forEachChild(
      JsonMatch parent, PathEvaluation evaluation, Consumer<JsonMatch> action) {
    int position = 0;
    for (JsonNode child : parent.node().values()) {
      evaluation.countLookup(child);
      action.accept(parent.child(position++, child));
    }
  }

  /** Members by name: {@code .a}, {@code ["a","b"]}. */
  record Names(List<JsonNode> names) implements PathSelector {
    @Override
    public void select(JsonMatch from, PathEvaluation evaluation, Consumer<JsonMatch> found) {
      for (JsonNode name : names) {
        evaluation.countLookup(from.node());
        from.node().ifMember(name, (value, position) -> found.accept(from.child(position, value)));
      }
    }

    @Override
    public boolean isSingular() {
      return names.size() == 1;
    }
  }

  /** Elements by index: {@code [0,-1]}. */
  record Indexes(List<Long> indexes) implements PathSelector {
    @Override
    public void select(JsonMatch from, PathEvaluation evaluation, Consumer<JsonMatch> found) {
      int size = from.node().kind() == JsonKind.ARRAY ? from.node().size() : 0;
      for (long index : indexes) {
        evaluation.countLookup(from.node());
        long position = index < 0 ? size + index : index;
        if (position >= 0 && position < size) {
          found.accept(from.child((int) position, from.node().get((int) position)));
        }
      }
    }

    @Override
    public boolean isSingular() {
      return indexes.size() == 1;
    }
  }

  /** Elements in a range without its end: {@code [1:-1:2]}. */
  record ArraySlice(long start, long end, int step) implements PathSelector {
    private static final int SCANNED_PER_LOOKUP = 32;

    @Override
    public void select(JsonMatch from, PathEvaluation evaluation, Consumer<JsonMatch> found) {
      int size = from.node().kind() == JsonKind.ARRAY ? from.node().size() : 0;
      int first = Math.clamp(start < 0 ? size + start : start, 0, size);
      int after = Math.clamp(end < 0 ? size + end : end, 0, size);
      if ((after - first) / step > size / SCANNED_PER_LOOKUP) {
        forEachChild(
            from,
            evaluation,
            child -> {
              int at = child.position();
              if (at >= first && at < after && (at - first) % step == 0) {
                found.accept(child);
              }
            });
        return;
      }
      for (long at = first; at < after; at += step) {
        evaluation.countLookup(from.node());
        found.accept(from.child((int) at, from.node().get((int) at)));
      }
    }
  }

  /** All elements or members: {@code *}. */
  record Wildcard() implements PathSelector {
    @Override
    public void select(JsonMatch from, PathEvaluation evaluation, Consumer<JsonMatch> found) {
      forEachChild(from, evaluation, found);
    }
  }

  /** The elements or members for which a condition holds: {@code [?(@.a > 1)]}. */
  record Filter(PathExpression condition) implements PathSelector {
    @Override
    public void select(JsonMatch from, PathEvaluation evaluation, Consumer<JsonMatch> found) {
      forEachChild(
          from,
          evaluation,
          child -> {
            long mark = evaluation.transientBytes();
            boolean holds = condition.test(child.node(), evaluation);
            evaluation.rewind(mark);
            if (holds) {
              found.accept(child);
            }
          });
    }
  }

  /** A container and all containers below it, for the next selector: {@code ..}. */
  record Descendants() implements PathSelector {
    @Override
    public void select(JsonMatch from, PathEvaluation evaluation, Consumer<JsonMatch> found) {
      if (from.node().isContainer()) {
        found.accept(from);
        forEachChild(from, evaluation, child -> select(child, evaluation, found));
      }
    }
  }
}
