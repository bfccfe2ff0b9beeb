package io.miniredis.server.value.list;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Listpack;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.CopyOnWriteMark;
import io.miniredis.server.value.table.Recycler;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A list, with constant-time access to both ends and little overhead per element.
 *
 * <p>It is a chain of at least one {@link QuicklistNode}. The nodes are filled as in Redis's
 * quicklist, according to {@link ValueLimits#listMaxListpackSize}; an element that exceeds the
 * limit has a node of its own. So has a {@linkplain Slice#LARGE large} one, whose array is never
 * written again. Other loaded nodes keep the sizes of their file.
 *
 * <p>A small list is a single node, whatever the limit, with the encoding {@code listpack}. It
 * becomes a {@code quicklist} when {@link #announce} reports elements that exceed the limit, and a
 * listpack again when it has shrunk to half a node.
 */
public final class ListValue extends Value {
  public static final ValueType<ListValue> TYPE =
      new ValueType<>("list", ListValue.class, ListValue::new);

  static final int HEAP_BYTES = 64;
  private static final int SAFE_BYTES = 8192; // a node's size limit if its elements are counted
  private static final int ENTRY_ESTIMATE = 8; // Redis's estimate of the overhead per element

  private final ValueLimits limits;
  private Recycler recycler = Recycler.NONE;
  QuicklistNode head = new QuicklistNode();
  QuicklistNode tail = head;
  private long size;
  private long heapBytes = HEAP_BYTES + QuicklistNode.HEAP_BYTES;
  private boolean packed = true; // a single node, whatever its size

  /**
   * The result of the last search if nothing has changed since, and the index of its first element.
   */
  @Nullable QuicklistNode found;

  int foundFirst;

  /**
   * The last removed node, for reuse: a queue empties nodes at one end and needs new ones at the
   * other.
   */
  @Nullable QuicklistNode spare;

  public ListValue(ValueLimits limits) {
    this.limits = limits;
  }

  /** Makes a list from the bytes of {@link #flatten}. */
  public static ListValue inflate(ValueLimits limits, Slice flat) {
    ListValue list = new ListValue(limits);
    list.head.fill(flat.array(), flat.offset(), flat.length());
    list.size = list.head.count;
    list.heapBytes += list.head.contentBytes();
    return list;
  }

  @Override
  public boolean flatten(Slice into) {
    if (packed) {
      into.wrap(head.bytes, head.from, head.used());
    }
    return packed;
  }

  @Override
  public void recycleWith(Recycler recycler) {
    this.recycler = recycler;
  }

  @Override
  public void retireTo(Recycler to) {
    QuicklistNode node = head;
    for (int i = 0; node != null && i < Recycler.MAX_OF_DELETED; i++, node = node.next) {
      if (node.count == 1) {
        node.retireTo(to);
      }
    }
  }

  @Override
  public ValueType<?> type() {
    return TYPE;
  }

  @Override
  public String encoding() {
    return packed ? "listpack" : "quicklist";
  }

  @Override
  public long bytes() {
    return heapBytes;
  }

  @Override
  public boolean isEmpty() {
    return size == 0;
  }

  public long size() {
    return size;
  }

  /** The number of nodes, at least one. */
  public int nodes() {
    int n = 0;
    for (QuicklistNode node = head; node != null; node = node.next) {
      n++;
    }
    return n;
  }

  @Override
  public ListValue copy() {
    return share(CopyOnWriteMark.PERMANENT);
  }

  @Override
  public long sharingBytes() {
    return (long) nodes() * QuicklistNode.HEAP_BYTES;
  }

  @Override
  public ListValue share(CopyOnWriteMark with) {
    ListValue c = new ListValue(limits);
    c.packed = packed;
    c.size = size;
    c.heapBytes = HEAP_BYTES;
    QuicklistNode last = null;
    for (QuicklistNode node = head; node != null; node = node.next) {
      QuicklistNode n = node.share(with);
      c.heapBytes += heapBytes(n);
      n.prev = last;
      if (last == null) {
        c.head = n;
      } else {
        last.next = n;
      }
      last = n;
      c.tail = n;
    }
    return c;
  }

  /**
   * Announces elements to be added. A list that outgrows its single node becomes a quicklist.
   *
   * @param bytes the total size of the elements
   * @param count the number of elements
   */
  public void announce(long bytes, long count) {
    if (!packed) {
      return;
    }
    if (outgrowsNode(bytes, count)) {
      packed = false;
    } else if (size == 0 && head.bytes.length == 0 && count > 1) {
      head.reserve((int) (bytes + (bytes / count > 63 ? 4 : 2) * count), Recycler.NONE);
      heapBytes += head.contentBytes();
    }
  }

  private boolean outgrowsNode(long bytes, long count) {
    int limit = limits.listMaxListpackSize;
    return head.listpackBytes() + bytes > sizeLimit(limit)
        || head.count + count > countLimit(limit);
  }

  /** Appends a node: at least one valid element of a {@link Listpack}, and their number. */
  public void appendNode(Slice elements, int count) {
    if (count > 1
        && elements.length() > Slice.LARGE) { // it may have large ones, which must be alone
      Slice element = new Slice();
      for (int i = 0, at = elements.offset(); i < count; i++) {
        at = Listpack.read(elements.array(), at, element);
        push(ListEnd.RIGHT, element);
      }
      return;
    }
    QuicklistNode node = openNode(elements.length(), count);
    node.fill(elements.array(), elements.offset(), elements.length(), count);
    heapBytes += node.contentBytes();
  }

  /** As {@link #appendNode} for one element. The list may keep its array instead of a copy. */
  public void adoptNode(Slice element) {
    if (!HeapSize.isWorthKeeping(element)) {
      appendNode(element, 1);
      return;
    }
    QuicklistNode node = openNode(element.length(), 1);
    node.adopt(element);
    heapBytes += node.contentBytes();
  }

  /** Returns an empty last node for elements. The caller counts its array. */
  private QuicklistNode openNode(int bytes, int count) {
    packed &= size == 0 && !outgrowsNode(bytes, count);
    if (size > 0) {
      link(new QuicklistNode(), tail, null);
      heapBytes += QuicklistNode.HEAP_BYTES;
    }
    heapBytes -= tail.contentBytes();
    size += count;
    return tail;
  }

  /** Visits the nodes from left to right, as {@link #appendNode} takes them. */
  public void forEachNode(ObjIntConsumer<Slice> visitor) {
    Slice elements = new Slice();
    for (QuicklistNode node = head; node != null; node = node.next) {
      visitor.accept(elements.wrap(node.bytes, node.from, node.used()), node.count);
    }
  }

  /** Adds an element at an end. */
  public void push(ListEnd end, Slice element) {
    announce(element.length(), 1);
    add(end, element);
  }

  /**
   * Adds an element at an end. It must have been {@linkplain #announce announced}, alone or with
   * others.
   */
  public void add(ListEnd end, Slice element) {
    boolean left = end == ListEnd.LEFT;
    QuicklistNode node = left ? head : tail;
    if (!fits(node, element.length())) {
      trim(node);
      QuicklistNode fresh = freshNode(element);
      if (left) {
        link(fresh, node.prev, node);
      } else {
        link(fresh, node, node.next);
      }
      node = fresh;
    }
    if (node.count == 0) {
      reserveIfLong(node, element);
      node.begin(end);
    }
    insert(node, left ? node.from : node.to, element);
  }

  /**
   * Points {@code into} at the element at an end. The list must not be empty. The bytes stay valid
   * until the next element is added, or {@code into} is used again.
   */
  public Slice peek(ListEnd end, Slice into) {
    return end == ListEnd.LEFT ? head.at(head.from, into) : tail.at(tail.previous(tail.to), into);
  }

  /** Removes the element at an end. The list must not be empty. */
  public void pop(ListEnd end) {
    drop(end, 1);
  }

  /** Removes {@code count} elements at an end, or all if there are fewer. */
  public void drop(ListEnd end, long count) {
    cut(end, Math.min(count, size));
    compact();
  }

  /** Removes all elements except those from index {@code first} to {@code last}. */
  public void trim(long first, long last) {
    if (first > last || first >= size) {
      cut(ListEnd.LEFT, size);
      return;
    }
    if (last < size - 1) {
      cut(ListEnd.RIGHT, size - 1 - last);
    }
    cut(ListEnd.LEFT, first);
    compact();
  }

  /** Points {@code into} at the element at an index from 0 to {@link #size} - 1. */
  public Slice get(long index, Slice into) {
    QuicklistNode node = seek(index);
    return node.at(node.positionOf(placeIn(index)), into);
  }

  /** Replaces the element at an index from 0 to {@link #size} - 1. */
  public void set(long index, Slice element) {
    announce(element.length(), 1);
    QuicklistNode node = seek(index);
    int indexInNode = placeIn(index);
    int position = node.positionOf(indexInNode);
    int replaced = node.next(position) - position;
    int after = node.listpackBytes() - replaced + Listpack.sizeOf(element);
    int limit = sizeLimit(limits.listMaxListpackSize);
    boolean wasLarge = replaced > limit && node.at(position, new Slice()).length() > limit;

    remove(node, position);
    QuicklistNode next = node.next;
    if (wasLarge && node.count == 0 && next != null && fits(next, element.length())) {
      unlink(node);
      insert(next, next.from, element);
      compact();
      return;
    }
    int hole = node.positionOf(indexInNode);
    if (node.count == 0 || packed || after <= limit) {
      insert(node, hole, element);
    } else {
      insertSplitting(node, hole, indexInNode, element);
    }
    trim(node);
    compact();
  }

  /**
   * Inserts an element beside the first one that equals {@code pivot}.
   *
   * @return whether the pivot was found
   */
  public boolean insert(ListEnd side, Slice pivot, Slice element) {
    announce(element.length(), 1);
    Listpack.Matcher wanted = new Listpack.Matcher(pivot);
    for (QuicklistNode node = head; node != null; node = node.next) {
      int index = 0;
      for (int p = node.from; p < node.to; p = node.next(p), index++) {
        if (node.matches(p, wanted)) {
          if (side == ListEnd.LEFT) {
            insertSplitting(node, p, index, element);
          } else {
            insertSplitting(node, node.next(p), index + 1, element);
          }
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Removes elements that equal the given one, beginning at an end.
   *
   * @param max the maximum number to remove
   * @return the number of removed elements
   */
  public long remove(ListEnd begin, Slice element, long max) {
    boolean forward = begin == ListEnd.LEFT;
    Listpack.Matcher wanted = new Listpack.Matcher(element);
    long removed = 0;
    found = null;
    QuicklistNode node = forward ? head : tail;
    while (node != null && removed < max) {
      QuicklistNode following = forward ? node.next : node.prev;
      long n =
          forward
              ? node.removeEqual(wanted, max - removed)
              : node.removeEqualFromEnd(wanted, max - removed);
      if (n > 0) {
        removed += n;
        if (node.count == 0) {
          unlink(node);
        } else if (node == head || node == tail) {
          shrink(node); // it keeps room for the next push
        } else {
          trim(node);
        }
      }
      node = following;
    }
    size -= removed;
    if (removed > 0) {
      compact();
    }
    return removed;
  }

  /**
   * Moves the element at one end to an end of another list, or of this one. This list must not be
   * empty.
   */
  public void move(ListEnd from, ListValue target, ListEnd to, Slice scratch) {
    peek(from, scratch);
    if (target != this) {
      target.push(to, scratch);
      pop(from);
    } else if (size > 1) {
      (from == ListEnd.LEFT ? head : tail).keepShared(scratch.length());
      cut(from, 1); // adding reads the bytes before it overwrites them
      push(to, scratch);
      compact();
    }
  }

  /**
   * Returns an iterator over the elements.
   *
   * @param index the first index, from 0 to {@link #size} - 1
   * @param towards the direction
   */
  public ListCursor cursor(long index, ListEnd towards) {
    QuicklistNode node = seek(index);
    int position = node.positionOf(placeIn(index));
    return towards == ListEnd.RIGHT
        ? new ListCursor(node, position, true)
        : new ListCursor(node, node.next(position), false);
  }

  /**
   * Returns the node that contains an index; {@link #placeIn} then returns the index within it. The
   * search starts from the nearest of both ends and the last result, so that reading page by page
   * is fast.
   */
  private QuicklistNode seek(long index) {
    QuicklistNode node = found;
    long first = foundFirst;
    if (node == null || index < first >> 1) {
      node = head;
      first = 0;
    }
    if (size - index < Math.abs(index - first)) {
      node = tail;
      first = size - node.count;
    }
    while (index < first) {
      node = following(node.prev);
      first -= node.count;
    }
    while (index - first >= node.count) {
      first += node.count;
      node = following(node.next);
    }
    found = first <= Integer.MAX_VALUE ? node : null;
    foundFirst = (int) first;
    return node;
  }

  private int placeIn(long index) {
    return (int) index - foundFirst; // cannot overflow: a node has fewer than 2^31 elements
  }

  // ---- the chain of nodes

  /** Returns an empty, unlinked node with room for this element and more. */
  private QuicklistNode freshNode(Slice element) {
    QuicklistNode node = spare;
    int need = Listpack.sizeOf(element);
    // the element may still be in the spare node, which must not be overwritten before it is copied
    if (node == null || node.bytes.length < need || node.bytes == element.array()) {
      node = new QuicklistNode();
      int capacity = capacityOfNext(need);
      node.reserve(capacity, capacity == need ? recycler : Recycler.NONE);
      heapBytes += heapBytes(node);
    } else {
      spare = null;
    }
    return node;
  }

  private void dropSpare() {
    if (spare != null) {
      heapBytes -= heapBytes(spare);
      spare = null;
    }
  }

  /**
   * The initial capacity of a new node for elements of {@code need} bytes: a full node's in a large
   * list, and less in a small one, or if such elements would leave much of it unused.
   */
  private int capacityOfNext(int need) {
    int limit = limits.listMaxListpackSize;
    int full = (int) Math.min(roomyCapacity(), heapBytes >> 4);
    int elements = Math.min(countLimit(limit), (full - 2 * ENTRY_ESTIMATE) / need);
    int filled = Math.max(1, elements) * need;
    return filled < full - (full >> 4) ? filled : Math.max(need, full);
  }

  private int roomyCapacity() {
    return sizeLimit(limits.listMaxListpackSize) + ENTRY_ESTIMATE;
  }

  private static QuicklistNode following(@Nullable QuicklistNode node) {
    if (node == null) {
      throw new IndexOutOfBoundsException("index past the end of a list");
    }
    return node;
  }

  /**
   * Inserts at a position, and splits the node if necessary. {@code index} is the position's index
   * in the node.
   */
  private void insertSplitting(QuicklistNode node, int position, int index, Slice element) {
    int length = element.length();
    QuicklistNode target = node;
    int at = position;
    int i = index;
    while (!fits(target, length)) {
      QuicklistNode before = target.prev;
      QuicklistNode after = target.next;
      if (i == 0 && before != null && fits(before, length)) {
        target = before;
        at = before.to;
        break;
      }
      if (i == target.count && after != null && fits(after, length)) {
        target = after;
        at = after.from;
        break;
      }
      if (i == 0 || i == target.count) {
        QuicklistNode fresh = new QuicklistNode();
        heapBytes += heapBytes(fresh);
        link(fresh, i == 0 ? before : target, i == 0 ? target : after);
        target = fresh;
        at = 0;
        break;
      }
      int keep = length > sizeLimit(limits.listMaxListpackSize) ? i : target.count >> 1;
      QuicklistNode right = split(target, keep);
      if (i > keep) {
        target = right;
        i -= keep;
      }
      at = target.positionOf(i);
    }
    insert(target, at, element);
  }

  private QuicklistNode split(QuicklistNode node, int keep) {
    QuicklistNode right = node.splitOff(node.positionOf(keep));
    heapBytes += heapBytes(right);
    link(right, node, node.next);
    trim(node);
    return right;
  }

  /** Gives a node that has no array yet a recycled one, if its first element is long enough. */
  private void reserveIfLong(QuicklistNode node, Slice element) {
    if (node.count == 0 && element.length() >= Math.max(node.bytes.length, Recycler.MIN_LENGTH)) {
      long before = node.contentBytes();
      node.reserve(Listpack.sizeOf(element), recycler);
      heapBytes += node.contentBytes() - before;
    }
  }

  private void insert(QuicklistNode node, int position, Slice element) {
    found = null;
    reserveIfLong(node, element);
    long before = node.contentBytes();
    node.insert(node.count == 0 ? node.from : position, element, roomyCapacity());
    heapBytes += node.contentBytes() - before;
    size++;
  }

  /** Removes the element at a position. Its node stays, even if it is empty. */
  private void remove(QuicklistNode node, int position) {
    long before = node.contentBytes();
    node.remove(position, recycler);
    heapBytes += node.contentBytes() - before;
    size--;
  }

  /** Removes {@code count} elements at an end. */
  private void cut(ListEnd end, long count) {
    found = null;
    boolean left = end == ListEnd.LEFT;
    long rest = count;
    while (rest > 0) {
      QuicklistNode node = left ? head : tail;
      if (rest < node.count) {
        if (left) {
          node.removeFirst((int) rest);
        } else {
          node.removeLast((int) rest);
        }
        break;
      }
      rest -= node.count;
      unlink(node);
    }
    size -= count;
  }

  /** Releases memory after a removal, and becomes a listpack again if the list is small enough. */
  private void compact() {
    if (head != tail) {
      return;
    }
    dropSpare();
    shrink(head);
    int limit = limits.listMaxListpackSize;
    if (!packed
        && head.listpackBytes() <= (limit < 0 ? sizeLimit(limit) >> 1 : SAFE_BYTES)
        && head.count <= countLimit(limit) >> 1) {
      packed = true;
    }
  }

  private void shrink(QuicklistNode node) {
    long before = node.contentBytes();
    node.shrink();
    heapBytes += node.contentBytes() - before;
  }

  private void trim(QuicklistNode node) {
    long before = node.contentBytes();
    node.trim();
    heapBytes += node.contentBytes() - before;
  }

  private boolean fits(QuicklistNode node, int length) {
    if (packed || node.count == 0) {
      return true;
    }
    int limit = limits.listMaxListpackSize;
    return (long) node.listpackBytes() + length + ENTRY_ESTIMATE <= sizeLimit(limit)
        && node.count < countLimit(limit);
  }

  private static int sizeLimit(int limit) {
    return limit >= 0 ? SAFE_BYTES : 2048 << Math.min(5, -limit);
  }

  private static int countLimit(int limit) {
    return limit < 0 ? Integer.MAX_VALUE : Math.max(1, limit);
  }

  private static long heapBytes(QuicklistNode node) {
    return QuicklistNode.HEAP_BYTES + node.contentBytes();
  }

  private void link(
      QuicklistNode node, @Nullable QuicklistNode before, @Nullable QuicklistNode after) {
    found = null;
    node.prev = before;
    node.next = after;
    if (before == null) {
      head = node;
    } else {
      before.next = node;
    }
    if (after == null) {
      tail = node;
    } else {
      after.prev = node;
    }
  }

  private void unlink(QuicklistNode node) {
    found = null;
    dropSpare();
    QuicklistNode before = node.prev;
    QuicklistNode after = node.next;
    if (before == null && after == null) {
      heapBytes -= heapBytes(node);
      node.retireTo(recycler);
      head = new QuicklistNode();
      tail = head;
      heapBytes += heapBytes(head);
      return;
    }
    boolean hasOneLong = node.count == 1 && node.used() >= Recycler.MIN_LENGTH;
    if (!hasOneLong && node.bytes.length <= Math.min(roomyCapacity(), Slice.LARGE)) {
      node.detach();
      spare = node;
    } else {
      heapBytes -= heapBytes(node);
      node.retireTo(recycler);
    }
    if (before == null) {
      head = Objects.requireNonNull(after);
    } else {
      before.next = after;
    }
    if (after == null) {
      tail = Objects.requireNonNull(before);
    } else {
      after.prev = before;
    }
  }
}
