package io.miniredis.stack.json.path;

import io.miniredis.stack.json.value.JsonNode;

/**
 * A part of a filter that is the same for all elements, such as {@code $.prices.avg()}. Evaluating
 * it for each of them would take quadratic time.
 */
final class InvariantExpression implements PathExpression {
  private final PathExpression expression;

  InvariantExpression(PathExpression expression) {
    this.expression = expression;
  }

  @Override
  public NodeList evaluate(JsonNode current, PathEvaluation evaluation) {
    return evaluation.once(this, NodeList.class, () -> expression.evaluate(current, evaluation));
  }

  @Override
  public boolean test(JsonNode current, PathEvaluation evaluation) {
    return evaluation.once(expression, Boolean.class, () -> expression.test(current, evaluation));
  }
}
