package io.miniredis.stack.json;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.stack.json.path.JsonEditor;
import io.miniredis.stack.json.path.JsonMatch;
import io.miniredis.stack.json.path.JsonPath;
import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonNodes;
import io.miniredis.stack.json.value.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The matches of a path, for a command that changes values of one kind. JSONPath gets a reply for
 * each match, with nil for other kinds. A legacy path gets that of the last match of the kind.
 */
final class JsonSelection {
  private final Call call;
  private final JsonValue document;
  private final JsonPath path;
  private final JsonKind kind;
  private final List<JsonMatch> all;
  private final List<JsonMatch> targets;
  private final JsonNode[] before;
  private final JsonNode[] after;

  /** Checks in this order: type of the key, that it exists, path, that a legacy path matches. */
  JsonSelection(Call call, int pathArg, JsonKind kind) {
    this.call = call;
    this.kind = kind;
    document = JsonArguments.require(call);
    path = JsonArguments.path(call, pathArg);
    all = path.matches(document.root(), call.memory().newMeter());
    targets = new ArrayList<>(all);
    targets.removeIf(match -> match.node().kind() != kind);
    if (path.isLegacy() && targets.isEmpty()) {
      throw JsonErrors.noMatch(kind);
    }
    before = new JsonNode[targets.size()];
    after = new JsonNode[targets.size()];
  }

  boolean isLegacy() {
    return path.isLegacy();
  }

  /** The matches of the kind. */
  List<JsonMatch> targets() {
    return targets;
  }

  /**
   * Changes all targets, or none if the edit throws.
   *
   * @param growth the maximum number of bytes that the edit adds to a target
   */
  void edit(long growth, JsonEditor.Edit edit) {
    JsonEditor editor = JsonArguments.editor(call, document.root(), targets, growth);
    JsonNode root =
        editor.apply((target, value) -> {
          before[target] = value;
          after[target] = requireNonNull(edit.apply(target, value));
          return after[target];
        });
    JsonArguments.checkGrowth(call, document.root(), root);
    document.root(root);
  }

  /** As {@link #edit}, and announces the change if there is a target. */
  void change(KeyspaceEvent event, long growth, JsonEditor.Edit edit) {
    edit(growth, edit);
    if (!targets.isEmpty()) {
      call.changed(1, event);
    }
  }

  /** The new values, with JSON's null for matches of other kinds. */
  List<JsonNode> results() {
    return spread(after);
  }

  /** Replies with a function of the new values. */
  void reply(Consumer<JsonNode> writer) {
    reply(after, writer);
  }

  private void reply(JsonNode[] values, Consumer<JsonNode> writer) {
    if (path.isLegacy()) {
      writer.accept(values[values.length - 1]);
    } else {
      JsonReply.each(call.reply(), spread(values), kind, writer);
    }
  }

  /** Replies with a function of the old values. */
  void replyOfOld(Consumer<JsonNode> writer) {
    reply(before, writer);
  }

  private List<JsonNode> spread(JsonNode[] ofTargets) {
    List<JsonNode> values = new ArrayList<>(all.size());
    int next = 0;
    for (JsonMatch match : all) {
      values.add(match.node().kind() == kind ? ofTargets[next++] : JsonNodes.NULL);
    }
    return values;
  }
}
