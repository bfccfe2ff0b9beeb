package io.miniredis.stack.json;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import io.miniredis.stack.json.value.JsonUpdates;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The JSON.ARR* commands, on arrays in JSON documents. */
final class JsonArrayCommands {
  private static final CommandError OUT_OF_BOUNDS = CommandError.of("ERR index out of bounds");
  private static final KeyspaceEvent APPEND = KeyspaceEvent.module("json.arrappend");
  private static final KeyspaceEvent INSERT = KeyspaceEvent.module("json.arrinsert");
  private static final KeyspaceEvent POP = KeyspaceEvent.module("json.arrpop");
  private static final KeyspaceEvent TRIM = KeyspaceEvent.module("json.arrtrim");

  /** With fewer elements, searching an array again costs less than remembering the result. */
  private static final int SHORT_ARRAY = 32;

  private JsonArrayCommands() {}

  static final CommandSpec JSON_ARRAPPEND =
      JsonSpecs.growing("JSON.ARRAPPEND", -3, "key path json [json ...]")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Appends values to JSON arrays.");

  /** Appends values, and replies with the new lengths. */
  static void append(Call call) {
    if (call.argc() < 4) {
      throw CommandError.arity(call.spec());
    }
    add(call, 3, APPEND, JsonNode::size);
  }

  static final CommandSpec JSON_ARRINSERT =
      JsonSpecs.growing("JSON.ARRINSERT", -5, "key path index json [json ...]")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Inserts values into JSON arrays.");

  /** Inserts values in front of an index, and replies with the new lengths. */
  static void insert(Call call) {
    long index = JsonArguments.index(call, 3);
    add(call, 4, INSERT, array -> absolute(index, array));
  }

  private static long absolute(long index, JsonNode array) {
    return index < 0 ? array.size() + index : index;
  }

  /** The position of the element at an index, or of the nearest one. */
  static int nearest(long index, JsonNode array) {
    return Math.clamp(absolute(index, array), 0, Math.max(0, array.size() - 1));
  }

  private static void add(
      Call call, int first, KeyspaceEvent event, ToLongFunction<JsonNode> place) {
    List<JsonNode> values =
        IntStream.range(first, call.argc()).mapToObj(i -> JsonArguments.value(call, i)).toList();
    int depth = values.stream().mapToInt(JsonNode::depth).max().orElseThrow();
    JsonSelection arrays = new JsonSelection(call, 2, JsonKind.ARRAY);
    arrays.targets().forEach(array -> JsonNode.checkDepth(array.level() + 1 + depth));
    arrays.change(
        event,
        values.stream().mapToLong(JsonNode::length).sum(),
        (target, array) -> {
          long at = place.applyAsLong(array);
          if (at < 0 || at > array.size()) {
            throw OUT_OF_BOUNDS;
          }
          return JsonUpdates.splice(array, (int) at, (int) at, values);
        });
    arrays.reply(array -> call.reply().integer(array.size()));
  }

  static final CommandSpec JSON_ARRTRIM =
      JsonSpecs.writing("JSON.ARRTRIM", 5, "key path start stop")
          .frees()
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Cuts JSON arrays to a range.");

  /** Keeps a range with both its ends, and replies with the new lengths. */
  static void trim(Call call) {
    long start = JsonArguments.index(call, 3);
    long stop = JsonArguments.index(call, 4);
    JsonSelection arrays = new JsonSelection(call, 2, JsonKind.ARRAY);
    arrays.change(TRIM, 0, (target, array) -> trimmed(array, start, stop));
    arrays.reply(array -> call.reply().integer(array.size()));
  }

  private static JsonNode trimmed(JsonNode array, long start, long stop) {
    long first = Math.max(0, absolute(start, array));
    int last = nearest(stop, array);
    if (array.size() == 0 || first > last) {
      return JsonNodes.EMPTY_ARRAY;
    }
    JsonNode head = JsonUpdates.splice(array, last + 1, array.size(), List.of());
    return JsonUpdates.splice(head, 0, (int) first, List.of());
  }

  static final CommandSpec JSON_ARRPOP =
      JsonSpecs.writing(
              "JSON.ARRPOP", -2, "key [FORMAT <STRINGS | EXPAND1 | EXPAND>] [path [index]]")
          .frees()
          .docs(
              "1.0.0", JsonSpecs.COMPLEXITY, "Removes an element from JSON arrays and returns it.");

