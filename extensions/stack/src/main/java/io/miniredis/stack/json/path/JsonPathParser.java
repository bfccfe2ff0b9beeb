package io.miniredis.stack.json.path;

import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Parses JSONPath by recursive descent, in linear time and to a bounded depth. */
final class JsonPathParser {
  private static final int MAX_DEPTH = 64;
  private static final int MAX_LENGTH = 1 << 20;

  private final PathScanner in;
  private int depth;
  private int filters; // around the current position
  private int relativeQueries; // so far, without those in completed filters
  private int absoluteQueries;

  private JsonPathParser(String text) {
    in = new PathScanner(text);
  }

  static PathExpression parse(String text) {
    JsonPathParser parser = new JsonPathParser(text);
    if (text.length() > MAX_LENGTH) {
      throw parser.in.error("the path is too long");
    }
    PathExpression expression = parser.sum();
    if (!parser.in.isAtEnd()) {
      throw parser.in.expected("EOI, '..'");
    }
    return expression;
  }

  private <T> T nested(Supplier<T> part) {
    if (++depth > MAX_DEPTH) {
      throw in.error("the path is nested too deeply");
    }
    T result = part.get();
    depth--;
    return result;
  }

  private <T> List<T> separated(String separator, Supplier<T> part) {
    List<T> parts = new ArrayList<>();
    do {
      parts.add(part.get());
    } while (in.skip(separator));
    return parts;
  }

  /** Reads a list with commas, which may be empty, and its closing bracket. */
  private <T> List<T> listUpTo(String closing, Supplier<T> part) {
    if (in.skip(closing)) {
      return List.of();
    }
    List<T> parts = nested(() -> separated(",", part));
    in.expect(closing);
    return parts;
  }

  // ---- conditions

  private PathExpression or() {
    return junction(separated("||", this::and), true);
  }

  private PathExpression and() {
    return junction(separated("&&", this::negation), false);
  }

  /** Conditions of which the first with the decisive result ends the evaluation. */
  private static PathExpression junction(List<PathExpression> parts, boolean decisive) {
    if (parts.size() == 1) {
      return parts.get(0);
    }
    return (current, evaluation) -> {
      for (PathExpression part : parts) {
        if (part.test(current, evaluation) == decisive) {
          return NodeList.of(decisive);
        }
      }
      return NodeList.of(!decisive);
    };
  }

  private PathExpression negation() {
    if (!in.skip("!")) {
      return comparison();
    }
    PathExpression condition = nested(this::negation);
    return (current, evaluation) -> NodeList.of(!condition.test(current, evaluation));
  }

  private PathExpression comparison() {
    return onceIfInvariant(this::comparisonOrValue);
  }

  /** Parses a part of a filter. If it reads the document but not {@code @}, it runs only once. */
  private PathExpression onceIfInvariant(Supplier<PathExpression> part) {
    int relative = relativeQueries;
    int absolute = absoluteQueries;
    PathExpression expression = part.get();
    return filters > 0
            && relativeQueries == relative
            && absoluteQueries > absolute
            && !(expression instanceof InvariantExpression)
        ? new InvariantExpression(expression)
        : expression;
  }

  private PathExpression comparisonOrValue() {
    PathExpression left = sum();
    for (FilterOperator operator : FilterOperator.values()) {
      if (in.skip(operator.token)) {
        int relative = relativeQueries;
        PathExpression right = sum();
        Object invariant = relativeQueries == relative ? new Object() : null;
        return (current, e) ->
            NodeList.of(
                operator.test(left.evaluate(current, e), right.evaluate(current, e), invariant, e));
      }
    }
    return left;
  }

  // ---- arithmetic and functions

  /** A function or operator, with its arguments after the first. */
  private record Operation(String name, List<PathExpression> arguments) {}

  /** Applies each operation to the result of the one before. */
  private static PathExpression chain(PathExpression first, List<Operation> operations) {
    if (operations.isEmpty()) {
      return first;
    }
    return (current, evaluation) -> {
      NodeList result = first.evaluate(current, evaluation);
      for (Operation operation : operations) {
        List<NodeList> arguments = new ArrayList<>(List.of(result));
        for (PathExpression argument : operation.arguments()) {
          arguments.add(argument.evaluate(current, evaluation));
        }
        result = PathFunctions.call(operation.name(), arguments, evaluation);
      }
      return result;
    };
  }

  private PathExpression sum() {
    return infix("+-", () -> infix("*/%", () -> onceIfInvariant(this::signed)));
  }

