package io.miniredis.search.query;

import io.miniredis.search.argument.SearchError;
import io.miniredis.search.schema.Field;
import io.miniredis.search.schema.VectorOptions;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Case;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The vector of a KNN or range query, and its run-time parameters. */
public final class VectorQuery {
  private static final Set<String> ATTRIBUTES =
      Set.of(
          "EF_RUNTIME",
          "EPSILON",
          "HYBRID_POLICY",
          "BATCH_SIZE",
          "SHARD_K_RATIO",
          "SEARCH_WINDOW_SIZE",
          "SEARCH_BUFFER_CAPACITY",
          "USE_SEARCH_HISTORY",
          "RERANK");
  private static final String BAD_QUERY = "Error parsing vector similarity query: ";

  private final Field field;
  private final String blobName;
  private final byte[] blob;
  private final boolean knn;
  private final Map<String, String> parameters = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private @Nullable String distanceName;

  public VectorQuery(Field field, String blobName, byte[] blob, boolean knn) {
    this.field = field;
    this.blobName = blobName;
    this.blob = blob;
    this.knn = knn;
  }

  /** Takes an attribute; false if it does not apply to vector queries. */
  public boolean acceptAttribute(String name, String value) {
    if (name.equalsIgnoreCase("yield_distance_as")) {
      yieldAs(value);
      return true;
    }
    boolean known = ATTRIBUTES.contains(Case.upper(name));
    if (known) {
      set(name, value);
    }
    return known;
  }

  void set(String name, String value) {
    check(
        parameters.put(name, value) == null,
        SearchError.PARAM_DUP,
        "Parameter was specified twice");
  }

  void yieldAs(String name) {
    if (name.isEmpty()) {
      throw SearchError.SYNTAX.of("Invalid value () for `yield_distance_as`");
    }
    if (distanceName != null) {
      throw SearchError.FIELD_DUP.of(
          "Distance field was specified twice for vector query: " + distanceName + " and " + name);
    }
    distanceName = name;
  }

  /** Checks the parameters, some of which need a filter in front of KNN. */
  public void validate(boolean filtered) {
    parameters.forEach((name, value) -> validate(Case.upper(name), Slice.of(value), filtered));
    if (isExhaustive()) {
      check(
          !parameters.containsKey("BATCH_SIZE"),
          SearchError.ADHOC_BATCH_SIZE_IRRELEVANT,
          "'batch size' is irrelevant for the selected policy");
      check(
          !parameters.containsKey("EF_RUNTIME"),
          SearchError.ADHOC_EF_RUNTIME_IRRELEVANT,
          "'EF_RUNTIME' is irrelevant for the selected policy");
    }
  }

  private void validate(String name, Slice value, boolean filtered) {
    VectorOptions.Algorithm algorithm = field.vector().algorithm();
    boolean applies =
        switch (name) {
          case "EF_RUNTIME" -> algorithm == VectorOptions.Algorithm.HNSW && knn;
          case "SEARCH_WINDOW_SIZE", "SEARCH_BUFFER_CAPACITY", "USE_SEARCH_HISTORY" ->
              algorithm == VectorOptions.Algorithm.SVS_VAMANA;
          case "EPSILON" -> algorithm != VectorOptions.Algorithm.FLAT;
          case "RERANK" -> false; // only for Redis's indexes on disk
          default -> ATTRIBUTES.contains(name);
        };
    check(applies, SearchError.OPTION_INVALID, "Invalid option");
    if (name.equals("HYBRID_POLICY") || name.equals("BATCH_SIZE")) {
      check(
          filtered,
          SearchError.HYBRID_ATTR_NON_HYBRID,
          "hybrid query attributes were sent for a non-hybrid query");
    }
    boolean positive = value.isDouble() && value.asDouble() > 0;
    switch (name) {
      case "HYBRID_POLICY" ->
          check(
              value.is("ADHOC_BF") || value.is("BATCHES"),
              SearchError.HYBRID_POLICY_BAD,
              "invalid hybrid policy was given");
      case "USE_SEARCH_HISTORY" ->
          check(
              value.is("ON") || value.is("OFF") || value.is("AUTO"),
              SearchError.VALUE_BAD,
              "Invalid value was given");
      case "SHARD_K_RATIO" ->
          check(
              positive && value.asDouble() <= 1,
              SearchError.QUERY_BAD,
              "Invalid shard k ratio value");
      case "EPSILON" -> {
        check(
            !knn,
            SearchError.RANGE_ATTR_NON_RANGE,
            "range query attributes were sent for a non-range query");
        check(positive, SearchError.VALUE_BAD, "Invalid value was given");
      }
      default ->
          check(positive && value.isLong(), SearchError.VALUE_BAD, "Invalid value was given");
    }
  }

  private static void check(boolean valid, SearchError code, String text) {
    if (!valid) {
      throw code.of(text + " (Error parsing vector similarity parameters)");
    }
  }

  static CommandError invalid(String problem) {
    return SearchError.QUERY_BAD.of(BAD_QUERY + problem);
  }

  public Field field() {
    return field;
  }

  /**
   * Decodes the vector.
   *
   * @throws CommandError if its size is not the field's, or if a component is not finite
   */
  public double[] components() {
    VectorOptions options = field.vector();
    if (blob.length != options.blobSize()) {
      throw invalid(
          "query vector blob size ("
              + blob.length
              + ") does not match index's expected size ("
              + options.blobSize()
              + ").");
    }
    double[] components = options.type().decode(blob, 0, options.dimensions());
    if (!Arrays.stream(components).allMatch(Double::isFinite)) {
      throw invalid("query vector has a component that is not finite");
    }
    return components;
  }

  /** The property that has the distance in results; null if a range query yields none. */
  public @Nullable String distanceName() {
    return distanceName == null && knn ? "__" + field.name() + "_score" : distanceName;
  }

  /** Whether HYBRID_POLICY asks for an exact scan. */
  public boolean isExhaustive() {
    return "ADHOC_BF".equalsIgnoreCase(parameters.get("HYBRID_POLICY"));
  }

  public long efRuntime() {
    String given = parameters.getOrDefault("EF_RUNTIME", parameters.get("SEARCH_WINDOW_SIZE"));
    return given == null ? field.vector().efRuntime() : Long.parseLong(given);
  }

  public double epsilon() {
    String given = parameters.get("EPSILON");
    return given == null ? field.vector().epsilon() : Slice.of(given).asDouble();
  }

  /** The description in FT.EXPLAIN. */
  String explain() {
    StringBuilder text =
        new StringBuilder(
            "`$" + blobName + "` in vector index associated with field @" + field.name());
    parameters.forEach((name, value) -> text.append(", ").append(name).append(" = ").append(value));
    return text + (distanceName() == null ? "" : ", yields distance as `" + distanceName() + "`");
  }
}
