package io.miniredis.server.value.stream;

import io.miniredis.server.value.TimeShift;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.HeapCounter;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Idempotent production (Redis 8.6): the ids of recent messages of each producer. A message that is
 * sent again is found here and not added twice.
 *
 * <p>The latest ids of each producer are kept for some time. Expired ones are ignored; they are
 * removed when their producer sends a message, and gradually when others do. A stream has this
 * object only once it is used.
 */
public final class StreamProducers {
  public static final int MAX_DURATION = 86_400;
  public static final int MAX_MAX_SIZE = 10_000;

  private static final int DEFAULT_DURATION = 100;
  private static final int DEFAULT_MAX_SIZE = 100;
  private static final int HEAP_BYTES = 56;
  private static final int SLOTS_SWEPT = 2;
  private static final int MILLIS = 1000;

  private final HeapCounter account;
  private final RecordTable table = new RecordTable();
  private long tableBytes;
  private int duration;
  private int maxSize;
  private long added;
  private long duplicates;
  private int sweep; // the table's next slot to clean up

  StreamProducers(int duration, int maxSize, HeapCounter account) {
    this.duration = duration;
    this.maxSize = maxSize;
    this.account = account;
    account.bytes += HEAP_BYTES;
    accountTable();
  }

  StreamProducers copy(HeapCounter toAccount) {
    StreamProducers c = new StreamProducers(duration, maxSize, toAccount);
    c.added = added;
    c.duplicates = duplicates;
    table.forEach(o -> {
      StreamProducer twin = ((StreamProducer) o).copy();
      c.insert(twin);
      toAccount.bytes += twin.heapBytes();
    });
    return c;
  }

  // ---- settings

  /** The seconds for which an id is remembered. */
  public int duration() {
    return duration;
  }

  /** The number of ids remembered per producer. */
  public int maxSize() {
    return maxSize;
  }

  /** Changes both settings. Removes all ids if one of them is different. */
  public void configure(int newDuration, int newMaxSize) {
    if (newDuration == duration && newMaxSize == maxSize) {
      return;
    }
    duration = newDuration;
    maxSize = newMaxSize;
    clear();
  }

  /** Removes all ids. */
  public void clear() {
    table.forEach(o -> account.bytes -= ((StreamProducer) o).heapBytes());
    table.clear(0);
    accountTable();
  }

  // ---- queries

  /** Whether an id was ever added, or a setting is not Redis's default. */
  public boolean isUsed() {
    return added != 0 || duration != DEFAULT_DURATION || maxSize != DEFAULT_MAX_SIZE;
  }

  /** The number of ids ever added. */
  public long added() {
    return added;
  }

  /** The number of duplicates ever found. */
  public long duplicates() {
    return duplicates;
  }

  /** The number of producers with remembered ids. */
  public long producers(long now) {
    long n = 0;
    for (int i = table.nextSlot(-1); i >= 0; i = table.nextSlot(i)) {
      n += producer(i).size(expiry(now)) > 0 ? 1 : 0;
    }
    return n;
  }

  /** The number of remembered ids. */
  public long ids(long now) {
    long n = 0;
    for (int i = table.nextSlot(-1); i >= 0; i = table.nextSlot(i)) {
      n += producer(i).size(expiry(now));
    }
    return n;
  }

  /** The entry of a message, or null if the message is unknown. */
  public @Nullable StreamId find(Slice producer, Slice message, long now) {
    StreamProducer found = (StreamProducer) table.find(producer);
    return found == null ? null : found.find(message, expiry(now));
  }

  // ---- changes

  /** Counts a duplicate. */
  public void duplicate() {
    duplicates++;
  }

