package io.miniredis.stack.json;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.stack.json.path.JsonEditor;
import io.miniredis.stack.json.path.JsonPath;
import io.miniredis.stack.json.value.JsonValue;

/** JSON.DEL and its synonym JSON.FORGET. */
final class JsonDel {
  private static final KeyspaceEvent DELETE = KeyspaceEvent.module("json.del");

  private JsonDel() {}

  static final CommandSpec JSON_FORGET =
      JsonSpecs.writing("JSON.FORGET", -2, "key [path]")
          .frees()
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Deletes JSON values.");

  static final CommandSpec JSON_DEL =
      JsonSpecs.writing("JSON.DEL", -2, "key [path]")
          .frees()
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Deletes JSON values.");

  /**
   * Deletes the matches, and replies with the number of the outermost. The key goes with the root,
   * or with the root's last element or member.
   */
  static void delete(Call call) {
    JsonValue document = JsonArguments.find(call, 1);
    int count = document == null ? 0 : delete(call, document, JsonArguments.path(call, 2));
    if (count > 0) {
      call.changed(1, DELETE);
    }
    call.reply().integer(count);
  }

  private static int delete(Call call, JsonValue document, JsonPath path) {
    if (path.isRoot()) {
      call.delete(1);
      return 1;
    }
    JsonEditor editor =
        JsonArguments.editor(
            call, document.root(), path.matches(document.root(), call.memory().newMeter()), 0);
    int count = editor.keepOutermost();
    document.root(editor.apply((match, value) -> null));
    if (count > 0 && document.root().size() == 0) {
      call.delete(1);
    }
    return count;
  }
}