  /**
   * Removes the element nearest to an index, and replies with it; nil for an empty array. As in
   * Redis, an index that is not a number is the default, -1.
   */
  static void pop(Call call) {
    boolean hasFormat = call.argc() > 3 && call.argIs(2, "FORMAT");
    JsonReplyFormat format = hasFormat ? popFormat(call) : JsonReplyFormat.STRINGS;
    int path = hasFormat ? 4 : 2;
    JsonArguments.requireAtMost(call, path + 2);
    boolean hasIndex = path + 1 < call.argc() && call.arg(path + 1).isLong();
    long index = hasIndex ? call.longArg(path + 1) : -1;
    JsonSelection arrays = new JsonSelection(call, path, JsonKind.ARRAY);
    arrays.edit(
        0,
        (target, array) -> {
          int at = nearest(index, array);
          return JsonUpdates.splice(array, at, Math.min(at + 1, array.size()), List.of());
        });
    if (arrays.targets().stream().anyMatch(array -> array.node().size() > 0)) {
      call.changed(1, POP);
    }
    arrays.replyOfOld(array -> replyElement(call, array, index, format));
  }

  private static JsonReplyFormat popFormat(Call call) {
    JsonReplyFormat format = JsonReplyFormat.parse(call.arg(3), JsonReplyFormat.STRING);
    if (call.reply().protocol() != 3 && !call.isReplayed()) {
      throw JsonReplyFormat.NEEDS_RESP3;
    }
    if (format != JsonReplyFormat.STRINGS && JsonArguments.path(call, 4).isLegacy()) {
      throw CommandError.of("Legacy paths are supported only with FORMAT STRINGS");
    }
    return format;
  }

  private static void replyElement(Call call, JsonNode array, long index, JsonReplyFormat format) {
    JsonNode element = array.size() == 0 ? null : array.get(nearest(index, array));
    if (element != null && format.expands(element)) {
      JsonReply.expanded(call.reply(), element);
    } else {
      call.reply(element == null ? null : element.text());
    }
  }

  static final CommandSpec JSON_ARRLEN =
      JsonSpecs.reading("JSON.ARRLEN", -2, "key [path]")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Returns the lengths of JSON arrays.");

  static void arrayLength(Call call) {
    new JsonQuery(call, 1)
        .requireKey(JsonErrors.NO_KEY)
        .requireMatch()
        .reply(JsonKind.ARRAY, JsonErrors::noMatch, array -> call.reply().integer(array.size()));
  }

  static final CommandSpec JSON_ARRINDEX =
      JsonSpecs.reading("JSON.ARRINDEX", -4, "key path json [start [stop]]")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Finds a value in JSON arrays.");

  /** Replies with the first index of a value before {@code stop} (0 is the end), or -1. */
  static void arrayIndex(Call call) {
    long start = JsonArguments.index(call, 4);
    long stop = JsonArguments.index(call, 5);
    JsonArguments.requireAtMost(call, 6);
    JsonQuery arrays = new JsonQuery(call, 1);
    JsonNode wanted = JsonArguments.value(call, 3);
    if (!arrays.hasKey) {
      throw JsonErrors.NO_PATH;
    }
    Map<JsonNode, Integer> known = new HashMap<>(); // $[0,0,0] selects one array several times
    Function<JsonNode, Integer> search = array -> indexOf(array, wanted, start, stop);
    arrays
        .requireMatch()
        .reply(
            JsonKind.ARRAY,
            JsonErrors::expected,
            array ->
                call.reply()
                    .integer(
                        array.size() < SHORT_ARRAY
                            ? search.apply(array)
                            : known.computeIfAbsent(array, search)));
  }

  private static int indexOf(JsonNode array, JsonNode wanted, long start, long stop) {
    int first = nearest(start, array);
    long end = stop <= 0 ? array.size() + stop : stop;
    Iterator<JsonNode> elements = array.values().iterator();
    for (int i = 0; i < end && elements.hasNext(); i++) {
      JsonNode element = elements.next();
      if (i >= first && element.deepEquals(wanted)) {
        return i;
      }
    }
    return -1;
  }
}
