package io.miniredis.server.value.stream;

import io.miniredis.server.value.TimeShift;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.HeapCounter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group: the last delivered id, the number of entries read, the consumers, and the
 * pending entries by id and by consumer.
 */
public final class StreamGroup extends SortedNameList.Named {
  /** The number of entries read, if unknown. */
  public static final long UNKNOWN = -1;

  /** The lag, if unknown; a wrong number of entries read makes the lag negative. */
  public static final long UNKNOWN_LAG = Long.MIN_VALUE;

  private static final int HEAP_BYTES =
      64 + SortedNameList.HEAP_BYTES + SortedNameList.FIRST_ARRAY + 32;
  static final int ORDER_HEAP_BYTES = 64;
  static final int ORDER_ENTRY_HEAP_BYTES = 40;
  private static final Comparator<PendingEntry> BY_TIME =
      Comparator.<PendingEntry>comparingLong(p -> p.deliveredAt)
          .thenComparing((a, b) -> StreamId.compare(a.ms, a.seq, b.ms, b.seq));

  private final StreamValue stream;
  private final HeapCounter account;
  private final PendingEntryList pending;
  private final SortedNameList<StreamConsumer> consumers = new SortedNameList<>();
  private StreamId lastDelivered;
  private long entriesRead;
  private long releases = Long.MIN_VALUE; // negative time of the next release: see PendingEntry
  @Nullable StreamConsumer releasedHolder; // holds released entries

  /**
   * The pending entries by time, created by the first search for idle ones. A search removes the
   * entries that the stream no longer has.
   */
  @Nullable TreeSet<PendingEntry> byTime;

  StreamGroup(
      byte[] name, StreamValue stream, StreamId last, long entriesRead, HeapCounter account) {
    super(name);
    this.stream = stream;
    this.account = account;
    this.entriesRead = entriesRead;
    lastDelivered = last;
    pending = new PendingEntryList(account);
    account.bytes += HEAP_BYTES + nameBytes();
  }

  StreamGroup copy(StreamValue to, HeapCounter toAccount) {
    StreamGroup c = new StreamGroup(name().toBytes(), to, lastDelivered, entriesRead, toAccount);
    for (StreamConsumer consumer : consumers) {
      StreamConsumer twin = c.create(consumer.name().toBytes(), consumer.seenAt);
      twin.activeAt = consumer.activeAt;
      c.addAll(consumer.pending, twin);
    }
    if (releasedHolder != null) {
      c.addAll(releasedHolder.pending, c.releasedHolder());
    }
    c.releases = releases;
    return c;
  }

  private void addAll(PendingEntryList list, StreamConsumer consumer) {
    for (PendingEntry p = list.first(); p != null; p = list.after(p)) {
      add(new PendingEntry(p.ms, p.seq, consumer, p.deliveredAt, p.deliveries));
    }
  }

  /** Subtracts the group's contents from the heap count. */
  void uncountHeapBytes() {
    for (StreamConsumer consumer : consumers) {
      consumer.pending.uncountHeapBytes();
      account.bytes -= consumer.heapBytes();
    }
    if (releasedHolder != null) {
      releasedHolder.pending.uncountHeapBytes();
      account.bytes -= releasedHolder.heapBytes();
    }
    if (byTime != null) {
      account.bytes -= ORDER_HEAP_BYTES + (long) byTime.size() * ORDER_ENTRY_HEAP_BYTES;
    }
    StreamReferences references = stream.references();
    if (references != null) {
      for (PendingEntry p = pending.first(); p != null; p = pending.after(p)) {
        references.removed(p);
      }
      references.moved(lastDelivered, null);
    }
    pending.uncountHeapBytes();
    account.bytes -= pending.size() * PendingEntry.HEAP_BYTES + HEAP_BYTES + nameBytes();
  }

  // ---- position

  public StreamId lastDelivered() {
    return lastDelivered;
  }

  /**
   * The number of entries ever added to the stream up to the last delivered one, or {@link
   * #UNKNOWN}.
   */
  public long entriesRead() {
    return entriesRead;
  }

  /** Sets the last delivered id and the number of entries read, which may be {@link #UNKNOWN}. */
  public void moveTo(StreamId last, long read) {
    lastDelivered(last);
    entriesRead = read;
  }

  private void lastDelivered(StreamId id) {
    StreamReferences references = stream.references();
    if (references != null) {
      references.moved(lastDelivered, id);
    }
    lastDelivered = id;
  }

