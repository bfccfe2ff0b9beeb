package io.miniredis.server.value.stream;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Listpack;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.CopyOnWriteMark;
import io.miniredis.server.value.table.Recycler;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of a stream: entries in one array, sorted by id, as the elements of a {@link Listpack}.
 *
 * <p>A block begins with field names, normally those of its first entry; entries with the same
 * fields contain values only. Ids are differences from the block's first id. Deleted entries are
 * only marked.
 *
 * <pre>
 * block = number of names, names, 0, entries
 * entry = flags, milliseconds, sequence number,
 *         then values, or the number of fields and then fields and values,
 *         number of these elements (to read backwards)
 * </pre>
 */
final class StreamBlock extends SortedRun {

  /** The heap size of a shared block and of its {@link #node}, without the array. */
  static final int VIEW_BYTES = 160;

  private static final int HEAP_BYTES = 64 + 16;
  private static final int MAX_DOUBLED = 4096; // the default of stream-node-max-bytes
  private static final int ENTRY_HEAD = 3; // flags and id

  byte[] bytes;
  int used;
  int live;
  int deleted;

  /** The index of the first entry. */
  final int firstEntry;

  /** The number of the block's fields, and the index of their names. */
  final int fields;

  final int names;

  // set while the bytes up to used are shared with a snapshot or a copy
  private @Nullable CopyOnWriteMark copyOnWriteMark;

  private int count; // of elements

  /** Creates a block of valid elements, in an array that it keeps. */
  private StreamBlock(StreamNode node, byte[] bytes) {
    super(node.id().ms(), node.id().seq());
    this.bytes = bytes;
    used = node.elements().length();
    live = node.live();
    deleted = node.deleted();
    count = node.count();
    fields = (int) Listpack.number(bytes, 0);
    names = Listpack.next(bytes, 0);
    firstEntry = skip(names, fields + 1);
  }

  /** Creates a block with a copy of valid elements. */
  static StreamBlock of(StreamNode node) {
    return new StreamBlock(node, node.elements().toBytes());
  }

  /** Creates a block of valid elements, which it moves to the start of their array. */
  static StreamBlock owning(StreamNode node) {
    byte[] bytes = node.elements().array();
    node.elements().copyTo(bytes, 0);
    return new StreamBlock(node, bytes);
  }

  /** Creates a block for an entry, which must then be appended. */
  static StreamBlock forEntry(StreamId id, StreamEntry entry, int capacity, Recycler recycler) {
    int fields = entry.elements() / 2;
    int size = Listpack.sizeOf(fields) + Listpack.sizeOf(0);
    size += ENTRY_HEAD * Listpack.sizeOf(0) + Listpack.sizeOf(ENTRY_HEAD + fields);
    for (int i = 0; i < entry.elements(); i++) {
      size += Listpack.sizeOf(entry.element(i));
    }
    byte[] bytes = size >= capacity ? recycler.take(size) : new byte[capacity];
    int at = Listpack.write(fields, bytes, 0);
    for (int i = 0; i < entry.elements(); i += 2) {
      at = Listpack.write(entry.element(i), bytes, at);
    }
    Slice elements = new Slice().wrap(bytes, 0, Listpack.write(0, bytes, at));
    return new StreamBlock(new StreamNode(id, 0, 0, elements, fields + 2), bytes);
  }

  /** A view of the block, valid until it changes. */
  StreamNode node() {
    Slice elements = new Slice().wrap(bytes, 0, used);
    return new StreamNode(new StreamId(ms, seq), live, deleted, elements, count);
  }

  /** Returns a block of the live entries, with the id of the first one. There must be one. */
  StreamBlock rebuilt() {
    StreamCursor c = new StreamCursor(this);
    c.next();
    Slice head = new Slice().wrap(bytes, 0, firstEntry);
    StreamBlock kept = of(new StreamNode(c.id(), 0, 0, head, fields + 2));
    do {
      int from = skip(c.flagsAt(), ENTRY_HEAD);
      int end = c.entryEnd();
      int length = end - from;
      kept.appendHead(bytes[c.flagsAt()], c.ms(), c.seq(), length);
      System.arraycopy(bytes, from, kept.bytes, kept.used, length);
      kept.used += length;
      kept.count += (int) Listpack.number(bytes, Listpack.previous(bytes, end)) + 1;
    } while (c.next());
    kept.shrink();
    return kept;
  }

  /** Returns a block that shares the bytes until one of both changes an entry. */
  StreamBlock share(CopyOnWriteMark with) {
    StreamBlock c = new StreamBlock(node(), bytes);
    c.copyOnWriteMark = with;
    if (copyOnWriteMark != CopyOnWriteMark.PERMANENT) { // a copy outlives a snapshot
      copyOnWriteMark = with;
    }
    return c;
  }

