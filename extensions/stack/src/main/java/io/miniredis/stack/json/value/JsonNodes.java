package io.miniredis.stack.json.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Creates JSON values. A value beyond {@link JsonNode#MAX_LENGTH} is a {@link JsonException}. */
public final class JsonNodes {
  public static final JsonNode NULL = PackedJson.ascii("null");
  public static final JsonNode TRUE = PackedJson.ascii("true");
  public static final JsonNode FALSE = PackedJson.ascii("false");
  public static final JsonNode EMPTY_ARRAY = PackedJson.ascii("[]");
  public static final JsonNode EMPTY_OBJECT = PackedJson.ascii("{}");

  /** The heap size of a value in the result of {@link #toList}. */
  public static final int LIST_ENTRY_BYTES = 40;

  private JsonNodes() {}

  public static JsonNode of(boolean value) {
    return value ? TRUE : FALSE;
  }

  public static JsonNode of(long value) {
    return PackedJson.ascii(Long.toString(value));
  }

  /** A floating-point number; {@link #NULL} if it is not finite. */
  public static JsonNode of(double value) {
    return Double.isFinite(value) ? PackedJson.ascii(JsonNumbers.format(value)) : NULL;
  }

  public static JsonNode of(String content) {
    return JsonStrings.quote(content.getBytes(UTF_8));
  }

  /** An integer from 0 to 2^64 - 1. */
  public static JsonNode unsigned(long value) {
    return PackedJson.ascii(Long.toUnsignedString(value));
  }

  public static JsonNode array(Iterable<JsonNode> elements) {
    return ChunkedJson.array(JsonChunkList.of(elements));
  }

  /** An array of matches, which may repeat each other and so be far longer than their document. */
  public static JsonNode array(Collection<JsonNode> matches, HeapMeter heap) {
    heap.add(JsonNode.checkLength(lengthWithSeparators(matches)));
    return array(matches);
  }

  /** An object with members in the order of a map whose keys are strings. */
  public static JsonNode object(Map<JsonNode, JsonNode> members) {
    return object(members.keySet(), members.values());
  }

  static JsonNode object(Collection<JsonNode> names, Collection<JsonNode> values) {
    if (names.isEmpty()) {
      return EMPTY_OBJECT;
    }
    long length = 1 + lengthWithSeparators(names) + lengthWithSeparators(values);
    if (length > JsonNode.PACKED_LENGTH) {
      return ChunkedJson.object(
          JsonChunkList.of(names), JsonChunkList.of(values), MemberIndex.of(names, names.size()));
    }
    byte[] text = new byte[(int) length];
    ChunkedJson.writeObject(names, values, text, 0);
    return new PackedJson(text);
  }

  private static long lengthWithSeparators(Collection<JsonNode> nodes) {
    long length = 0;
    for (JsonNode node : nodes) {
      length += node.length() + 1;
    }
    return length;
  }

  /** The concatenation of two strings. */
  public static JsonNode concat(JsonNode first, JsonNode second) {
    byte[] text = new byte[JsonNode.checkLength(first.length() + (long) second.length() - 2)];
    Slice rest = second.text();
    int closingQuote = first.writeTo(text, 0) - 1;
    System.arraycopy(rest.array(), rest.offset() + 1, text, closingQuote, rest.length() - 1);
    return new PackedJson(text);
  }

  /** Copies values into a list that can be changed. */
  public static List<JsonNode> toList(Iterable<JsonNode> nodes) {
    List<JsonNode> list = new ArrayList<>();
    nodes.forEach(list::add);
    return list;
  }
}
