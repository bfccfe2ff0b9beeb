package io.miniredis.stack.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.stack.json.path.JsonEditor;
import io.miniredis.stack.json.path.JsonMatch;
import io.miniredis.stack.json.path.JsonPath;
import io.miniredis.stack.json.value.JsonNode;
import io.miniredis.stack.json.value.JsonParser;
import io.miniredis.stack.json.value.JsonValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the keys, paths and values among the arguments of JSON commands. */
final class JsonArguments {
  private static final int PARSER_BYTES_PER_BYTE = 4;
  private static final int EDITOR_BYTES_PER_MATCH = 256;

  private JsonArguments() {}

  /** The document of a key, or null if the key does not exist. */
  static @Nullable JsonValue find(Call call, int arg) {
    if (hasOtherType(call, arg)) {
      throw JsonErrors.WRONG_TYPE;
    }
    return call.find(arg, JsonValue.TYPE);
  }

  static boolean hasOtherType(Call call, int arg) {
    return call.has(arg) && !(call.peek(arg) instanceof JsonValue);
  }

  /** The document of the first key, which must exist. */
  static JsonValue require(Call call) {
    JsonValue document = find(call, 1);
    if (document == null) {
      throw JsonErrors.NO_KEY;
    }
    return document;
  }

  static String text(Call call, int arg) {
    JsonParser.checkUtf8(call.arg(arg));
    return new String(call.buffer(), call.offset(arg), call.length(arg), UTF_8);
  }

  /** A path; the root if the argument is absent. */
  static JsonPath path(Call call, int arg) {
    return arg < call.argc() ? JsonPath.parse(text(call, arg)) : JsonPath.LEGACY_ROOT;
  }

  static JsonNode value(Call call, int arg) {
    call.memory().reserveWorking((long) PARSER_BYTES_PER_BYTE * call.length(arg));
    return JsonParser.parse(call.arg(arg), call.memory().newMeter());
  }

  /** An integer; 0 if the argument is absent. */
  static long index(Call call, int arg) {
    return arg < call.argc() ? call.longArg(arg, JsonErrors.NOT_INTEGER) : 0;
  }

  static void requireAtMost(Call call, int argc) {
    if (call.argc() > argc) {
      throw CommandError.arity(call.spec());
    }
  }

  /**
   * Refuses a document that has grown too long to be saved and loaded: both copy its whole text.
   */
  static void checkGrowth(Call call, JsonNode before, JsonNode after) {
    long longest = call.memory().heapLimit() / PARSER_BYTES_PER_BYTE;
    if (after.length() > Math.max(longest, before.length()) && !call.isReplayed()) {
      throw call.memory().tooLarge();
    }
  }

  /**
   * Returns an editor, after reserving the memory to add the given number of bytes to each match.
   */
  static JsonEditor editor(Call call, JsonNode root, List<JsonMatch> matches, long growth) {
    long added = JsonNode.checkLength(matches.size() * growth);
    call.memory().reserve(added, (long) EDITOR_BYTES_PER_MATCH * matches.size(), 0);
    return new JsonEditor(root, matches);
  }
}
