package io.miniredis.stack.json;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.stack.json.path.JsonPath;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonValue;
import java.util.List;

/** Replies with JSON values as nested arrays. */
final class JsonResp implements Command {
  static final CommandSpec JSON_RESP =
      JsonSpecs.reading("JSON.RESP", -2, "key [path]")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Returns JSON values as nested arrays.");

  @Override
  public void execute(Call call) {
    JsonValue document = JsonArguments.find(call, 1);
    if (document == null) {
      call.reply().nil();
      return;
    }
    JsonPath path = JsonArguments.path(call, 2);
    List<JsonNode> values = path.values(document.root(), call.memory().newMeter());
    if (!path.isLegacy()) {
      call.reply().array(values.size());
      values.forEach(value -> JsonReply.tagged(call.reply(), value));
    } else if (values.isEmpty()) {
      throw JsonErrors.NO_PATH;
    } else {
      JsonReply.tagged(call.reply(), values.get(0));
    }
  }
}
