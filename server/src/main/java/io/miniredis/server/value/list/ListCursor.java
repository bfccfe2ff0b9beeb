package io.miniredis.server.value.list;

import io.miniredis.server.value.bytes.Listpack;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/** An iterator over a list's elements in one direction, valid until the list changes. */
public final class ListCursor {
  private QuicklistNode node;
  private int position;

  private final boolean forward;

  ListCursor(QuicklistNode node, int position, boolean forward) {
    this.node = node;
    this.position = position;
    this.forward = forward;
  }

  /** Points {@code into} at the next element. Returns false at the end. */
  public boolean next(Slice into) {
    return forward ? nextForward(into) : nextBackward(into);
  }

  /**
   * Moves past the next element that matches, among the next {@code max} ones.
   *
   * @return the number of elements before it, or -1 if there is none; the cursor is invalid then
   */
  public long find(Listpack.Matcher wanted, long max) {
    long passed = 0;
    do {
      byte[] bytes = node.bytes;
      int end = forward ? node.to : node.from;
      for (int p = position; p != end; passed++) {
        if (passed == max) {
          return -1;
        }
        int element = forward ? p : Listpack.previous(bytes, p);
        p = forward ? Listpack.next(bytes, p) : element;
        if (wanted.matches(bytes, element)) {
          position = p;
          return passed;
        }
      }
    } while (enter(forward ? node.next : node.prev));
    return -1;
  }

  private boolean nextForward(Slice into) {
    if (position == node.to && !enter(node.next)) {
      return false;
    }
    position = Listpack.read(node.bytes, position, into);
    return true;
  }

  private boolean nextBackward(Slice into) {
    if (position == node.from && !enter(node.prev)) {
      return false;
    }
    position = node.previous(position);
    node.at(position, into);
    return true;
  }

  private boolean enter(@Nullable QuicklistNode following) {
    if (following == null) {
      return false;
    }
    node = following;
    position = forward ? following.from : following.to;
    return true;
  }
}
