package io.miniredis.console.api;

import io.miniredis.console.http.Parameters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Scans the keys that begin with {@code prefix}, whose whole name matches {@code pattern}, and that
 * have the {@code type}. SCAN ignores the user's key patterns, so they are applied here.
 */
final class KeyScan implements CursorWalk.Visitor {
  private static final String KEYS_PER_STEP = "250";

  private final UserRequest request;
  private final TreeLevel level;
  private final Predicate<RespValue> isVisible;
  private long stepsTaken;

  private KeyScan(UserRequest request) {
    Parameters parameters = request.parameters();
    this.request = request;
    this.isVisible = isVisible(request);
    this.level =
        new TreeLevel(
            parameters.text("prefix"),
            parameters.isTrue("flat")
                ? ""
                : parameters.has("delimiter") ? parameters.text("delimiter") : ":",
            parameters.isTrue("bySize"),
            parameters.has("after") ? parameters.text("after") : null);
  }

  /** Streams one level of the tree while it is counted. */
  static void list(UserRequest request) throws IOException {
    CursorWalk.run(request, steps(request), new KeyScan(request));
  }

  /**
   * Streams the {@code names} of the keys for a {@link BulkChange}, and the number of those that
   * are {@code tooLong} to be read whole.
   */
  static void names(UserRequest request) throws IOException {
    Predicate<RespValue> isVisible = isVisible(request);
    CursorWalk.run(
        request,
        steps(request),
        found -> {
          List<RespValue> keys = found.stream().filter(isVisible).toList();
          List<String> names =
              keys.stream().filter(key -> key.omitted() == 0).map(RespValue::text).toList();
          if (!keys.isEmpty()) {
            request.exchange().emit(Map.of("names", names, "tooLong", keys.size() - names.size()));
          }
        });
  }

  private static Function<String, List<String>> steps(UserRequest request) {
    request.requirePermission("SCAN", "0");
    String pattern = request.parameters().text("pattern");
    String type = request.parameters().text("type");
    String match =
        pattern.isEmpty()
            ? request.parameters().text("prefix").replaceAll("[\\\\*?\\[\\]]", "\\\\$0") + "*"
            : pattern;
    return cursor ->
        type.isEmpty()
            ? List.of("SCAN", cursor, "MATCH", match, "COUNT", KEYS_PER_STEP)
            : List.of("SCAN", cursor, "MATCH", match, "COUNT", KEYS_PER_STEP, "TYPE", type);
  }

  /** A pattern cannot be checked against the mere beginning of a name. */
  private static Predicate<RespValue> isVisible(UserRequest request) {
    String prefix = request.parameters().text("prefix");
    TextMatch text = new TextMatch(request.parameters());
    return key ->
        key.text().startsWith(prefix)
            && text.isIn(key.text())
            && (key.omitted() == 0
                ? request.permissions().mayRead(key.text())
                : request.permissions().mayReadAllKeys());
  }

  @Override
  public void visit(List<RespValue> found) throws IOException {
    stepsTaken++;
    List<RespValue> keys = found.stream().filter(isVisible).toList();
    List<List<String>> commands =
        keys.stream().map(key -> List.of("MEMORY", "USAGE", key.text())).toList();
    boolean withSizes = !keys.isEmpty() && request.permissions().mayRun(commands.get(0));
    List<RespValue> sizes = withSizes ? request.client().pipeline(commands) : List.of();
    for (int i = 0; i < keys.size(); i++) {
      RespValue key = keys.get(i);
      long size = withSizes ? sizes.get(i).number() : 0;
      level.add(key.text(), key.omitted() == 0 ? size : key.text().length() + key.omitted());
    }
  }

  @Override
  public long heapBytes() {
    return level.heapBytes();
  }

  @Override
  public Map<String, Object> report() throws IOException {
    List<Object> rows = new ArrayList<>();
    List<TreeLevel.Node> page = level.page();
    List<List<String>> commands =
        page.stream()
            .filter(node -> node.kind() == TreeLevel.Kind.KEY)
            .map(node -> List.of("TYPE", node.name()))
            .filter(request.permissions()::mayRun)
            .toList();
    List<RespValue> replies = request.client().pipeline(commands);
    Map<String, String> types = new HashMap<>();
    for (int i = 0; i < commands.size(); i++) {
      types.put(commands.get(i).get(1), replies.get(i).isError() ? "" : replies.get(i).text());
    }
    for (TreeLevel.Node node : page) {
      rows.add(
          Map.of(
              "name", node.name(),
              "kind", node.kind().name().toLowerCase(Locale.ROOT),
              "type", types.getOrDefault(node.name(), ""),
              "keys", node.keys(),
              "bytes", node.bytes()));
    }
    return Map.of(
        "keys",
        level.keys(),
        "bytes",
        level.bytes(),
        "rows",
        rows,
        "more",
        level.hasMore(),
        "partial",
        level.isPartial(),
        "steps",
        stepsTaken);
  }
}
