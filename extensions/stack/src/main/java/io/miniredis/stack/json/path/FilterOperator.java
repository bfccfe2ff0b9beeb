package io.miniredis.stack.json.path;

import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import io.miniredis.stack.json.value.JsonNumbers;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The comparisons of filters. One holds for several values if it holds for any of them; a negated
 * one, if its opposite holds for none.
 */
enum FilterOperator {
  EQUAL("=="),
  NOT_EQUAL("!="),
  AT_MOST("<="),
  AT_LEAST(">="),
  LESS("<"),
  GREATER(">"),
  MATCHES("=~"),
  IN("in"),
  NOT_IN("nin"),
  SUBSET_OF("subsetof"),
  ANY_OF("anyof"),
  NONE_OF("noneof"),
  SIZE_OF("sizeof"),
  SIZE("size"),
  EMPTY("empty");

  final String token;

  FilterOperator(String token) {
    this.token = token;
  }

  /**
   * Compares two results.
   *
   * @param invariant a key that stands for the right side if that is the same for all elements of a
   *     filter; else null
   */
  boolean test(
      NodeList left, NodeList right, @Nullable Object invariant, PathEvaluation evaluation) {
    return switch (this) {
      case EQUAL ->
          right.nodes().size() > 1
              ? left.nodes().stream().anyMatch(setOf(right::nodes, invariant, evaluation)::contains)
              : holdsForAny(left.nodes(), right.nodes(), evaluation);
      case NOT_EQUAL -> !EQUAL.test(left, right, invariant, evaluation);
      case NOT_IN -> !IN.test(left, right, invariant, evaluation);
      case IN -> left.nodes().stream().anyMatch(members(right, invariant, evaluation)::contains);
      case NONE_OF -> !ANY_OF.test(left, right, invariant, evaluation);
      case SUBSET_OF, ANY_OF -> {
        ValueSet set = members(right, invariant, evaluation);
        yield collections(left, evaluation).stream()
            .anyMatch(array -> relates(array, set, evaluation));
      }
      case SIZE_OF, SIZE, EMPTY ->
          holdsForAny(collections(left, evaluation), right.nodes(), evaluation);
      default -> holdsForAny(left.nodes(), right.nodes(), evaluation);
    };
  }

  private static ValueSet members(
      NodeList list, @Nullable Object invariant, PathEvaluation evaluation) {
    return setOf(
        () -> Objects.requireNonNullElse(list.elements(evaluation), List.of()),
        invariant,
        evaluation);
  }

  private static ValueSet setOf(
      Supplier<List<JsonNode>> values, @Nullable Object invariant, PathEvaluation evaluation) {
    Supplier<ValueSet> set = () -> new ValueSet(values.get(), evaluation);
    return invariant == null ? set.get() : evaluation.once(invariant, ValueSet.class, set);
  }

  private static List<JsonNode> collections(NodeList list, PathEvaluation evaluation) {
    return list.isSequence()
        ? List.of(JsonNodes.array(list.nodes(), evaluation.heap))
        : list.nodes();
  }

  private boolean relates(JsonNode array, ValueSet set, PathEvaluation evaluation) {
    if (array.kind() != JsonKind.ARRAY) {
      return false;
    }
    evaluation.countRead(array);
    Stream<JsonNode> elements = evaluation.elementsOf(array).stream();
    return this == SUBSET_OF ? elements.allMatch(set::contains) : elements.anyMatch(set::contains);
  }

  private boolean holdsForAny(
      List<JsonNode> left, List<JsonNode> right, PathEvaluation evaluation) {
    for (JsonNode a : left) {
      for (JsonNode b : right) {
        evaluation.countRead(a);
        evaluation.countRead(b);
        if (holds(a, b, evaluation)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean holds(JsonNode a, JsonNode b, PathEvaluation evaluation) {
    return switch (this) {
      case EQUAL -> a.isEquivalent(b, evaluation::countRead);
      case MATCHES ->
          a.kind() == JsonKind.STRING
              && b.kind() == JsonKind.STRING
              && evaluation.finds(b.asString(), a);
      case SIZE_OF, SIZE, EMPTY -> holdsForSize(PathFunctions.sizeOf(a), b);
      default -> a.kind() == b.kind() && !a.isContainer() && holdsForOrder(compare(a, b));
    };
  }

  private boolean holdsForSize(int size, JsonNode wanted) {
    if (size < 0) {
      return false;
    }
    return this == EMPTY
        ? wanted.equals(JsonNodes.of(size == 0))
        : wanted.kind() == JsonKind.NUMBER && size == (long) wanted.asDouble();
  }

  private boolean holdsForOrder(int order) {
    return switch (this) {
      case LESS -> order < 0;
      case AT_MOST -> order <= 0;
      case AT_LEAST -> order >= 0;
      default -> order > 0;
    };
  }

  private static int compare(JsonNode a, JsonNode b) {
    return switch (a.kind()) {
      case NUMBER -> JsonNumbers.compare(a, b);
      case STRING -> a.asBytes().compare(b.asBytes());
      default -> Boolean.compare(a.isTrue(), b.isTrue());
    };
  }
}
