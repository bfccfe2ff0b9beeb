package io.miniredis.stack.json;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;

/** The JSON.STR* commands, on strings in JSON documents. */
final class JsonStringCommands {
  private static final KeyspaceEvent STRING_APPENDED = KeyspaceEvent.module("json.strappend");

  private JsonStringCommands() {}

  static final CommandSpec JSON_STRLEN =
      JsonSpecs.reading("JSON.STRLEN", -2, "key [path]")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Returns the lengths of JSON strings.");

  /** Replies with lengths in bytes. */
  static void stringLength(Call call) {
    new JsonQuery(call, 1)
        .requireKey(JsonErrors.NO_KEY)
        .requireMatch()
        .reply(
            JsonKind.STRING, JsonErrors::expected, s -> call.reply().integer(s.asBytes().length()));
  }

  static final CommandSpec JSON_STRAPPEND =
      JsonSpecs.growing("JSON.STRAPPEND", -3, "key [path] json")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Appends to JSON strings.");

  /** Appends to strings, and replies with their lengths in bytes. The value is checked last. */
  static void appendString(Call call) {
    boolean hasPath = call.argc() > 3;
    JsonSelection strings = new JsonSelection(call, hasPath ? 2 : call.argc(), JsonKind.STRING);
    if (!strings.targets().isEmpty()) {
      JsonNode suffix = JsonArguments.value(call, hasPath ? 3 : 2);
      if (suffix.kind() != JsonKind.STRING) {
        throw JsonErrors.expected(JsonKind.STRING);
      }
      call.memory()
          .reserveWorking(strings.targets().stream().mapToLong(s -> s.node().length()).sum());
      strings.change(
          STRING_APPENDED, suffix.length(), (target, value) -> JsonNodes.concat(value, suffix));
    }
    strings.reply(string -> call.reply().integer(string.asBytes().length()));
  }
}