  /** Raises the last delivered id if it is less. The number of entries read does not change. */
  public void raiseTo(StreamId last) {
    if (last.isAfter(lastDelivered)) {
      lastDelivered(last);
    }
  }

  /** Records the delivery of an entry, new or not. */
  public void delivered(long ms, long seq) {
    if (StreamId.compare(ms, seq, lastDelivered.ms(), lastDelivered.seq()) <= 0) {
      return;
    }
    StreamId id = new StreamId(ms, seq);
    if (entriesRead != UNKNOWN
        && !lastDelivered.isBefore(stream.firstId())
        && !stream.hasTombstoneFrom(lastDelivered)) {
      entriesRead++;
    } else if (stream.entriesAdded() != 0) {
      entriesRead = stream.entriesUpTo(id);
    }
    lastDelivered(id);
  }

  /** The number of entries that are not delivered yet, or {@link #UNKNOWN_LAG}. */
  public long lag() {
    long added = stream.entriesAdded();
    if (added == 0 || stream.size() == 0) {
      return 0;
    }
    StreamId first = stream.firstId();
    if (lastDelivered.isBefore(first) && stream.maxDeletedId().isBefore(first)) {
      return stream.size();
    }
    if (entriesRead != UNKNOWN && !stream.hasTombstoneFrom(lastDelivered)) {
      return added - entriesRead;
    }
    long read = stream.entriesUpTo(lastDelivered);
    return read == UNKNOWN ? UNKNOWN_LAG : added - read;
  }

  // ---- consumers

  /** The consumers, sorted by name. */
  public List<StreamConsumer> consumers() {
    return consumers.list();
  }

  public @Nullable StreamConsumer consumer(Slice name) {
    return consumers.find(name);
  }

  /** Creates a consumer, whose name must be new. */
  public StreamConsumer create(Slice name, long now) {
    return create(name.toBytes(), now);
  }

  private StreamConsumer create(byte[] name, long now) {
    StreamConsumer consumer = new StreamConsumer(name, this, now, account);
    account.bytes += consumer.heapBytes();
    consumers.add(consumer);
    return consumer;
  }

  /**
   * Creates a holder of pending entries whose consumers are not known yet. It is not a consumer of
   * the group, and must be {@linkplain #dropPlaceholder dropped} when it is empty.
   */
  public StreamConsumer createPlaceholder() {
    return new StreamConsumer(new byte[0], this, 0, account);
  }

  public void dropPlaceholder(StreamConsumer placeholder) {
    placeholder.pending.uncountHeapBytes();
  }

  /** Removes a consumer with its pending entries. */
  public void remove(StreamConsumer consumer) {
    for (PendingEntry p = consumer.pending.first(); p != null; p = consumer.pending.after(p)) {
      unlink(p);
    }
    consumer.pending.uncountHeapBytes();
    account.bytes -= consumer.heapBytes();
    consumers.remove(consumer);
  }

  // ---- pending entries

  /** The entries that consumers have not acknowledged. */
  public PendingEntryList pending() {
    return pending;
  }

  /** Adds a pending entry with one delivery. Its id must not be pending yet. */
  public PendingEntry add(long ms, long seq, StreamConsumer consumer, long now) {
    return add(ms, seq, consumer, now, 1);
  }

  /** Adds a pending entry. Its id must not be pending yet. */
  public PendingEntry add(long ms, long seq, StreamConsumer consumer, long at, long deliveries) {
    return add(new PendingEntry(ms, seq, consumer, at, deliveries));
  }

  private PendingEntry add(PendingEntry p) {
    pending.add(p);
    p.consumer.pending.add(p);
    account.bytes += PendingEntry.HEAP_BYTES;
    addToOrder(p);
    StreamReferences references = stream.references();
    if (references != null) {
      references.added(p);
    }
    return p;
  }

  /** Records another delivery of a pending entry, to the same or another consumer. */
  public void deliver(PendingEntry p, StreamConsumer consumer, long at, long deliveries) {
    removeFromOrder(p);
    p.deliveredAt = at;
    p.deliveries = deliveries;
    addToOrder(p);
    if (p.consumer != consumer) {
      p.consumer.pending.remove(p);
      p.consumer = consumer;
      consumer.pending.add(p);
    }
  }

