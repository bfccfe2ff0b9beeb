package io.miniredis.search.index;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.expression.JsonText;
import io.miniredis.search.expression.Values;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.search.schema.JsonPaths;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.stack.json.path.JsonPath;
import io.miniredis.stack.json.path.PathEvaluation;
import io.miniredis.stack.json.value.JsonException;
import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import io.miniredis.stack.json.value.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a JSON value as a document. A field has several values if its path has several matches, or
 * matches an array.
 */
final class JsonSource extends DocumentSource {
  private static final int FIRST_DIALECT_WITH_ARRAYS = 3;

  private final JsonNode root;
  // All JSON path lookups in this document share this object, so that one limit applies to their
  // total work.
  private final PathEvaluation evaluation;

  JsonSource(IndexDefinition definition, JsonValue value, long expiry, HeapMeter heap) {
    super(definition, expiry, heap);
    root = value.root();
    evaluation = new PathEvaluation(heap);
  }

  @Override
  public @Nullable Object get(String name, int dialect) {
    List<JsonNode> matches = matches(name);
    try {
      return matches.isEmpty() ? null : loaded(matches, dialect);
    } catch (JsonException tooLarge) {
      throw CommandError.of(tooLarge.line());
    }
  }

  @Override
  public boolean isScalar(String name) {
    List<JsonNode> matches = matches(name);
    return matches.size() == 1 && matches.get(0).kind() != JsonKind.ARRAY;
  }

  private List<JsonNode> matches(String name) {
    Field field = definition.field(name);
    JsonPath path =
        field != null ? field.jsonPath() : name.startsWith("$") ? JsonPaths.parse(name) : null;
    return path == null ? List.of() : matches(path);
  }

  private List<JsonNode> matches(JsonPath path) {
    try {
      return path.values(root, evaluation);
    } catch (JsonException overLimit) {
      throw CommandError.of(overLimit.line());
    }
  }

  @Override
  public Map<String, Object> all(int dialect) {
    return Map.of("$", loaded(List.of(root), dialect));
  }

  private Object loaded(List<JsonNode> matches, int dialect) {
    if (dialect >= FIRST_DIALECT_WITH_ARRAYS) {
      JsonNode all = JsonNodes.array(matches, heap);
      heap.add(2L * all.length());
      return new JsonText(all.toString());
    }
    JsonNode first = matches.get(0);
    heap.add(2L * first.length());
    return switch (first.kind()) {
      case STRING -> first.asString();
      case NUMBER -> first.asDouble();
      case BOOLEAN -> first.isTrue() ? 1.0 : 0.0;
      case NULL -> Values.NULL;
      case ARRAY, OBJECT -> first.toString();
    };
  }

  @Override
  @Nullable List<Object> values(Field field) {
    List<JsonNode> matches = matches(Objects.requireNonNull(field.jsonPath()));
    if (matches.isEmpty()) {
      return null;
    }
    boolean isList =
        matches.size() == 1
            && matches.get(0).kind() == JsonKind.ARRAY
            && field.type() != FieldType.VECTOR;
    if (field.type() == FieldType.GEOSHAPE && (isList || matches.size() > 1)) {
      throw invalid("Array type cannot represent a GEOMETRY field");
    }
    List<Object> values = new ArrayList<>();
    for (JsonNode node : isList ? matches.get(0).values() : matches) {
      if (node.kind() != JsonKind.NULL) {
        heap.add(JsonNodes.LIST_ENTRY_BYTES + (long) node.length());
        check(
            node.kind() != JsonKind.BOOLEAN || !(isList || matches.size() > 1),
            "TEXT/TAG fields can only contain strings or nulls");
        values.add(value(field, node));
      }
    }
    return values;
  }

  private static Object value(Field field, JsonNode node) {
    FieldType type = field.type();
    return switch (node.kind()) {
      case STRING -> {
        check(
            type != FieldType.NUMERIC && type != FieldType.VECTOR,
            "String type can represent only TEXT, TAG, GEO or GEOMETRY field");
        yield node.asString();
      }
      case NUMBER -> {
        check(type == FieldType.NUMERIC, "Numeric type can represent only NUMERIC field");
        yield node.asDouble();
      }
      case BOOLEAN -> {
        check(type == FieldType.TAG, "Boolean type can represent only TAG field");
        yield node.toString();
      }
      case ARRAY -> {
        check(type == FieldType.VECTOR, "Nested arrays can represent only VECTOR field");
        yield vector(node, field.vector().dimensions());
      }
      case OBJECT, NULL -> throw invalid("Object type is not supported");
    };
  }

  private static double[] vector(JsonNode array, int dimensions) {
    if (array.size() != dimensions) {
      throw SearchError.VECTOR_LEN_BAD.of(
          "Invalid vector length. Expected " + dimensions + ", got " + array.size());
    }
    double[] vector = new double[dimensions];
    int at = 0;
    for (JsonNode component : array.values()) {
      if (component.kind() != JsonKind.NUMBER) {
        throw SearchError.GENERIC.of("Invalid vector element at index " + at);
      }
      vector[at++] = component.asDouble();
    }
    return vector;
  }

  private static void check(boolean fits, String problem) {
    if (!fits) {
      throw invalid(problem);
    }
  }

  private static CommandError invalid(String problem) {
    return SearchError.JSON_TYPE_INVALID.of("Invalid JSON type: " + problem);
  }
}
