package io.miniredis.stack.json;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.json.path.JsonPath;
import io.miniredis.stack.json.path.PathEvaluation;
import io.miniredis.stack.json.value.JsonException;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import io.miniredis.stack.json.value.JsonPrinter;
import io.miniredis.stack.json.value.JsonValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** JSON.GET and JSON.MGET. */
final class JsonGet {
  private static final Slice NONE = Slice.of("");

  private final Call call;
  private final HeapMeter heap;
  private final List<String> paths = new ArrayList<>(1);
  private Slice indent = NONE;
  private Slice newline = NONE;
  private Slice space = NONE;
  private JsonReplyFormat format = JsonReplyFormat.STRING;

  private JsonGet(Call call) {
    this.call = call;
    heap = call.memory().newMeter();
    for (int i = 2; i < call.argc(); i++) {
      if (call.argIs(i, "INDENT")) {
        indent = optionValue(++i);
      } else if (call.argIs(i, "NEWLINE")) {
        newline = optionValue(++i);
      } else if (call.argIs(i, "SPACE")) {
        space = optionValue(++i);
      } else if (call.argIs(i, "FORMAT")) {
        readFormat(++i);
      } else if (!call.argIs(i, "NOESCAPE")) { // of RedisJSON 1; the default since
        paths.add(JsonArguments.text(call, i));
      }
    }
    if (paths.isEmpty()) {
      paths.add(".");
    }
  }

  private Slice optionValue(int arg) {
    if (arg == call.argc()) {
      throw CommandError.arity(call.spec());
    }
    return call.arg(arg);
  }

  /** In RESP2, Redis refuses FORMAT before the paths and replies with text if it is after one. */
  private void readFormat(int arg) {
    boolean isResp3 = call.reply().protocol() == 3;
    if (!isResp3 && paths.isEmpty()) {
      throw JsonReplyFormat.NEEDS_RESP3;
    }
    JsonReplyFormat wanted = JsonReplyFormat.parse(optionValue(arg), JsonReplyFormat.STRINGS);
    format = isResp3 ? wanted : format;
  }

  static final CommandSpec JSON_GET =
      JsonSpecs.reading(
              "JSON.GET",
              -2,
              "key [INDENT indent] [NEWLINE newline] [SPACE space]"
                  + " [FORMAT <STRING | EXPAND1 | EXPAND>] [path [path ...]]")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Returns a JSON document or parts of it.");

  /**
   * Replies with the matches of one path, or with an object of those of several; nil without a key.
   *
   * <p>Checked in this order: options, type of the key, paths.
   */
  static void get(Call call) {
    new JsonGet(call).reply(JsonArguments.find(call, 1));
  }

  private void reply(@Nullable JsonValue document) {
    if (document == null) {
      call.reply().nil();
    } else if (format != JsonReplyFormat.STRING) {
      call.reply().array(paths.size());
      PathEvaluation evaluation = new PathEvaluation(heap);
      paths.forEach(
          path -> replyExpanded(JsonPath.parse(path).values(document.root(), evaluation)));
    } else if (paths.size() == 1) {
      JsonPath path = JsonPath.parse(paths.get(0));
      replyText(result(heap, path.values(document.root(), heap), path.isLegacy()));
    } else {
      replyText(resultsByPath(document.root()));
    }
  }

  private static JsonNode result(HeapMeter heap, List<JsonNode> matches, boolean isLegacy) {
    if (isLegacy) {
      if (matches.isEmpty()) {
        throw JsonErrors.NO_PATH;
      }
      return matches.get(0);
    }
    return JsonNodes.array(matches, heap);
  }

  private JsonNode resultsByPath(JsonNode root) {
    Map<JsonNode, JsonPath> parsed = new LinkedHashMap<>();
    paths.forEach(path -> parsed.put(JsonNodes.of(path), JsonPath.parse(path)));
    boolean areLegacy = paths.stream().allMatch(JsonPath::hasLegacySyntax);
    Map<JsonNode, JsonNode> results = new LinkedHashMap<>();
    PathEvaluation evaluation = new PathEvaluation(heap);
    parsed.forEach((name, path) ->
        results.put(
            name, result(heap, path.values(root, evaluation), areLegacy && path.isLegacy())));
    return JsonNodes.object(results);
  }

  private void replyExpanded(List<JsonNode> matches) {
    call.reply().array(matches.size());
    for (JsonNode match : matches) {
      if (format.expands(match)) {
        JsonReply.expanded(call.reply(), match);
      } else {
        replyText(match);
      }
    }
  }

  private void replyText(JsonNode value) {
    if (indent.isEmpty() && newline.isEmpty() && space.isEmpty()) {
      JsonReply.text(call, value);
    } else {
      call.memory().reserve(value.length());
      call.reply(new JsonPrinter(indent, newline, space).print(value, call.memory()::reserve));
    }
  }

  static final CommandSpec JSON_MGET =
      JsonSpecs.json("JSON.MGET", -3, "key [key ...] path")
          .flags(CommandFlag.READONLY)
          .keys(KeySpec.readOnly(1, KeySpec.Use.ACCESS).range(-2, 1, 0))
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Returns the same part of several JSON documents.");

  /** Replies for each key as JSON.GET does, but with nil for a wrong type or a wrong path. */
  static void getAll(Call call) {
    int last = call.argc() - 1;
    JsonPath path = parseOrNull(JsonArguments.text(call, last));
    HeapMeter heap = call.memory().newMeter();
    // A key that is repeated thousands of times is evaluated twice, and its second result is kept.
    Set<JsonValue> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Map<JsonValue, Optional<JsonNode>> repeated = new IdentityHashMap<>(0);
    long keptBytes = 0;
    call.reply().array(last - 1);
    for (int key = 1; key < last; key++) {
      heap.rewind(keptBytes);
      JsonValue document =
          JsonArguments.hasOtherType(call, key) ? null : call.find(key, JsonValue.TYPE);
      if (document == null || path == null) {
        call.reply().nil();
        continue;
      }
      Optional<JsonNode> result = repeated.get(document);
      if (result == null) {
        result = resultIfAny(heap, path, document.root());
        if (!seen.add(document)) {
          repeated.put(document, result);
          keptBytes += result.map(JsonNode::length).orElse(0);
        }
      }
      JsonReply.text(call, result.orElse(null));
    }
  }

  private static Optional<JsonNode> resultIfAny(HeapMeter heap, JsonPath path, JsonNode root) {
    List<JsonNode> matches = path.values(root, heap);
    return matches.isEmpty() && path.isLegacy()
        ? Optional.empty()
        : Optional.of(result(heap, matches, path.isLegacy()));
  }

  private static @Nullable JsonPath parseOrNull(String path) {
    try {
      return JsonPath.parse(path);
    } catch (JsonException e) {
      return null;
    }
  }
}