  /** Removes a pending entry. */
  public void remove(PendingEntry p) {
    p.consumer.pending.remove(p);
    unlink(p);
  }

  private void unlink(PendingEntry p) {
    pending.remove(p);
    account.bytes -= PendingEntry.HEAP_BYTES;
    removeFromOrder(p);
    StreamReferences references = stream.references();
    if (references != null) {
      references.removed(p);
    }
  }

  // ---- released entries

  /** The number of pending entries without a consumer. */
  public long released() {
    return releasedHolder == null ? 0 : releasedHolder.pending.size();
  }

  /** The pending entries without a consumer, in the order of their release. */
  public List<PendingEntry> releasedInOrder() {
    List<PendingEntry> all = new ArrayList<>();
    if (releasedHolder != null) {
      PendingEntryList list = releasedHolder.pending;
      for (PendingEntry p = list.first(); p != null; p = list.after(p)) {
        all.add(p);
      }
    }
    all.sort((a, b) -> Long.compare(a.deliveredAt, b.deliveredAt));
    return all;
  }

  /** Releases a pending entry from its consumer. It becomes the last of the released ones. */
  public void release(PendingEntry p, long deliveries) {
    deliver(p, releasedHolder(), releases++, deliveries);
  }

  /** Adds a pending entry without a consumer. Its id must not be pending yet. */
  public void addReleased(StreamId id, long deliveries) {
    add(new PendingEntry(id.ms(), id.seq(), releasedHolder(), releases++, deliveries));
  }

  private StreamConsumer releasedHolder() {
    StreamConsumer holder = releasedHolder;
    if (holder == null) {
      holder = new StreamConsumer(new byte[0], this, 0, account);
      account.bytes += holder.heapBytes();
      releasedHolder = holder;
    }
    return holder;
  }

  /** Shifts the times of consumers and of their pending entries. */
  void shift(TimeShift shift) {
    for (StreamConsumer consumer : consumers) {
      consumer.seen(shift.apply(consumer.seenAt));
      if (consumer.activeAt != StreamConsumer.NEVER) {
        consumer.active(shift.apply(consumer.activeAt));
      }
      for (PendingEntry p = consumer.pending.first(); p != null; p = consumer.pending.after(p)) {
        removeFromOrder(p);
        p.deliveredAt = shift.apply(p.deliveredAt);
        addToOrder(p);
      }
    }
  }

  // ---- idle entries

  /**
   * The pending entries that have been idle for at least {@code millis}: first the released ones in
   * the order of their release, then the longest idle. Deleted entries are left out. The first call
   * examines all pending entries; from then on they are kept in order.
   *
   * @param max the maximum number of entries; 0 means no limit
   */
  public List<PendingEntry> idle(long now, long millis, long max) {
    List<PendingEntry> found = new ArrayList<>();
    List<PendingEntry> deleted = new ArrayList<>();
    for (PendingEntry p : byTime()) {
      if (!p.isIdle(now, millis) || (max > 0 && found.size() == max)) {
        break;
      }
      (stream.contains(p.ms(), p.seq()) ? found : deleted).add(p);
    }
    deleted.forEach(this::removeFromOrder);
    return found;
  }

  /**
   * The number of milliseconds until {@link #idle} has the next entry; -1 if it never will. It must
   * have been called before.
   */
  public long untilIdle(long now, long millis) {
    TreeSet<PendingEntry> order = byTime();
    while (!order.isEmpty()) {
      PendingEntry p = order.first();
      if (stream.contains(p.ms(), p.seq())) {
        return Math.max(0, millis - (now - p.deliveredAt()));
      }
      removeFromOrder(p);
    }
    return -1;
  }

  private TreeSet<PendingEntry> byTime() {
    TreeSet<PendingEntry> order = byTime;
    if (order == null) {
      order = new TreeSet<>(BY_TIME);
      account.bytes += ORDER_HEAP_BYTES;
      byTime = order;
      for (PendingEntry p = pending.first(); p != null; p = pending.after(p)) {
        addToOrder(p);
      }
    }
    return order;
  }

  private void addToOrder(PendingEntry p) {
    if (byTime != null && byTime.add(p)) {
      account.bytes += ORDER_ENTRY_HEAP_BYTES;
    }
  }

  private void removeFromOrder(PendingEntry p) {
    if (byTime != null && byTime.remove(p)) {
      account.bytes -= ORDER_ENTRY_HEAP_BYTES;
    }
  }
}
