package io.miniredis.server.queue.value.history;

import io.miniredis.server.queue.value.jobs.QueueNode;
import io.miniredis.server.value.bytes.ByteArrayViews;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.TableSnapshotIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An expiring map from a queue's recent ids to optional values. Entries expire in insertion order.
 * Each stored value begins with a sequence number that restores this order after a snapshot, so
 * that all servers evict the same entries.
 */
public final class RecentIds {
  private static class Remembered extends QueueNode {
    private static final int OBJECT_BYTES = 32;

    private Remembered(byte[] record, long until) {
      super(record);
      due = until;
    }

    long bytes() {
      return OBJECT_BYTES + PackedRecord.heapBytes(record);
    }
  }

  /** An entry that is erased with a job group. */
  private static final class OfGroup extends Remembered {
    private final byte[] group;

    private OfGroup(Remembered entry, byte[] group) {
      super(entry.record, entry.due);
      this.group = group;
    }

    @Override
    long bytes() {
      return super.bytes() + Long.BYTES + PackedRecord.heapBytes(group);
    }
  }

  private static final long BYTES = 128 + QueueNode.END_BYTES;
  private static final long COARSE = 1024; // expiry may be a second late

  private final RecordTable byId = new RecordTable();
  private final Slice idView = new Slice(); // cleared after use, or it would keep a record alive
  private final QueueNode inOrder = QueueNode.end();
  private final ToIntFunction<byte[]> kindOf;
  private final int[] byKind;
  private long bytes = BYTES;
  private int withGroup;

  public RecentIds() {
    this(1, record -> 0);
  }

  /**
   * Creates a table that also counts its entries by kind. {@code kindOf} maps a record to a number
   * below {@code kinds}.
   */
  RecentIds(int kinds, ToIntFunction<byte[]> kindOf) {
    this.kindOf = kindOf;
    this.byKind = new int[kinds];
  }

  /** Returns a copy of the counts. */
  int[] countsByKind() {
    return byKind.clone();
  }

  public long bytes() {
    return bytes + byId.heapBytes();
  }

  public boolean isEmpty() {
    return inOrder.isAlone();
  }

  /** Adds an id with its value. Expiry times must be added in ascending order. */
  public void remember(Slice id, Slice value, long until) {
    byte[] record =
        PackedRecord.create(
            PackedRecord.NO_EXPIRY,
            id.array(),
            id.offset(),
            id.length(),
            Long.BYTES + value.length());
    int at = PackedRecord.valueOffset(record);
    ByteArrayViews.LONG_BE.set(record, at, isEmpty() ? 0L : number(inOrder.before) + 1);
    value.copyTo(record, at + Long.BYTES);
    remember(record, until);
  }

  /**
   * Adds a saved entry, whose value begins with its sequence number. Call {@link #sort} after the
   * last one.
   *
   * @throws IllegalArgumentException if the value is too short for that number
   */
  public void restore(Slice id, Slice numberedValue, long until) {
    if (numberedValue.length() < Long.BYTES) {
      throw new IllegalArgumentException("an entry has no number");
    }
    remember(PackedRecord.of(id, numberedValue), until);
  }

  private static long number(QueueNode entry) {
    return (long) ByteArrayViews.LONG_BE.get(entry.record, PackedRecord.valueOffset(entry.record));
  }

  /**
   * Returns the length in bytes of an entry's value, without the sequence number before it. The
   * value is the last part of the entry's record.
   */
  public static int valueLength(QueueNode entry) {
    return PackedRecord.valueLength(entry.record) - Long.BYTES;
  }

  /** Adds a packed record that already has its sequence number. */
  void remember(byte[] record, long until) {
    Slice id = PackedRecord.key(record, idView);
    long hash = Hashing.hash(id);
    forget(id, hash);
    idView.clear();
    Remembered entry = new Remembered(record, until);
    inOrder.precededBy(entry);
    index(entry, hash);
  }

  private void index(Remembered entry, long hash) {
    byId.insert(entry, hash);
    bytes += entry.bytes();
    byKind[kindOf.applyAsInt(entry.record)]++;
  }

  /** Notes the job group of an id's entry, if it has one. The entry keeps its place. */
  public void assignGroup(Slice id, Slice group) {
    if (byId.find(id) instanceof Remembered plain) {
      OfGroup entry = new OfGroup(plain, group.toBytes());
      plain.precededBy(entry);
      long hash = Hashing.hash(id);
      forget(id, hash);
      index(entry, hash);
      withGroup++;
    }
  }

  /** Whether any entry has a job group. */
  boolean hasGroups() {
    return withGroup > 0;
  }

  /** Removes the entries that were assigned to a job group. */
  void forgetGroup(Slice group) {
    if (hasGroups()) {
      idsOf(entry -> entry instanceof OfGroup its && group.contentEquals(its.group))
          .forEach(this::forget);
    }
  }

