package io.miniredis.stack.json.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stack of the names and values in the containers that a parser has not closed yet. An item is a
 * range of the parsed text, and has a node only if that text cannot be kept.
 */
final class OpenItems {
  private static final int[] NO_BOUNDS = {};
  private static final JsonNode[] NO_NODES = {};

  private final byte[] text;
  private int[] bounds = NO_BOUNDS;
  private @Nullable JsonNode[] rebuilt = NO_NODES;
  private int size;

  OpenItems(byte[] text) {
    this.text = text;
  }

  int size() {
    return size;
  }

  /** Adds an item, and returns the length of its canonical text. */
  int push(int from, int to, @Nullable JsonNode node) {
    if (size == rebuilt.length) {
      rebuilt = Arrays.copyOf(rebuilt, 2 * size + 8);
      bounds = Arrays.copyOf(bounds, 2 * rebuilt.length);
    }
    bounds[2 * size] = from;
    bounds[2 * size + 1] = to;
    rebuilt[size++] = node;
    return node == null ? to - from : node.length();
  }

  void truncate(int newSize) {
    size = newSize;
  }

  /** Every {@code step}-th item from an index on. */
  List<JsonNode> list(int first, int step) {
    List<JsonNode> items = new ArrayList<>((size - first + 1) / step);
    for (int i = first; i < size; i += step) {
      items.add(get(i));
    }
    return items;
  }

  /** Packs the items from an index on into a container of a known length. It must not be empty. */
  JsonNode pack(int first, int length, char closing) {
    byte[] packed = new byte[length];
    boolean isObject = closing == '}';
    int at = 0;
    for (int i = first; i < size; i++) {
      packed[at] = (byte) (isObject && (i - first) % 2 == 1 ? ':' : ',');
      at = get(i).writeTo(packed, at + 1);
    }
    packed[0] = (byte) (isObject ? '{' : '[');
    packed[at] = (byte) closing;
    return new PackedJson(packed);
  }

  private JsonNode get(int index) {
    JsonNode node = rebuilt[index];
    return node != null ? node : new PackedJson(text, bounds[2 * index], bounds[2 * index + 1]);
  }

  /** Bits of the name in the last member. Equal names have at least one in common. */
  long signatureOfLastName() {
    int from = bounds[2 * size - 4];
    int to = bounds[2 * size - 3];
    return rebuilt[size - 2] != null
        ? -1
        : 1L << (5 * text[from + 1] + text[to - 2] + 11 * (to - from));
  }

  /**
   * If the last member has the name of an earlier one of its object, moves its value there.
   *
   * @param first the index of the object's first name
   */
  void mergeLastMember(int first) {
    JsonNode name = get(size - 2);
    for (int i = first; i < size - 2; i += 2) {
      if (name.equals(get(i))) {
        rebuilt[i + 1] = get(size - 1);
        size -= 2;
        return;
      }
    }
  }
}