  /** Records the entry of a message, which must be unknown. */
  public void add(Slice producer, Slice message, StreamId id, long now) {
    StreamProducer sender = (StreamProducer) table.find(producer);
    if (sender == null) {
      sender = new StreamProducer(producer);
      insert(sender);
    } else {
      account.bytes -= sender.heapBytes();
      sender.drop(expiry(now), maxSize - 1);
    }
    sender.add(message, id, now);
    account.bytes += sender.heapBytes();
    added++;
    sweep(now);
  }

  /** Removes a message, if it is remembered, and all earlier ones of its producer. */
  public void forget(Slice producer, Slice message) {
    StreamProducer sender = (StreamProducer) table.find(producer);
    if (sender != null) {
      account.bytes -= sender.heapBytes();
      sender.dropUpTo(message);
      account.bytes += sender.heapBytes();
    }
  }

  // ---- serialization

  /** Receives messages and their entries. */
  public interface Visitor {
    /**
     * @param millis the time of arrival, since the epoch
     */
    void message(Slice producer, Slice message, StreamId id, long millis);
  }

  /** Visits all messages, of each producer the oldest first. */
  public void forEach(Visitor visitor) {
    for (int i = table.nextSlot(-1); i >= 0; i = table.nextSlot(i)) {
      producer(i).forEach(visitor);
    }
  }

  /** Visits the name and the number of messages of each producer that has any, and then them. */
  public void forEachProducer(ObjIntConsumer<Slice> names, Visitor messages) {
    Slice name = new Slice();
    for (int i = table.nextSlot(-1); i >= 0; i = table.nextSlot(i)) {
      StreamProducer producer = producer(i);
      if (!producer.isEmpty()) {
        names.accept(PackedRecord.key(producer.record, name), producer.size(Long.MIN_VALUE));
        producer.forEach(messages);
      }
    }
  }

  /** Adds a message from {@link #forEach}. Returns false if it is known already. */
  public boolean restore(Slice producer, Slice message, StreamId id, long millis) {
    StreamProducer sender = (StreamProducer) table.find(producer);
    if (sender == null) {
      sender = new StreamProducer(producer);
      insert(sender);
    } else if (sender.find(message, Long.MIN_VALUE) != null) {
      return false;
    } else {
      account.bytes -= sender.heapBytes();
    }
    sender.add(message, id, millis);
    account.bytes += sender.heapBytes();
    return true;
  }

  /** Shifts the times at which the messages arrived. */
  void shift(TimeShift shift) {
    StreamProducers before = copy(new HeapCounter());
    clear();
    before.forEach(
        (producer, message, id, millis) -> restore(producer, message, id, shift.apply(millis)));
  }

  /** Sets the counters of added ids and duplicates. */
  public void counts(long everAdded, long everSentAgain) {
    added = everAdded;
    duplicates = everSentAgain;
  }

  private void insert(StreamProducer producer) {
    byte[] key = producer.record;
    int at = PackedRecord.keyOffset(key);
    table.insert(producer, Hashing.hash(key, at, PackedRecord.keyLength(key)));
    accountTable();
  }

  /** Cleans up a few producers, which may not send anything any more. */
  private void sweep(long now) {
    for (int i = 0; i < SLOTS_SWEPT; i++) {
      sweep = sweep >= table.slotCount() ? 0 : sweep;
      if (table.slot(sweep) instanceof StreamProducer producer) {
        account.bytes -= producer.heapBytes();
        producer.drop(expiry(now), maxSize);
        if (producer.isEmpty()) {
          table.removeAt(table.tokenOfSlot(sweep));
        } else {
          account.bytes += producer.heapBytes();
        }
      }
      sweep++;
    }
    table.growSome();
    accountTable();
  }

  private StreamProducer producer(int slot) {
    return (StreamProducer) Objects.requireNonNull(table.slot(slot));
  }

  /** Returns the time up to which messages have expired. */
  private long expiry(long now) {
    return now - (long) duration * MILLIS;
  }

  private void accountTable() {
    account.bytes += table.heapBytes() - tableBytes;
    tableBytes = table.heapBytes();
  }
}
