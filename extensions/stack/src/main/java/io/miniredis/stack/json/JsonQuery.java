package io.miniredis.stack.json;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.stack.json.path.JsonMatch;
import io.miniredis.stack.json.path.JsonPath;
import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonValue;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The values that a read command describes: each match of JSONPath, or the first of a legacy path.
 * The commands' replies to a missing key or match differ from each other, as in Redis.
 */
final class JsonQuery {
  private final ReplyWriter reply;
  final JsonPath path;
  final boolean hasKey;
  private final List<JsonNode> matches;

  JsonQuery(Call call, int key) {
    JsonValue document = JsonArguments.find(call, key);
    reply = call.reply();
    path = JsonArguments.path(call, key + 1);
    hasKey = document != null;
    matches =
        document == null
            ? List.of()
            : path.matches(document.root(), call.memory().newMeter()).stream()
                .map(JsonMatch::node)
                .toList();
  }

  /** Refuses JSONPath on a missing key. */
  JsonQuery requireKey(CommandError otherwise) {
    if (!hasKey && !path.isLegacy()) {
      throw otherwise;
    }
    return this;
  }

  /** Refuses a legacy path without a match in an existing key. */
  JsonQuery requireMatch() {
    if (hasKey && path.isLegacy() && matches.isEmpty()) {
      throw JsonErrors.NO_PATH;
    }
    return this;
  }

  /** Replies for values of a kind. Another kind is nil, or an error for a legacy path. */
  void reply(JsonKind kind, Function<JsonKind, CommandError> error, Consumer<JsonNode> writer) {
    if (!path.isLegacy()) {
      JsonReply.each(reply, matches, kind, writer);
    } else if (!matches.isEmpty() && matches.get(0).kind() != kind) {
      throw error.apply(kind);
    } else {
      reply(writer);
    }
  }

  void reply(Consumer<JsonNode> writer) {
    if (!path.isLegacy()) {
      reply.array(matches.size());
      matches.forEach(writer);
    } else if (matches.isEmpty()) {
      reply.nil();
    } else {
      writer.accept(matches.get(0));
    }
  }
}
