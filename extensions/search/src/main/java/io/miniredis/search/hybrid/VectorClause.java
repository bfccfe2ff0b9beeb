package io.miniredis.search.hybrid;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.query.QueryNode;
import io.miniredis.search.query.VectorQuery;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.FieldType;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.Case;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** {@code VSIM @field $vector [KNN ... | RANGE ...] [FILTER ...] [YIELD_SCORE_AS name]}. */
final class VectorClause {
  private static final int DEFAULT_K = 10;

  private final ClauseOptions options = new ClauseOptions();
  private final Field field;
  private final String parameter;
  private String filter = "*";

  VectorClause(OptionReader args, IndexDefinition definition) {
    field = vectorField(args.text("VSIM"), definition);
    if (!args.peek().startsWith("$")) {
      throw SearchError.SYNTAX.of(
          "Invalid vector argument, expected a parameter name starting with $");
    }
    parameter = args.next().substring(1);
    if (args.accept("KNN")) {
      options.read(args, "KNN", "K", "EF_RUNTIME", "SHARD_K_RATIO", ClauseOptions.YIELD_SCORE_AS);
      options.require("K");
      options.positiveInteger("EF_RUNTIME", 1);
    } else if (args.accept("RANGE")) {
      options.read(args, "RANGE", "RADIUS", "EPSILON", ClauseOptions.YIELD_SCORE_AS);
      options.require("RADIUS");
      options.number("EPSILON", Double.MIN_VALUE, 1);
    }
    if (args.accept("FILTER")) {
      readFilter(args);
    }
    options.acceptAlias(args);
  }

  private static Field vectorField(String word, IndexDefinition definition) {
    if (!word.startsWith("@")) {
      throw SearchError.SYNTAX.of("Missing @ prefix for vector field name");
    }
    Field field = definition.field(word.substring(1));
    if (field == null || field.type() != FieldType.VECTOR) {
      throw SearchError.SYNTAX.of(
          (field == null ? "Unknown field `" : "Expected a VECTOR field `")
              + word.substring(1)
              + "`");
    }
    return field;
  }

  /** Reads a query, or a count and a query with options. */
  private void readFilter(OptionReader args) {
    if (!args.hasNext()) {
      throw SearchError.PARSE_ARGS.of("Missing argument count for FILTER");
    }
    long count = Slice.of(args.peek()).isLong() ? args.integer("FILTER", 1, Long.MAX_VALUE) : 1;
    if (count > args.remaining()) {
      throw SearchError.SYNTAX.of(
          "Not enough arguments in FILTER, specified "
              + count
              + " but provided only "
              + args.remaining());
    }
    filter = args.next();
    options.readPairs(args, count - 1, "FILTER", "POLICY", "BATCH_SIZE");
  }

  String filter() {
    return filter;
  }

  @Nullable String alias() {
    return options.get(ClauseOptions.YIELD_SCORE_AS);
  }

  /** Returns the query, whose hits have exactly one distance. */
  QueryNode query(QueryNode parsedFilter, Map<String, byte[]> parameters) {
    byte[] blob = parameters.get(parameter);
    if (blob == null) {
      throw SearchError.PARAM_NOT_FOUND.of("Parameter not found `" + parameter + "`");
    }
    VectorQuery vector = new VectorQuery(field, parameter, blob, !isRange());
    vector.acceptAttribute("YIELD_DISTANCE_AS", "__vector_distance");
    for (String name : List.of("EF_RUNTIME", "EPSILON", "SHARD_K_RATIO", "BATCH_SIZE")) {
      Optional.ofNullable(options.get(name))
          .ifPresent(value -> vector.acceptAttribute(name, value));
    }
    Optional.ofNullable(options.get("POLICY"))
        .ifPresent(value -> vector.acceptAttribute("HYBRID_POLICY", policy(value)));
    return isRange()
        ? new QueryNode.Intersection(
            List.of(new QueryNode.VectorRange(vector, radius()), parsedFilter))
        : new QueryNode.Knn(vector, options.positiveInteger("K", DEFAULT_K), parsedFilter);
  }

  private static String policy(String word) {
    return switch (Case.upper(word)) {
      case "ADHOC" -> "ADHOC_BF";
      case "BATCHES" -> "BATCHES";
      default -> throw SearchError.PARSE_ARGS.of("POLICY: Invalid value for argument");
    };
  }

  boolean isRange() {
    return options.has("RADIUS");
  }

  private double radius() {
    return options.number("RADIUS", 0, 0);
  }

  /** Turns a distance into a score by Redis's formulas. That of IP rises with the distance. */
  double score(double distance) {
    return switch (field.vector().metric()) {
      case L2 -> 1 / (1 + distance);
      case COSINE -> 1 - distance / 2;
      case IP -> (1 + distance) / 2;
    };
  }

  String explain() {
    String epsilon = options.has("EPSILON") ? ", epsilon=" + options.get("EPSILON") : "";
    return isRange()
        ? Fusion.format("vector branch (RANGE: radius=%.4f%s)", radius(), epsilon)
        : "vector branch (KNN)";
  }
}
