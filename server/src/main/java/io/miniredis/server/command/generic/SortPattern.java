package io.miniredis.server.command.generic;

import io.miniredis.server.engine.Call;
import io.miniredis.server.value.bytes.Slice;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A pattern of BY or GET: the element replaces the first *, which gives the name of a key. {@code
 * ->} precedes the field of a hash. {@code #} is the element itself.
 */
final class SortPattern {
  private final boolean itself;
  private final byte @Nullable [] prefix; // null: no pattern
  private final byte[] suffix;
  private final @Nullable Slice field;

  private SortPattern(
      boolean itself, byte @Nullable [] prefix, byte[] suffix, @Nullable Slice field) {
    this.itself = itself;
    this.prefix = prefix;
    this.suffix = suffix;
    this.field = field;
  }

  static SortPattern of(Slice text) {
    byte[] a = text.toBytes();
    int star = indexOf(a, '*', 0);
    if (star < 0) {
      return new SortPattern(a.length == 1 && a[0] == '#', null, new byte[0], null);
    }
    byte[] prefix = Arrays.copyOf(a, star);
    int arrow = indexOf(a, '-', star + 1);
    while (arrow >= 0 && (arrow + 1 == a.length || a[arrow + 1] != '>')) {
      arrow = indexOf(a, '-', arrow + 1);
    }
    boolean hasField = arrow >= 0 && arrow + 2 < a.length;
    byte[] suffix = Arrays.copyOfRange(a, star + 1, hasField ? arrow : a.length);
    Slice field = hasField ? Slice.of(Arrays.copyOfRange(a, arrow + 2, a.length)) : null;
    return new SortPattern(false, prefix, suffix, field);
  }

  private static int indexOf(byte[] a, int wanted, int from) {
    for (int i = from; i < a.length; i++) {
      if (a[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  /** Whether the pattern has a * for the element. */
  boolean isPattern() {
    return prefix != null;
  }

  /** The name of the key that an element leads to; null unless this {@link #isPattern}. */
  @Nullable Slice keyOf(byte[] element) {
    byte[] before = prefix;
    if (before == null) {
      return null;
    }
    byte[] name = new byte[before.length + element.length + suffix.length];
    System.arraycopy(before, 0, name, 0, before.length);
    System.arraycopy(element, 0, name, before.length, element.length);
    System.arraycopy(suffix, 0, name, before.length + element.length, suffix.length);
    return Slice.of(name);
  }

  /**
   * Points {@code into} at the value that the pattern leads to; false if it is missing or has
   * another type.
   */
  boolean find(Call call, byte[] element, Slice into) {
    if (itself) {
      into.wrap(element, 0, element.length);
      return true;
    }
    Slice key = keyOf(element);
    if (key == null) {
      return false;
    }
    Slice wanted = field;
    if (wanted == null) {
      return call.databases().findString(call.database(), key, call.now(), into);
    }
    return call.databases().findField(call.database(), key, wanted, call.now(), into);
  }
}
