package io.miniredis.stack.json.path;

import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The functions and the arithmetic of paths. Unsuitable arguments yield nothing, not an error. */
final class PathFunctions {
  private PathFunctions() {}

  static NodeList call(String name, List<NodeList> args, PathEvaluation evaluation) {
    evaluation.count(1L + args.size());

    return switch (name) {
      case "concat" -> concat(args, evaluation);
      case "append" -> append(args, evaluation);
      default ->
          switch (args.size()) {
            case 1 -> unary(name, args.get(0), evaluation);
            case 2 -> binary(name, args.get(0), args.getLast(), evaluation);
            default -> NodeList.NOTHING;
          };
    };
  }

  private static NodeList unary(String name, NodeList arg, PathEvaluation evaluation) {
    return switch (name) {
      case "length" -> length(arg, evaluation);
      case "count" -> integer(arg.nodes().size());
      case "value" -> arg.nodes().size() == 1 ? NodeList.of(arg.nodes().get(0)) : NodeList.NOTHING;
      case "keys" -> keys(arg, evaluation);
      case "first" -> element(arg, 0, evaluation);
      case "last" -> element(arg, -1, evaluation);
      case "min", "max", "sum", "avg", "stddev" -> aggregate(name, arg.elements(evaluation));
      case "+" -> arithmetic("*", arg, integer(1));
      case "-" -> arithmetic("*", arg, integer(-1));
      case "abs", "ceiling", "floor" -> ofNumber(name, arg.single(JsonKind.NUMBER));
      default -> NodeList.NOTHING;
    };
  }

  private static NodeList binary(String name, NodeList a, NodeList b, PathEvaluation evaluation) {
    return switch (name) {
      case "+", "-", "*", "/", "%" -> arithmetic(name, a, b);
      case "search" -> NodeList.of(FilterOperator.MATCHES.test(a, b, null, evaluation));
      case "match" -> NodeList.of(FilterOperator.MATCHES.test(a, anchored(b), null, evaluation));
      case "index" -> {
        JsonNode index = b.single(JsonKind.NUMBER);
        yield index == null ? NodeList.NOTHING : element(a, (long) index.asDouble(), evaluation);
      }
      default -> NodeList.NOTHING;
    };
  }

  private static NodeList anchored(NodeList regex) {
    JsonNode text = regex.single(JsonKind.STRING);
    return NodeList.of(text == null ? null : JsonNodes.of("^(?:" + text.asString() + ")$"));
  }

  private static NodeList integer(long value) {
    return NodeList.of(JsonNodes.of(value));
  }

  /** The number of characters, elements or members; -1 for other kinds. */
  static int sizeOf(JsonNode node) {
    if (node.kind() == JsonKind.STRING) {
      String content = node.asString();
      return content.codePointCount(0, content.length());
    }
    return node.isContainer() ? node.size() : -1;
  }

  private static NodeList length(NodeList arg, PathEvaluation evaluation) {
    JsonNode node = arg.single();
    if (node == null) {
      return arg.isSequence() ? integer(arg.nodes().size()) : NodeList.NOTHING;
    }
    if (!node.isContainer()) {
      evaluation.countRead(node);
    }
    int size = sizeOf(node);
    return size < 0 ? NodeList.NOTHING : integer(size);
  }

  private static NodeList keys(NodeList arg, PathEvaluation evaluation) {
    List<JsonNode> names = new ArrayList<>();
    boolean hasObject = false;
    for (JsonNode node : arg.nodes()) {
      hasObject |= node.kind() == JsonKind.OBJECT;
      node.names().forEach(name -> evaluation.add(names, name));
    }
    evaluation.count(names.size());
    return new NodeList(names, hasObject);
  }

  private static NodeList element(NodeList arg, long index, PathEvaluation evaluation) {
    List<JsonNode> elements = arg.elements(evaluation);
    return elements == null || index >= elements.size() || index < -elements.size()
        ? NodeList.NOTHING
        : NodeList.of(elements.get(Math.floorMod(index, elements.size())));
  }

