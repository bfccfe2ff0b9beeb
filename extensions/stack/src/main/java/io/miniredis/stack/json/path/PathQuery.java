package io.miniredis.stack.json.path;

import io.miniredis.stack.json.value.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Selectors, each of which works on the matches of the one before.
 *
 * @param isAbsolute whether it begins at {@code $}, not at {@code @}
 */
record PathQuery(boolean isAbsolute, List<PathSelector> selectors) implements PathExpression {
  List<JsonMatch> select(JsonNode current, PathEvaluation evaluation) {
    evaluation.count(1L + selectors.size());
    // One class of list in this loop lets the compiler inline its iterator.
    List<JsonMatch> matches = new ArrayList<>(1);
    matches.add(JsonMatch.root(isAbsolute ? evaluation.root() : current));
    for (PathSelector selector : selectors) {
      List<JsonMatch> next = new ArrayList<>(matches.size());
      Consumer<JsonMatch> found = match -> evaluation.add(next, match);
      for (JsonMatch match : matches) {
        selector.select(match, evaluation, found);
      }
      matches = next;
    }
    return matches;
  }

  @Override
  public NodeList evaluate(JsonNode current, PathEvaluation evaluation) {
    List<JsonMatch> matches = select(current, evaluation);
    List<JsonNode> nodes = new ArrayList<>(matches.size());
    for (JsonMatch match : matches) {
      nodes.add(match.node());
    }
    return new NodeList(nodes, false);
  }

  /** A query holds if it has a match, also one that is {@code false}. */
  @Override
  public boolean test(JsonNode current, PathEvaluation evaluation) {
    return !select(current, evaluation).isEmpty();
  }
}
