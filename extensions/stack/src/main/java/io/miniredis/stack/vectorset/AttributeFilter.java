package io.miniredis.stack.vectorset;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.json.value.JsonException;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import io.miniredis.stack.json.value.JsonParser;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The expression of VSIM FILTER. An element matches only if it has attributes, and these have every
 * field that the expression names: {@code 1 or .absent} is false.
 */
final class AttributeFilter {
  /** A top-level field of the attributes. */
  record Selector(JsonNode name) {
    Selector(String name) {
      this(JsonNodes.of(name));
    }
  }

  private final List<Object> postfix;
  private final Object[] stack;

  /**
   * Takes operands, selectors and {@linkplain AttributeOperator operators} in valid postfix order.
   */
  AttributeFilter(List<Object> postfix) {
    this.postfix = postfix;
    stack = new Object[postfix.size()];
  }

  boolean matches(byte @Nullable [] attributes, HeapMeter heap) {
    if (attributes == null) {
      return false;
    }
    long mark = heap.used();
    JsonNode fields = parse(attributes, heap);
    heap.rewind(mark); // they are garbage before the next attributes are parsed
    int size = 0;
    for (Object token : postfix) {
      Object result = token;
      if (token instanceof AttributeOperator operator) {
        Object right = stack[size - 1];
        size -= operator.operands();
        result = operator.apply(stack[size], right);
      } else if (token instanceof Selector selector) {
        JsonNode field = fields.member(selector.name());
        result = field == null ? null : operand(field);
      }
      if (result == null) {
        return false;
      }
      stack[size++] = result;
    }
    return AttributeOperator.isTrue(stack[0]);
  }

  private static JsonNode parse(byte[] attributes, HeapMeter heap) {
    try {
      return JsonParser.parse(Slice.of(attributes), heap);
    } catch (JsonException malformed) {
      return JsonNodes.EMPTY_OBJECT; // VSETATTR accepts any text
    }
  }

  /** Returns null for an object and for an array that contains one. */
  private static @Nullable Object operand(JsonNode node) {
    return switch (node.kind()) {
      case NULL -> AttributeOperator.NULL;
      case BOOLEAN -> node.isTrue() ? 1.0 : 0.0;
      case NUMBER -> node.asDouble();
      case STRING -> node.asBytes().toString();
      case ARRAY -> operands(node);
      case OBJECT -> null;
    };
  }

  private static @Nullable List<Object> operands(JsonNode array) {
    List<Object> items = new ArrayList<>();
    for (JsonNode value : array.values()) {
      Object item = operand(value);
      if (item == null) {
        return null;
      }
      items.add(item);
    }
    return items;
  }
}
