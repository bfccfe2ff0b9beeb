package io.miniredis.stack.json.path;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.stack.json.value.JsonException;
import io.miniredis.stack.json.value.JsonNode;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A parsed path of either dialect. Immutable and thread-safe.
 *
 * <p>A path selects values of a document, or it is a projection, which computes values: {@code
 * $.price * 2}. An evaluation that takes too many steps ends with a {@link JsonException}.
 */
public final class JsonPath {
  private static final PathQuery WHOLE = new PathQuery(true, List.of());
  private static final JsonPath ROOT = new JsonPath(WHOLE, false);

  /** The path {@code .}, which is the default of all commands. */
  public static final JsonPath LEGACY_ROOT = new JsonPath(WHOLE, true);

  /** The beginning of a projection in which a sign, a parenthesis or a function comes first. */
  private static final Pattern PREFIXED =
      Pattern.compile("\\(|[-+] *+(\\(|\\$([.\\[]|$))|[-+]?[A-Za-z]\\w*+ *+\\(");

  private final PathExpression expression;
  private final boolean isLegacy;

  private JsonPath(PathExpression expression, boolean isLegacy) {
    this.expression = expression;
    this.isLegacy = isLegacy;
  }

  /**
   * Parses a path.
   *
   * @throws JsonException if it is malformed
   */
  public static JsonPath parse(String text) {
    if (text.equals("$") || text.equals(".")) {
      return text.equals("$") ? ROOT : LEGACY_ROOT;
    }
    if (!hasLegacySyntax(text)) {
      return new JsonPath(JsonPathParser.parse(text), false);
    }
    PathExpression expression = JsonPathParser.parse((text.startsWith(".") ? "$" : "$.") + text);
    return new JsonPath(expression, expression instanceof PathQuery);
  }

  /** Whether a path is of the legacy dialect, in which {@code $a} is the name of a member. */
  public static boolean hasLegacySyntax(String text) {
    return text.startsWith("$")
        ? text.length() > 1 && ".[~".indexOf(text.charAt(1)) < 0
        : !PREFIXED.matcher(text).lookingAt();
  }

  /** Whether commands reply with one value for this path, not with an array of all matches. */
  public boolean isLegacy() {
    return isLegacy;
  }

  public boolean isRoot() {
    return expression instanceof PathQuery query && query.selectors().isEmpty();
  }

  /** Whether the path consists of single names and indexes, so that it has at most one match. */
  public boolean isSingular() {
    return expression instanceof PathQuery query
        && query.selectors().stream().allMatch(PathSelector::isSingular);
  }

  /** The values that the path selects or computes. */
  public List<JsonNode> values(JsonNode root, HeapMeter heap) {
    return isRoot() ? List.of(root) : values(root, new PathEvaluation(heap));
  }

  /** The same, within what other paths have left of an evaluation's steps. */
  public List<JsonNode> values(JsonNode root, PathEvaluation evaluation) {
    return expression.evaluate(root, evaluation.begin(root)).nodes();
  }

  /**
   * The values that the path selects, with their places.
   *
   * @throws JsonException if it is a projection
   */
  public List<JsonMatch> matches(JsonNode root, HeapMeter heap) {
    return matches(root, new PathEvaluation(heap));
  }

  /** The same, within what other paths have left of an evaluation's steps. */
  public List<JsonMatch> matches(JsonNode root, PathEvaluation evaluation) {
    return query().select(root, evaluation.begin(root));
  }

  /** The path without its last step. It must be singular, and not the root. */
  public JsonPath parent() {
    List<PathSelector> selectors = query().selectors();
    return new JsonPath(new PathQuery(true, selectors.subList(0, selectors.size() - 1)), isLegacy);
  }

  /** The name in the last step; null for an index. The path must be singular, and not the root. */
  public @Nullable JsonNode lastName() {
    return query().selectors().getLast() instanceof PathSelector.Names last
        ? last.names().get(0)
        : null;
  }

  private PathQuery query() {
    if (expression instanceof PathQuery query) {
      return query;
    }
    throw new JsonException(
        "ERR computed/projection expressions are only supported by JSON.GET/JSON.MGET/JSON.RESP");
  }
}
