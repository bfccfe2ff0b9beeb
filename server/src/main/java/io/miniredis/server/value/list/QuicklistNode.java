package io.miniredis.server.value.list;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Listpack;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.CopyOnWriteMark;
import io.miniredis.server.value.table.Recycler;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link ListValue}: elements in the middle of an array, with free space on both sides,
 * so that both ends can grow and shrink without moving the other elements.
 *
 * <p>The elements are those of a {@link Listpack}. A position is the index of an element's first
 * byte; {@link #to} is the position after the last element.
 *
 * <p>When the space on one side is used up, the elements move to the middle if a sixteenth of the
 * array is free, or else to an array that is an eighth larger, with the new space on that side.
 * Both have a constant amortized cost per byte.
 */
final class QuicklistNode {
  /** This object and its array's header. */
  static final int HEAP_BYTES = 40 + 16;

  private static final byte[] NOTHING = {};
  private static final int WORTH_SHRINKING = 128;
  private static final int SMALL_SURPLUS = 64; // tolerated in a node of any size

  byte[] bytes = NOTHING;
  int from;
  int to;
  int count;

  /** Set while {@link #bytes} is shared: the array is copied before a write. */
  private @Nullable CopyOnWriteMark copyOnWriteMark;

  @Nullable QuicklistNode prev;
  @Nullable QuicklistNode next;

  /** The heap size of the array, without its header. */
  long contentBytes() {
    return HeapSize.ofContent(bytes.length);
  }

  int used() {
    return to - from;
  }

  /** The size of a listpack of the elements. */
  int listpackBytes() {
    return Listpack.EMPTY + used();
  }

  int next(int position) {
    return Listpack.next(bytes, position);
  }

  int previous(int position) {
    return Listpack.previous(bytes, position);
  }

  Slice at(int position, Slice into) {
    Listpack.read(bytes, position, into);
    return into;
  }

  boolean matches(int position, Listpack.Matcher wanted) {
    return wanted.matches(bytes, position);
  }

  /** The position of the element with an index in this node. */
  int positionOf(int index) {
    int p;
    if (index <= count >> 1) {
      p = from;
      for (int i = 0; i < index; i++) {
        p = next(p);
      }
    } else {
      p = to;
      for (int i = count; i > index; i--) {
        p = previous(p);
      }
    }
    return p;
  }

  /** Reserves capacity in an empty node. */
  void reserve(int capacity, Recycler recycler) {
    bytes = recycler.take(rounded(capacity));
    copyOnWriteMark = null;
    from = 0;
    to = 0;
  }

  /** Unlinks a node and removes its elements. Their bytes stay valid. */
  void detach() {
    prev = null;
    next = null;
    count = 0;
    from = 0;
    to = 0;
  }

  /** Gives up the array of a node that has left its list, unless it is shared. */
  void retireTo(Recycler recycler) {
    if (!CopyOnWriteMark.isActive(copyOnWriteMark)) {
      recycler.retire(bytes);
    }
  }

  /** Prepares an empty node for elements that are pushed at an end. */
  void begin(ListEnd end) {
    from = end == ListEnd.LEFT ? bytes.length : 0;
    to = from;
  }

  /** Inserts an element, which may be in this node, before the one at {@code position}. */
  void insert(int position, Slice element, int roomyCapacity) {
    unshare();
    int at = open(position, Listpack.sizeOf(element), element.array() == bytes, roomyCapacity);
    Listpack.write(element, bytes, at);
    count++;
  }

  /** Removes the element at {@code position}. */
  void remove(int position, Recycler recycler) {
    if (count == 1 && bytes.length > Slice.LARGE) {
      retireTo(recycler);
      bytes = NOTHING; // a reply may still read the element
      from = 0;
      to = 0;
      count = 0;
      return;
    }
    unshare();
    count--;
    close(position, next(position));
  }

  /** Removes the first {@code n} elements. */
  void removeFirst(int n) {
    for (int i = 0; i < n; i++) {
      from = next(from);
    }
    count -= n;
  }

  /** Removes the last {@code n} elements. */
  void removeLast(int n) {
    for (int i = 0; i < n; i++) {
      to = previous(to);
    }
    count -= n;
  }

  /**
   * Removes up to {@code max} elements that equal the given one, from the first on. Returns their
   * number.
   */
  long removeEqual(Listpack.Matcher element, long max) {
    int removed = 0;
    int write = from;
    int kept = from; // start of kept elements that are not moved yet
    for (int p = from; p < to && removed < max; ) {
      int end = next(p);
      if (matches(p, element)) {
        unshare();
        System.arraycopy(bytes, kept, bytes, write, p - kept);
        write += p - kept;
        kept = end;
        removed++;
      }
      p = end;
    }
    if (removed > 0) {
      System.arraycopy(bytes, kept, bytes, write, to - kept);
      to = write + to - kept;
      count -= removed;
    }
    return removed;
  }

  /**
   * Removes up to {@code max} elements that equal the given one, from the last on. Returns their
   * number.
   */
  long removeEqualFromEnd(Listpack.Matcher element, long max) {
    int removed = 0;
    int write = to;
    int kept = to;
    for (int p = to; p > from && removed < max; ) {
      int start = previous(p);
      if (matches(start, element)) {
        unshare();
        write -= kept - p;
        System.arraycopy(bytes, p, bytes, write, kept - p);
        kept = start;
        removed++;
      }
      p = start;
    }
    if (removed > 0) {
      write -= kept - from;
      System.arraycopy(bytes, from, bytes, write, kept - from);
      from = write;
      count -= removed;
    }
    return removed;
  }

  /** Moves the elements from {@code position} on to a new, unlinked node. */
  QuicklistNode splitOff(int position) {
    QuicklistNode right = new QuicklistNode();
    right.fill(bytes, position, to - position);
    to = position;
    count -= right.count;
    return right;
  }

  /** Copies whole elements into this new node, and counts them. */
  void fill(byte[] elements, int offset, int length) {
    fill(elements, offset, length, 0);
    for (int p = 0; p < to; p = next(p)) {
      count++;
    }
  }

  /** Copies a known number of elements into this new node. */
  void fill(byte[] elements, int offset, int length, int elementCount) {
    reserve(length, Recycler.NONE);
    System.arraycopy(elements, offset, bytes, 0, length);
    to = length;
    count = elementCount;
  }

  /** Makes this new node the owner of the array of one element. */
  void adopt(Slice element) {
    bytes = element.array();
    from = element.offset();
    to = from + element.length();
    count = 1;
  }

  /** Returns an unlinked node that shares the bytes until one of both changes them. */
  QuicklistNode share(CopyOnWriteMark with) {
    QuicklistNode c = new QuicklistNode();
    c.bytes = bytes;
    c.from = from;
    c.to = to;
    c.count = count;
    c.copyOnWriteMark = with;
    if (copyOnWriteMark != CopyOnWriteMark.PERMANENT) { // a copy outlives a snapshot
      copyOnWriteMark = with;
    }
    return c;
  }

  /** Counts the shared bytes of an element that moves within its list, whose size stays. */
  void keepShared(int length) {
    if (copyOnWriteMark != null) {
      copyOnWriteMark.keep(length);
    }
  }

  /** Copies shared bytes. Must be called before a write. */
  private void unshare() {
    if (copyOnWriteMark != null) {
      if (copyOnWriteMark.needsCopy(bytes.length)) {
        bytes = bytes.clone();
      }
      copyOnWriteMark = null;
    }
  }

  /** Releases memory if less than a quarter of it is in use. */
  void shrink() {
    int used = used();
    if (bytes.length > WORTH_SHRINKING && used < bytes.length >> 2) {
      resize(used << 1);
    }
  }

  /** Releases the free space of a node that is not being filled, if it exceeds an eighth. */
  void trim() {
    if (!CopyOnWriteMark.isActive(copyOnWriteMark)
        && bytes.length - used() > HeapSize.toleratedSurplus(used()) + SMALL_SURPLUS) {
      resize(used());
    }
  }

  private void resize(int capacity) {
    int used = used();
    byte[] resized = new byte[rounded(capacity)];
    int at = (resized.length - used) >> 1;
    System.arraycopy(bytes, from, resized, at, used);
    bytes = resized;
    copyOnWriteMark = null;
    from = at;
    to = at + used;
  }

  /** Makes room for {@code need} bytes before {@code position}. Returns the start of the room. */
  private int open(int position, int need, boolean intoFreshArray, int roomyCapacity) {
    int left = position - from;
    int right = to - position;
    int tail = bytes.length - to;
    boolean inside = left > 0 && right > 0;
    boolean frontFits = from >= need;
    boolean tailFits = tail >= need;
    if (frontFits && (left < right || ((inside || count == 0) && !tailFits))) {
      System.arraycopy(bytes, from, bytes, from - need, left);
      from -= need;
      return position - need;
    }
    if (tailFits && (right <= left || inside)) {
      System.arraycopy(bytes, position, bytes, position + need, right);
      to += need;
      return position;
    }
    int used = Math.addExact(used(), need);
    boolean centre = bytes.length - used() >= Math.max(need, bytes.length >> 4);
    byte[] target = bytes;
    if (!centre) {
      target = new byte[capacityFor(used, need, roomyCapacity)];
    } else if (intoFreshArray) {
      target = new byte[bytes.length];
    }
    int start = centre ? (target.length - used) >> 1 : left < right ? target.length - used : 0;
    int gap = start + left;
    if (start < from) {
      System.arraycopy(bytes, from, target, start, left);
      System.arraycopy(bytes, position, target, gap + need, right);
    } else {
      System.arraycopy(bytes, position, target, gap + need, right);
      System.arraycopy(bytes, from, target, start, left);
    }
    bytes = target;
    from = start;
    to = start + used;
    return gap;
  }

  /**
   * Returns a capacity with room for further elements of {@code need} bytes: up to an eighth more,
   * or half in a tiny node, but little more than a full node needs.
   */
  private int capacityFor(int used, int need, int roomyCapacity) {
    if (used > roomyCapacity) {
      return rounded(count == 0 ? used : Math.addExact(used, used >> 3));
    }
    int surplus = Math.max(used >> 3, Math.min(used >> 1, SMALL_SURPLUS));
    surplus = Math.min(surplus, roomyCapacity - used);
    return rounded(used + surplus - surplus % need);
  }

  private static int rounded(int capacity) {
    return capacity > Integer.MAX_VALUE - 16 ? capacity : (capacity + 7) & ~7;
  }

  private void close(int position, int end) {
    int left = position - from;
    int right = to - end;
    if (left < right) {
      System.arraycopy(bytes, from, bytes, end - left, left);
      from = end - left;
    } else {
      System.arraycopy(bytes, end, bytes, position, right);
      to = position + right;
    }
  }
}
