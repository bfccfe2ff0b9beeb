package io.miniredis.stack.json;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.stack.json.path.JsonEditor;
import io.miniredis.stack.json.path.JsonMatch;
import io.miniredis.stack.json.path.JsonPath;
import io.miniredis.stack.json.path.PathEvaluation;
import io.miniredis.stack.json.value.FloatPrecision;
import io.miniredis.stack.json.value.JsonKind;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonUpdates;
import io.miniredis.stack.json.value.JsonValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The work of JSON.SET, JSON.MSET and JSON.MERGE. They change the matches of a path, or else add
 * the member that its last step names. The reply is nil unless every change was made; one that
 * would nest the document too deeply is not. The key keeps its expiry.
 */
final class JsonAssignment {
  private static final CommandError NOT_AT_ROOT =
      CommandError.of("ERR new objects must be created at the root");
  private static final CommandError NOT_SINGULAR = CommandError.of("Err wrong static path");
  private static final CommandError NO_INDEX = CommandError.of("ERR array index out of range");
  private static final KeyspaceEvent MSET = KeyspaceEvent.module("json.mset");

  private final Call call;
  private final HeapMeter heap;
  private final boolean merges;
  private PathEvaluation evaluation; // of the current key
  private boolean mayAdd = true;
  private boolean mayReplace = true;
  private @Nullable FloatPrecision precision;
  private boolean isComplete = true;

  JsonAssignment(Call call, boolean merges) {
    this.call = call;
    heap = call.memory().newMeter();
    evaluation = new PathEvaluation(heap);
    this.merges = merges;
  }

  void execute(KeyspaceEvent event) {
    readOptions();
    JsonNode root = rootOf(1);
    JsonNode value = JsonArguments.value(call, 3);
    if (precision != null) {
      value = precision.roundArrays(value, heap);
    }
    store(1, changed(root, JsonArguments.path(call, 2), value), event);
    reply();
  }

  private void readOptions() {
    for (OptionReader options = call.options(4); options.hasNext(); ) {
      boolean acceptsCondition = !merges && mayAdd && mayReplace;
      if (acceptsCondition && options.accept("NX")) {
        mayReplace = false;
      } else if (acceptsCondition && options.accept("XX")) {
        mayAdd = false;
      } else if (!merges && options.option("FPHA")) {
        precision = call.arg(options.value()).oneOf(FloatPrecision.values());
        require(precision != null, "ERR invalid FPHA type");
      } else if (options.option("FORMAT")) {
        Slice format = call.arg(options.value());
        require(!format.is("BSON"), "ERR FORMAT BSON is not supported");
        require(format.is("JSON") || format.is("STRING"), "ERR wrong format");
      } else {
        boolean lacksValue = options.accept("FORMAT") || (!merges && options.accept("FPHA"));
        throw lacksValue ? CommandError.arity(call.spec()) : CommandError.SYNTAX;
      }
    }
  }

  private static void require(boolean condition, String error) {
    if (!condition) {
      throw CommandError.of(error);
    }
  }

  /** A key of JSON.MSET, whose triplets share one bound on work. */
  private static final class Pending {
    final PathEvaluation evaluation;
    @Nullable JsonNode root; // null until a triplet changes it

    Pending(HeapMeter heap) {
      evaluation = new PathEvaluation(heap);
    }
  }

  void executeAll() {
    Map<ByteBuffer, Pending> keys = new HashMap<>();
    List<@Nullable Pending> changes = new ArrayList<>();
    for (int key = 1; key < call.argc(); key += 3) {
      ByteBuffer name = ByteBuffer.wrap(call.buffer(), call.offset(key), call.length(key));
      Pending pending = keys.computeIfAbsent(name, first -> new Pending(heap));
      evaluation = pending.evaluation;
      JsonNode result = changedByTriplet(key, pending.root);
      changes.add(result == null ? null : pending);
      if (result != null) {
        pending.root = result;
      }
    }
    for (int i = 0; i < changes.size(); i++) {
      Pending pending = changes.get(i);
      store(1 + 3 * i, pending == null ? null : pending.root, MSET);
    }
    reply();
  }

  private @Nullable JsonNode changedByTriplet(int key, @Nullable JsonNode pending) {
    JsonNode root = rootOf(key);
    JsonPath path = JsonArguments.path(call, key + 1);
    JsonNode value = JsonArguments.value(call, key + 2);
    JsonNode result = changed(root, path, value);
    if (pending == null) {
      return result;
    }
    boolean hasTarget =
        !path.matches(pending, evaluation).isEmpty()
            || (path.isSingular() && path.lastName() != null);
    return hasTarget ? changed(pending, path, value) : null;
  }

  private @Nullable JsonNode rootOf(int key) {
    JsonValue document = JsonArguments.find(call, key);
    return document == null ? null : document.root();
  }

  /** The new document, or null if nothing changes. */
  private @Nullable JsonNode changed(@Nullable JsonNode root, JsonPath path, JsonNode value) {
    JsonNode result = apply(root, path, value);
    if (root != null && result != null) {
      JsonArguments.checkGrowth(call, root, result);
    }
    return result;
  }

  private @Nullable JsonNode apply(@Nullable JsonNode root, JsonPath path, JsonNode value) {
    if (root == null) {
      if (mayAdd && !path.isRoot()) {
        throw NOT_AT_ROOT;
      }
      return mayAdd ? value : null;
    }
    if (path.isRoot()) {
      return mayReplace ? combine(root, value) : null;
    }
    List<JsonMatch> matches = path.matches(root, evaluation);
    if (mayReplace && !matches.isEmpty()) {
      return replace(root, matches, value);
    }
    if (mayAdd && !path.isSingular()) {
      throw NOT_SINGULAR;
    }
    return mayAdd && matches.isEmpty() ? addMember(root, path, value) : null;
  }

  private JsonNode combine(JsonNode old, JsonNode value) {
    return merges ? JsonUpdates.merge(old, value) : value;
  }

  private @Nullable JsonNode replace(JsonNode root, List<JsonMatch> matches, JsonNode value) {
    int deepest = JsonNode.MAX_DEPTH - value.depth();
    List<JsonMatch> fitting = new ArrayList<>(matches);
    isComplete &= !fitting.removeIf(match -> match.level() > deepest);
    if (fitting.isEmpty()) {
      return null;
    }
    return JsonArguments.editor(call, root, fitting, value.length())
        .apply((match, old) -> combine(old, value));
  }

  private @Nullable JsonNode addMember(JsonNode root, JsonPath path, JsonNode value) {
    JsonNode name = path.lastName();
    if (name == null) {
      throw NO_INDEX;
    }
    List<JsonMatch> parent = path.parent().matches(root, evaluation);
    if (parent.isEmpty()
        || parent.get(0).node().kind() != JsonKind.OBJECT
        || parent.get(0).level() + value.depth() >= JsonNode.MAX_DEPTH) {
      return null;
    }
    return new JsonEditor(root, parent)
        .apply((match, object) -> JsonUpdates.addMembers(object, Map.of(name, value)));
  }

  private void store(int key, @Nullable JsonNode root, KeyspaceEvent event) {
    if (root == null) {
      isComplete = false;
    } else {
      call.findOrCreate(key, JsonValue.TYPE).root(root);
      call.changed(key, event);
    }
  }

  private void reply() {
    if (isComplete) {
      call.reply().simple(SharedReplies.OK);
    } else {
      call.reply().nil();
    }
  }
}
