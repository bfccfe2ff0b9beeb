package io.miniredis.stack.json;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.stack.json.path.JsonEditor;
import io.miniredis.stack.json.path.JsonMatch;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import io.miniredis.stack.json.value.JsonValue;
import java.util.List;

/** Empties containers and zeroes numbers, and replies with how many were not so before. */
final class JsonClear implements Command {
  private static final KeyspaceEvent CLEAR = KeyspaceEvent.module("json.clear");

  static final CommandSpec JSON_CLEAR =
      JsonSpecs.writing("JSON.CLEAR", -2, "key [path]")
          .frees()
          .docs(
              "2.0.0",
              JsonSpecs.COMPLEXITY,
              "Empties JSON arrays and objects, and sets numbers to 0.");

  @Override
  public void execute(Call call) {
    JsonArguments.requireAtMost(call, 3);
    JsonValue document = JsonArguments.require(call);
    List<JsonMatch> matches =
        JsonArguments.path(call, 2).matches(document.root(), call.memory().newMeter()).stream()
            .filter(match -> !cleared(match.node()).isEquivalent(match.node(), value -> {}))
            .toList();
    JsonEditor editor = JsonArguments.editor(call, document.root(), matches, 0);
    int count = editor.keepOutermost();
    if (count > 0) {
      document.root(editor.apply((match, value) -> cleared(value)));
      call.changed(1, CLEAR);
    }
    call.reply().integer(count);
  }

  private static JsonNode cleared(JsonNode value) {
    return switch (value.kind()) {
      case ARRAY -> JsonNodes.EMPTY_ARRAY;
      case OBJECT -> JsonNodes.EMPTY_OBJECT;
      case NUMBER -> JsonNodes.of(0);
      default -> value;
    };
  }
}
