package io.miniredis.stack.json.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.ByteArrayViews;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A value as canonical text: valid, without white space, and with one spelling for each string and
 * number. Its children are views of the same array. Two of these are equal if their texts are.
 */
final class PackedJson extends JsonNode {
  private static final int OVERHEAD = 24 + 16; // this object, and the header of its array

  private final byte[] bytes;
  private final int from;
  private final int to;

  PackedJson(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  PackedJson(byte[] bytes, int from, int to) {
    this.bytes = bytes;
    this.from = from;
    this.to = to;
  }

  static PackedJson ascii(String text) {
    return new PackedJson(text.getBytes(ISO_8859_1));
  }

  @Override
  public JsonKind kind() {
    return switch (bytes[from]) {
      case '{' -> JsonKind.OBJECT;
      case '[' -> JsonKind.ARRAY;
      case '"' -> JsonKind.STRING;
      case 't', 'f' -> JsonKind.BOOLEAN;
      case 'n' -> JsonKind.NULL;
      default -> JsonKind.NUMBER;
    };
  }

  private boolean isObject() {
    return bytes[from] == '{';
  }

  @Override
  public int size() {
    int items = 0;
    for (int at = isContainer() ? from + 1 : to; at < to - 1; at = end(at) + 1) {
      items++;
    }
    return isObject() ? items / 2 : items;
  }

  @Override
  public PackedJson get(int position) {
    int at = from + 1;
    for (int before = isObject() ? 2 * position + 1 : position; before > 0; before--) {
      at = end(at) + 1;
    }
    return new PackedJson(bytes, at, end(at));
  }

  @Override
  public int positionOf(JsonNode name) {
    return find(name, null);
  }

  @Override
  public void ifMember(JsonNode name, ObjIntConsumer<JsonNode> action) {
    find(name, action);
  }

  private int find(JsonNode name, @Nullable ObjIntConsumer<JsonNode> action) {
    PackedJson wanted = (PackedJson) name;
    int at = isObject() ? from + 1 : to;
    for (int position = 0; at < to - 1; position++) {
      int colon = JsonStrings.endOf(bytes, at);
      int end = end(colon + 1);
      if (colon - at == wanted.length()
          && ByteArrayViews.rangesEqual(bytes, at, wanted.bytes, wanted.from, colon - at)) {
        if (action != null) {
          action.accept(new PackedJson(bytes, colon + 1, end), position);
        }
        return position;
      }
      at = end + 1;
    }
    return -1;
  }

  @Override
  public List<JsonNode> values() {
    return isContainer() ? items(isObject() ? 1 : 0, isObject() ? 2 : 1) : List.of();
  }

  @Override
  public List<JsonNode> names() {
    return isObject() ? items(0, 2) : List.of();
  }

  /** Every {@code step}-th of the names and values between the brackets. */
  private List<JsonNode> items(int first, int step) {
    List<JsonNode> items = new ArrayList<>();
    int wanted = first;
    int at = from + 1;
    for (int i = 0; at < to - 1; i++) {
      int end = end(at);
      if (i == wanted) {
        items.add(new PackedJson(bytes, at, end));
        wanted += step;
      }
      at = end + 1;
    }
    return items;
  }

  /** The index after the name or value that begins at an index. */
  private int end(int start) {
    byte first = bytes[start];
    if (first == '"') {
      return JsonStrings.endOf(bytes, start);
    }
    return nesting(first) > 0 ? endOfContainer(bytes, start) : endOfWord(bytes, start);
  }

  /** The index after a number or a literal in a container. */
  private static int endOfWord(byte[] text, int start) {
    int at = start + 1;
    while (text[at] != ',' && nesting(text[at]) == 0) {
      at++;
    }
    return at;
  }

  private static int endOfContainer(byte[] text, int start) {
    int at = start + 1;
    for (int open = 1; open > 0; ) {
      byte b = text[at];
      if (b == '"') {
        at = JsonStrings.endOf(text, at);
      } else {
        open += b < '[' ? 0 : nesting(b); // digits and separators come before all brackets
        at++;
      }
    }
    return at;
  }

  /** 1 for an opening bracket or brace, -1 for a closing one, else 0. */
  static int nesting(byte b) {
    if (b == '[' || b == '{') {
      return 1;
    }
    return b == ']' || b == '}' ? -1 : 0;
  }

  @Override
  public int depth() {
    int open = 0;
    int deepest = 0;
    int at = isContainer() ? from : to;
    while (at < to) {
      open += nesting(bytes[at]);
      deepest = Math.max(deepest, open);
      at = bytes[at] == '"' ? JsonStrings.endOf(bytes, at) : at + 1;
    }
    return deepest;
  }

  /** A copy with another value at a position; null if that is too long to be packed. */
  @Nullable JsonNode with(int position, JsonNode value) {
    PackedJson old = get(position);
    int length = length() - old.length() + value.length();
    if (length > PACKED_LENGTH) {
      return null;
    }
    byte[] text = new byte[length];
    System.arraycopy(bytes, from, text, 0, old.from - from);
    System.arraycopy(bytes, old.to, text, value.writeTo(text, old.from - from), to - old.to);
    return new PackedJson(text);
  }

  @Override
  public int length() {
    return to - from;
  }

  @Override
  public long heapBytes() {
    return OVERHEAD + HeapSize.ofContent((length() + 7L) & -8);
  }

  @Override
  int writeTo(byte[] target, int at) {
    System.arraycopy(bytes, from, target, at, length());
    return at + length();
  }

  @Override
  JsonNode detached() {
    return length() == bytes.length ? this : new PackedJson(Arrays.copyOfRange(bytes, from, to));
  }

  @Override
  public Slice text() {
    return new Slice().wrap(bytes, from, length());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PackedJson p && Arrays.equals(bytes, from, to, p.bytes, p.from, p.to);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(Hashing.hash(bytes, from, length()));
  }
}
