package io.miniredis.stack.json.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.value.bytes.ByteSink;
import io.miniredis.server.value.bytes.Slice;
import java.math.BigInteger;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable JSON value.
 *
 * <p>Scalars and small containers are held as the text that JSON.GET replies with ({@link
 * PackedJson}), larger containers as chunks of such text ({@link ChunkedJson}). So a document takes
 * little more memory than its text, and a reply is a copy of bytes. A change creates new chunks
 * along its path and shares all others: a command that fails halfway has changed nothing, and a
 * snapshot needs no copy.
 */
public abstract sealed class JsonNode permits PackedJson, ChunkedJson {
  /** The deepest nesting of arrays and objects, as in Redis. */
  public static final int MAX_DEPTH = 127;

  /** The length of the longest document or reply, in bytes of text. */
  public static final int MAX_LENGTH = 512 << 20;

  /** The length of the longest packed container and of the longest chunk of several values. */
  static final int PACKED_LENGTH = 1024;

  public abstract JsonKind kind();

  /** The number of elements or members; 0 for a scalar. */
  public abstract int size();

  /** The element, or the value of the member, at a position from 0 to {@link #size} - 1. */
  public abstract JsonNode get(int position);

  /** The position of the member with a name (a string); -1 if there is none, or no object. */
  public abstract int positionOf(JsonNode name);

  /** The elements of an array or the values of an object; none for a scalar. */
  public abstract Iterable<JsonNode> values();

  /** The names of an object, in the order of {@link #values}; none for other kinds. */
  public abstract Iterable<JsonNode> names();

  /** The length of the text in bytes. */
  public abstract int length();

  /** The heap size in bytes. */
  public abstract long heapBytes();

  /** The levels of arrays and objects; 0 for a scalar. */
  public abstract int depth();

  /** Writes the text, and returns the index after it. */
  abstract int writeTo(byte[] target, int at);

  /** Writes the text in pieces. */
  void writeTo(ByteSink sink) {
    sink.write(text());
  }

  /** The bytes of heap that a changed version of this value does not share with it, or more. */
  @SuppressWarnings("ReferenceEquality") // equal values may be copies
  long bytesNotIn(JsonNode changed) {
    return changed == this ? 0 : heapBytes();
  }

  /** An equal value that does not keep a larger array alive. */
  JsonNode detached() {
    return this;
  }

  /** The text in UTF-8, without white space. It must not be changed. */
  public Slice text() {
    byte[] text = new byte[length()];
    writeTo(text, 0);
    return Slice.of(text);
  }

  /** The text, without white space. */
  @Override
  public final String toString() {
    Slice text = text();
    return new String(text.array(), text.offset(), text.length(), UTF_8);
  }

  public final boolean isContainer() {
    return kind() == JsonKind.ARRAY || kind() == JsonKind.OBJECT;
  }

  /** Whether this is a number without fraction and exponent, from -2^63 to 2^64 - 1. */
  public final boolean isInteger() {
    return isLong()
        || (kind() == JsonKind.NUMBER && toString().chars().allMatch(Character::isDigit));
  }

  /** Whether this is an integer of 64 bits with a sign. */
  public final boolean isLong() {
    return kind() == JsonKind.NUMBER && text().isLong();
  }

  /** The value of a number for which {@link #isLong} holds. */
  public final long asLong() {
    return text().asLong();
  }

  /** The value of a number for which {@link #isInteger} holds. */
  public final BigInteger asBigInteger() {
    return isLong() ? BigInteger.valueOf(asLong()) : new BigInteger(toString());
  }

  /** The value of a number. */
  public final double asDouble() {
    Slice text = text();
    return text.isDouble() ? text.asDouble() : Double.parseDouble(toString());
  }

  /** The content of a string in UTF-8. It must not be changed. */
  public final Slice asBytes() {
    return JsonStrings.unquote(text());
  }

  /** The content of a string. */
  public final String asString() {
    Slice content = asBytes();
    return new String(content.array(), content.offset(), content.length(), UTF_8);
  }

  /** Whether this is the literal {@code true}. */
  public final boolean isTrue() {
    return equals(JsonNodes.TRUE);
  }

  /** Whether another value has the same content, with members in any order; 1 is not 1.0. */
  public final boolean deepEquals(JsonNode other) {
    return length() == other.length() && deepEquals(other, false, value -> {});
  }

  /**
   * As {@link #deepEquals(JsonNode)}, but 1 is the same as 1.0.
   *
   * @param onRead receives each value whose text is read, which happens again at every level of
   *     nesting; it may throw to end the comparison
   */
  public final boolean isEquivalent(JsonNode other, Consumer<JsonNode> onRead) {
    return deepEquals(other, true, onRead);
  }

  private boolean deepEquals(JsonNode other, boolean coercesNumbers, Consumer<JsonNode> onRead) {
    onRead.accept(this);
    onRead.accept(other);
    if (equals(other)) {
      return true;
    }
    if (kind() != other.kind()) {
      return false;
    }
    if (!isContainer()) {
      return coercesNumbers && kind() == JsonKind.NUMBER && JsonNumbers.compare(this, other) == 0;
    }
    return size() == other.size() && hasValuesOf(other, coercesNumbers, onRead);
  }

  private boolean hasValuesOf(JsonNode other, boolean coercesNumbers, Consumer<JsonNode> onRead) {
    boolean isArray = kind() == JsonKind.ARRAY;
    Iterator<JsonNode> elementsOrNames = (isArray ? values() : other.names()).iterator();
    for (JsonNode value : other.values()) {
      JsonNode own = isArray ? elementsOrNames.next() : member(elementsOrNames.next());
      if (own == null || !own.deepEquals(value, coercesNumbers, onRead)) {
        return false;
      }
    }
    return true;
  }

  /** Passes the value and the position of the member with a name to an action, if there is one. */
  public void ifMember(JsonNode name, ObjIntConsumer<JsonNode> action) {
    int position = positionOf(name);
    if (position >= 0) {
      action.accept(get(position), position);
    }
  }

  /** The value of the member with a name (a string); null if there is none, or no object. */
  public final @Nullable JsonNode member(JsonNode name) {
    int position = positionOf(name);
    return position < 0 ? null : get(position);
  }

  /**
   * Returns a length of text that is within {@link #MAX_LENGTH}.
   *
   * @throws JsonException for any other
   */
  public static int checkLength(long length) {
    if (length > MAX_LENGTH) {
      throw new JsonException("ERR JSON exceeds the maximum allowed size (512 MB)");
    }
    return (int) length;
  }

  /**
   * Returns a depth that is within {@link #MAX_DEPTH}.
   *
   * @throws JsonException for any other
   */
  public static int checkDepth(int depth) {
    if (depth > MAX_DEPTH) {
      throw new JsonException("ERR recursion limit exceeded");
    }
    return depth;
  }
}