  /** Marks an entry as deleted, by the index of its flags. */
  void markDeleted(int flagsAt) {
    if (copyOnWriteMark != null) {
      if (copyOnWriteMark.needsCopy(bytes.length)) {
        bytes = bytes.clone();
      }
      copyOnWriteMark = null;
    }
    bytes[flagsAt] |= StreamNode.DELETED;
    live--;
    deleted++;
  }

  @Override
  long heapBytes() {
    return HEAP_BYTES + HeapSize.ofContent((bytes.length + 7L) & ~7L);
  }

  /** The size of a listpack of the block, with its two counters. */
  long listpackBytes() {
    return (long) Listpack.EMPTY + Listpack.sizeOf(live) + Listpack.sizeOf(deleted) + used;
  }

  /** The index after skipping the given number of elements. */
  int skip(int from, int elements) {
    int at = from;
    for (int i = 0; i < elements; i++) {
      at = Listpack.next(bytes, at);
    }
    return at;
  }

  /** The index of the entry that ends before {@code end}. */
  int entryBefore(int end) {
    int at = Listpack.previous(bytes, end);
    for (long left = Listpack.number(bytes, at); left > 0; left--) {
      at = Listpack.previous(bytes, at);
    }
    return at;
  }

  /** The id of the last entry, deleted or not. */
  StreamId lastId() {
    int at = skip(entryBefore(used), 1);
    return new StreamId(ms + Listpack.number(bytes, at), seq + Listpack.number(bytes, skip(at, 1)));
  }

  /** Gives up the array of a block that has left its stream, unless it is shared. */
  void retireTo(Recycler recycler) {
    if (!CopyOnWriteMark.isActive(copyOnWriteMark)) {
      recycler.retire(bytes);
    }
  }

  /** Releases the room after the last entry, but for what a recycled array may have. */
  void shrink() {
    if (bytes.length - used
        > (used < Recycler.MIN_LENGTH ? used >> 4 : HeapSize.toleratedSurplus(used))) {
      bytes = Arrays.copyOf(bytes, used);
    }
  }

  /** Appends an entry, whose id must be greater than all others. */
  void append(long entryMs, long entrySeq, StreamEntry entry) {
    boolean same = hasSameFields(entry);
    int step = same ? 2 : 1;
    int elements = ENTRY_HEAD + (same ? fields : 1 + entry.elements());
    int size = Listpack.sizeOf(elements) + (same ? 0 : Listpack.sizeOf(entry.elements() / 2));
    for (int i = step - 1; i < entry.elements(); i += step) {
      size = Math.addExact(size, Listpack.sizeOf(entry.element(i)));
    }
    appendHead(same ? StreamNode.SAME_FIELDS : 0, entryMs, entrySeq, size);
    int at = used;
    if (!same) {
      at = Listpack.write(entry.elements() / 2, bytes, at);
    }
    for (int i = step - 1; i < entry.elements(); i += step) {
      at = Listpack.write(entry.element(i), bytes, at);
    }
    used = Listpack.write(elements, bytes, at);
    count += elements + 1;
  }

  /** Appends the flags and id of an entry, with room for the given number of further bytes. */
  private void appendHead(int flags, long entryMs, long entrySeq, int more) {
    int size = Listpack.sizeOf(flags) + Listpack.sizeOf(entryMs - ms);
    makeRoom(Math.addExact(size + Listpack.sizeOf(entrySeq - seq), more));
    used = Listpack.write(flags, bytes, used);
    used = Listpack.write(entryMs - ms, bytes, used);
    used = Listpack.write(entrySeq - seq, bytes, used);
    live++;
  }

  private boolean hasSameFields(StreamEntry entry) {
    if (entry.elements() != 2 * fields) {
      return false;
    }
    int at = names;
    for (int i = 0; i < entry.elements(); i += 2, at = Listpack.next(bytes, at)) {
      if (!Listpack.contentEquals(bytes, at, entry.element(i))) {
        return false;
      }
    }
    return true;
  }

  private void makeRoom(int more) {
    int needed = Math.addExact(used, more);
    // A snapshot does not use the room after the entries, but a copy does.
    if (needed > bytes.length || copyOnWriteMark == CopyOnWriteMark.PERMANENT) {
      // Room for as many entries again, and one more: 1, 3, 7. The collector copies each array too.
      int spare = live > 0 && needed < MAX_DOUBLED ? Math.min(used, MAX_DOUBLED - needed) : 0;
      bytes =
          Arrays.copyOf(bytes, spare > 0 ? needed + spare : Math.max(needed, used + (used >> 1)));
      copyOnWriteMark = null;
    }
  }
}