  private static NodeList aggregate(String name, @Nullable List<JsonNode> elements) {
    if (elements == null
        || elements.isEmpty()
        || elements.stream().anyMatch(e -> e.kind() != JsonKind.NUMBER)) {
      return NodeList.NOTHING;
    }
    double[] numbers = elements.stream().mapToDouble(JsonNode::asDouble).toArray();
    double sum = Arrays.stream(numbers).reduce(0, Double::sum);
    double mean = sum / numbers.length;
    return NodeList.of(
        switch (name) {
          case "min" -> Arrays.stream(numbers).min().orElseThrow();
          case "max" -> Arrays.stream(numbers).max().orElseThrow();
          case "sum" -> sum;
          case "avg" -> mean;
          default ->
              Math.sqrt(
                  Arrays.stream(numbers).map(x -> (x - mean) * (x - mean)).sum() / numbers.length);
        });
  }

  private static NodeList ofNumber(String name, @Nullable JsonNode number) {
    if (number == null) {
      return NodeList.NOTHING;
    }
    double value = number.asDouble();
    if (name.equals("abs")) {
      return arithmetic("*", NodeList.of(number), integer((long) Math.copySign(1, value)));
    }
    if (number.isLong()) {
      return NodeList.of(number);
    }
    double whole = name.equals("floor") ? Math.floor(value) : Math.ceil(value);
    return whole >= -0x1p63 && whole < 0x1p63 ? integer((long) whole) : NodeList.NOTHING;
  }

  private static NodeList arithmetic(String operator, NodeList left, NodeList right) {
    JsonNode a = left.single(JsonKind.NUMBER);
    JsonNode b = right.single(JsonKind.NUMBER);
    if (a == null || b == null) {
      return NodeList.NOTHING;
    }
    if (a.isLong() && b.isLong() && !operator.equals("/")) {
      try {
        return integer(exact(operator, a.asLong(), b.asLong()));
      } catch (ArithmeticException e) {
        return NodeList.of(approximate(operator, a.asDouble(), b.asDouble()));
      }
    }
    return NodeList.of(approximate(operator, a.asDouble(), b.asDouble()));
  }

  private static long exact(String operator, long a, long b) {
    return switch (operator) {
      case "+" -> Math.addExact(a, b);
      case "-" -> Math.subtractExact(a, b);
      case "*" -> Math.multiplyExact(a, b);
      default -> a % b;
    };
  }

  private static double approximate(String operator, double a, double b) {
    return switch (operator) {
      case "+" -> a + b;
      case "-" -> a - b;
      case "*" -> a * b;
      case "/" -> a / b;
      default -> a % b;
    };
  }

  private static NodeList concat(List<NodeList> args, PathEvaluation evaluation) {
    JsonNode result = JsonNodes.of("");
    for (NodeList arg : args) {
      JsonNode string = arg.single(JsonKind.STRING);
      if (string == null) {
        return NodeList.NOTHING;
      }
      evaluation.heap.add(string.length());
      evaluation.heap.borrow(result.length());
      result = JsonNodes.concat(result, string);
      evaluation.countRead(result);
    }
    return NodeList.of(result);
  }

  private static NodeList append(List<NodeList> args, PathEvaluation evaluation) {
    NodeList first = args.get(0);
    List<JsonNode> all =
        new ArrayList<>(Objects.requireNonNullElse(first.elements(evaluation), first.nodes()));
    for (NodeList arg : args.subList(1, args.size())) {
      if (arg.equals(NodeList.NOTHING)) {
        return arg;
      }
      JsonNode single = arg.single();
      all.add(single != null ? single : JsonNodes.array(arg.nodes(), evaluation.heap));
    }
    return args.size() == 1 ? NodeList.NOTHING : new NodeList(all, true);
  }
}