  /** The ids of the entries that match, in a new list. */
  public List<Slice> idsOf(Predicate<QueueNode> filter) {
    List<Slice> ids = new ArrayList<>();
    for (QueueNode n = inOrder.after; n != inOrder; n = n.after) {
      if (filter.test(n)) {
        ids.add(PackedRecord.key(n.record, new Slice()));
      }
    }
    return ids;
  }

  int size() {
    return byId.size();
  }

  /**
   * The heap size of the entries alone. Unlike the table's capacity, it is the same on every
   * replica.
   */
  long entryBytes() {
    return bytes - BYTES;
  }

  /** The number of the newest entries that fit into a heap size; at least one, if there is any. */
  int newestWithin(long maxBytes) {
    int count = size();
    long left = entryBytes();
    for (QueueNode n = inOrder.after; count > 1 && left > maxBytes; n = n.after, count--) {
      left -= ((Remembered) n).bytes();
    }
    return count;
  }

  /**
   * Returns the cutoff time for removing a batch of {@code count} expired entries: the latest
   * expiry among the oldest {@code count}. Returns {@code now} if fewer than {@code count} have
   * expired.
   */
  long expiryOfFirst(int count, long now) {
    long latest = 0;
    int seen = 0;
    for (QueueNode n = inOrder.after; n != inOrder && n.due <= now; n = n.after) {
      latest = Math.max(latest, n.due);
      if (++seen >= count) {
        return latest;
      }
    }
    return now;
  }

  /** Returns the sentinel node of the circular list of entries, which is in order of expiry. */
  QueueNode inOrder() {
    return inOrder;
  }

  /** The entry of an id, unless it has expired. */
  public @Nullable QueueNode entry(Slice id, long now) {
    return byId.find(id) instanceof Remembered r && r.due > now ? r : null;
  }

  public void forget(Slice id) {
    if (!isEmpty()) {
      forget(id, Hashing.hash(id));
    }
  }

  private void forget(Slice id, long hash) {
    long token = byId.locate(id.array(), id.offset(), id.length(), hash);
    if (token != RecordTable.ABSENT) {
      Remembered gone = (Remembered) byId.removeAt(token);
      gone.leave();
      bytes -= gone.bytes();
      withGroup -= gone instanceof OfGroup ? 1 : 0;
      byKind[kindOf.applyAsInt(gone.record)]--;
    }
  }

  boolean knows(Slice id, long now) {
    return byId.find(id) instanceof Remembered r && r.due > now;
  }

  /** Points {@code into} at an id's value; null if the id is unknown. */
  @Nullable Slice find(Slice id, long now, Slice into) {
    return byId.find(id) instanceof Remembered r && r.due > now
        ? into.wrap(r.record, r.record.length - valueLength(r), valueLength(r))
        : null;
  }

  /** The time of the next expiry. */
  public long next() {
    return inOrder.isAlone() ? Long.MAX_VALUE : (inOrder.after.due | (COARSE - 1)) + 1;
  }

  /** Removes up to {@code max} expired ids, and returns how many were removed. */
  public int expire(long now, int max) {
    int n = 0;
    for (; n < max && !inOrder.isAlone() && inOrder.after.due <= now; n++) {
      forgetFirst();
    }
    return n;
  }

  void forgetFirst() {
    forget(PackedRecord.key(inOrder.after.record, idView));
    idView.clear();
  }

  public interface Visitor {
    void remembered(Slice id, Slice numberedValue, long until);

    /** Follows an entry that has a job group. */
    default void inGroup(Slice id, Slice group) {}
  }

  /** Visits the entries of one step of a scan, and returns the next cursor; 0 at the end. */
  long scan(long cursor, Consumer<QueueNode> visitor) {
    return isEmpty() ? 0 : byId.scan(cursor, entry -> visitor.accept((QueueNode) entry));
  }

  /** Starts an incremental iteration over all ids, in no order. */
  public TableSnapshotIterator walk(Visitor visitor) {
    return byId.walk(remembered -> show((QueueNode) remembered, visitor));
  }

  public void moved() {
    byId.moved();
  }

  /** Restores the order of arrival after a load. */
  public void sort() {
    inOrder.sort(RecentIds::number);
  }

  private static void show(QueueNode n, Visitor visitor) {
    Slice id = PackedRecord.key(n.record, new Slice());
    visitor.remembered(id, PackedRecord.value(n.record, new Slice()), n.due);
    if (n instanceof OfGroup entry) {
      visitor.inGroup(id, Slice.of(entry.group));
    }
  }

  /** Visits all ids, the earliest expiry first. The visitor may forget the one that it gets. */
  public void forEach(Visitor visitor) {
    for (QueueNode n = inOrder.after, next = n.after; n != inOrder; n = next, next = n.after) {
      show(n, visitor);
    }
  }
}