  private PathExpression infix(String symbols, Supplier<PathExpression> operand) {
    PathExpression first = operand.get();
    List<Operation> operations = new ArrayList<>();
    for (String symbol = in.oneOf(symbols); symbol != null; symbol = in.oneOf(symbols)) {
      operations.add(new Operation(symbol, List.of(operand.get())));
    }
    return chain(first, operations);
  }

  private PathExpression signed() {
    String sign = in.hasNumber() ? null : in.oneOf("+-");
    PathExpression operand = primary();
    List<Operation> operations = new ArrayList<>();
    if (in.skip("~")) {
      operations.add(new Operation("keys", List.of()));
    } else {
      while (in.hasCall(".")) {
        in.expect(".");
        operations.add(call());
      }
    }
    if (sign != null) {
      operations.add(new Operation(sign, List.of()));
    }
    return chain(operand, operations);
  }

  private Operation call() {
    String name = in.name();
    in.expect("(");
    return new Operation(name, listUpTo(")", this::sum));
  }

  private PathExpression primary() {
    String origin = in.oneOf("$@");
    if (origin != null) {
      boolean isAbsolute = origin.equals("$");
      absoluteQueries += isAbsolute ? 1 : 0;
      relativeQueries += isAbsolute ? 0 : 1;
      return new PathQuery(isAbsolute, selectors());
    }
    if (in.skip("(")) {
      PathExpression inner = nested(this::or);
      in.expect(")");
      return inner;
    }
    return in.hasCall("") ? function(call()) : constant(NodeList.of(literal()));
  }

  private static PathExpression function(Operation call) {
    List<PathExpression> all = call.arguments();
    return all.isEmpty()
        ? constant(NodeList.NOTHING)
        : chain(all.get(0), List.of(new Operation(call.name(), all.subList(1, all.size()))));
  }

  private static PathExpression constant(NodeList value) {
    return (current, evaluation) -> value;
  }

  private JsonNode literal() {
    if (in.hasNumber()) {
      return in.number();
    }
    if (in.skip("[")) {
      return JsonNodes.array(listUpTo("]", this::literal));
    }
    if (in.skip("{")) {
      Map<JsonNode, JsonNode> members = new LinkedHashMap<>();
      listUpTo("}", this::member).forEach(m -> members.put(m.getKey(), m.getValue()));
      return JsonNodes.object(members);
    }
    for (JsonNode word : List.of(JsonNodes.TRUE, JsonNodes.FALSE, JsonNodes.NULL)) {
      if (in.skip(word.toString())) {
        return word;
      }
    }
    if (!in.hasString()) {
      throw in.expected("'$', '@', '<number>', <string>");
    }
    return in.string();
  }

  private Map.Entry<JsonNode, JsonNode> member() {
    JsonNode name = in.string();
    in.expect(":");
    return Map.entry(name, literal());
  }

  // ---- selectors

  private List<PathSelector> selectors() {
    List<PathSelector> selectors = new ArrayList<>();
    if (in.touchesWord()) {
      selectors.add(selector());
    }
    while (!in.hasCall(".")) {
      if (in.skip("..")) {
        selectors.add(new PathSelector.Descendants());
      } else if (!in.skip(".") && in.peek() != '[') {
        break;
      }
      selectors.add(selector());
    }
    return selectors;
  }

  private PathSelector selector() {
    if (in.skip("[")) {
      PathSelector selector = bracketed();
      in.expect("]");
      return selector;
    }
    return in.skip("*")
        ? new PathSelector.Wildcard()
        : new PathSelector.Names(List.of(JsonNodes.of(in.name())));
  }

  private PathSelector bracketed() {
    if (in.skip("*")) {
      return new PathSelector.Wildcard();
    }
    if (in.skip("?")) {
      int relative = relativeQueries;
      filters++;
      PathExpression condition = nested(this::or);
      filters--;
      relativeQueries = relative; // this filter has its own @
      return new PathSelector.Filter(condition);
    }
    if (in.hasString()) {
      return new PathSelector.Names(separated(",", in::string));
    }
    List<Long> indexes = in.peek() == ':' ? List.of(0L) : separated(",", in::index);
    return indexes.size() == 1 && in.skip(":")
        ? slice(indexes.get(0))
        : new PathSelector.Indexes(indexes);
  }

  private PathSelector slice(long start) {
    long end = in.hasNumber() ? in.index() : Long.MAX_VALUE;
    long step = in.skip(":") && in.hasNumber() ? in.index() : 1;
    if (step < 1) {
      throw in.error("the step must be positive");
    }
    return new PathSelector.ArraySlice(start, end, (int) Math.min(step, Integer.MAX_VALUE));
  }
}
