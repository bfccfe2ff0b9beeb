package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One database's keys in one shard: the hash table, the expiry indexes, and the memory they use. A
 * slot of the table holds a packed string ({@code byte[]}) or a {@link KeyEntry}. The caller holds
 * the shard's lock.
 */
public final class DatabaseShard {
  /** The flag of a packed string that is not encoded as an integer, though it looks like one. */
  public static final int NOT_AN_INTEGER = PackedRecord.FIRST_OWN_FLAG;

  private static final int STALE_ALLOWED = 64;
  private static final int MEAN_SAMPLES = 64;

  public final RecordTable table = new RecordTable();
  private final ExpiryIndex expiries = new ExpiryIndex();
  public final ValueTimerIndex elementExpiries = new ValueTimerIndex(table, Value::nextExpiry);
  public final ValueTimerIndex dues = new ValueTimerIndex(table, Value::nextDue);
  private final QueueIndex queues = new QueueIndex();
  final ProtectedKeys protectedKeys = new ProtectedKeys();
  public final Shard shard;
  private final KeyspaceListener listener;
  private int linked;
  private int nearest; // entry of the expiry index that was found last
  private int database;
  private int expiring;
  private long bytes;
  private @Nullable SnapshotShard snapshot; // while one is taken

  DatabaseShard(int database, Shard shard) {
    this.database = database;
    this.shard = shard;
    this.listener = shard.listener;
  }

  /** Changes the number of this database (SWAPDB). */
  void renumber(int database) {
    this.database = database;
  }

  /** Sets the snapshot that must see keys before they change, or removes it if null. */
  void follow(@Nullable SnapshotShard next) {
    snapshot = next;
  }

  /** Whether a snapshot has yet to read keys of this database. */
  boolean isBeingSaved() {
    return snapshot != null && !snapshot.isComplete();
  }

  /**
   * Saves a key for the running snapshot. To be called before the key is created, changed or
   * deleted; the token is less than 0 if the key does not exist.
   */
  public void beforeChange(byte[] key, int offset, int length, long hash, long token) {
    if (snapshot != null) {
      snapshot.beforeChange(key, offset, length, hash, token);
    }
  }

  private void beforeChange(long token) {
    if (snapshot != null) {
      snapshot.beforeChange(token);
    }
  }

  public int size() {
    return table.size();
  }

  /** The number of keys that have an expiry. */
  public int expiring() {
    return expiring;
  }

  /** The number of keys with elements (hash fields or set members) that expire. */
  public int elementsExpiring() {
    return elementExpiries.count();
  }

  /** The number of sets among them. */
  int membersExpiring() {
    return elementExpiries.sets();
  }

  /** The mean expiry of the keys that have one, about, in milliseconds since the epoch. */
  double meanExpiry() {
    return expiries.meanTime(MEAN_SAMPLES);
  }

  /** Bytes of heap of keys and values alone. */
  public long entryBytes() {
    return bytes;
  }

  /** Bytes of heap of keys, values and the tables around them. */
  public long heapBytes() {
    return bytes + table.heapBytes() + indexBytes();
  }

  /** Bytes of heap of the expiry indexes. */
  long indexBytes() {
    return expiries.heapBytes()
        + elementExpiries.heapBytes()
        + dues.heapBytes()
        + queues.heapBytes()
        + protectedKeys.heapBytes();
  }

  /** The token of a key, or {@link RecordTable#ABSENT}. An expired key is deleted on the way. */
  public long locate(byte[] key, int offset, int length, long hash, long now) {
    return locate(key, offset, length, hash, now, false);
  }

  /**
   * The same; for a caller that only {@code reads}, an expired key stays while writes are paused.
   */
  public long locate(byte[] key, int offset, int length, long hash, long now, boolean reads) {
    long token = table.locate(key, offset, length, hash);
    if (token >= 0) {
      byte[] r = RecordTable.recordOf(table.at(token));
      if ((r[0] & PackedRecord.HAS_EXPIRY) != 0 && PackedRecord.expiry(r) <= now) {
        if (!reads || !listener.isPaused()) {
          expire(token);
        }
        return RecordTable.ABSENT;
      }
    }
    return token;
  }

  /**
   * Stores a packed string at the token's place, or as a new key if it is absent; returns its new
   * token.
   */
  public long putString(
      long token,
      Slice key,
      long hash,
      byte[] value,
      int offset,
      int length,
      long expiry,
      int flags,
      int access) {
    if (token >= 0
        && table.at(token) instanceof byte[] r
        && PackedRecord.overwrite(r, value, offset, length)) {
      long before = PackedRecord.expiry(r);
      if (before == expiry
          || (before != PackedRecord.NO_EXPIRY && expiry != PackedRecord.NO_EXPIRY)) {
        r[0] = (byte) (r[0] & ~NOT_AN_INTEGER | flags);
        PackedRecord.access(r, access);
        if (before != expiry) {
          PackedRecord.withExpiry(r, expiry);
          indexExpiry(before, expiry, hash);
        }
        return token;
      }
    }
    byte[] r =
        PackedRecord.create(
            flags | PackedRecord.HAS_ACCESS | protection(token),
            expiry,
            key.array(),
            key.offset(),
            key.length(),
            length);
    PackedRecord.access(r, access);
    System.arraycopy(value, offset, r, r.length - length, length);
    return put(token, r, hash, PackedRecord.heapBytes(r));
  }

  /** Stores a value at the token's place, or as a new key if it is absent. */
  public KeyEntry putValue(long token, Slice key, long hash, Value value, long expiry, int access) {
    byte[] r =
        PackedRecord.create(
            PackedRecord.HAS_ACCESS | protection(token),
            expiry,
            key.array(),
            key.offset(),
            key.length(),
            0);
    PackedRecord.access(r, access);
    KeyEntry entry = new KeyEntry(r, value);
    entry.accounted = entry.heapBytes();
    put(token, entry, hash, entry.accounted);
    indexElements(entry, hash);
    return entry;
  }

  /** The flag of protection from eviction, which a key keeps when its value is replaced. */
  private int protection(long token) {
    return token < 0 ? 0 : RecordTable.recordOf(table.at(token))[0] & ProtectedKeys.FLAG;
  }

  private long put(long token, Object element, long hash, long heapBytes) {
    long before = PackedRecord.NO_EXPIRY;
    long place = token;
    if (token >= 0) {
      Object old = table.at(token);
      before = PackedRecord.expiry(RecordTable.recordOf(old));
      bytes -= heapBytesOf(old);
      forgetElements(old);
      table.set(token, element);
    } else {
      place = table.insert(element, hash);
    }
    bytes += heapBytes;
    index(element);
    indexExpiry(before, PackedRecord.expiry(RecordTable.recordOf(element)), hash);
    return place;
  }

  /**
   * Stores an object that {@link #remove} took out here or elsewhere, with its expiry: at the
   * token's place, or as a new key if it is absent. Its record must hold the key already.
   */
  public void adopt(long token, Object element, long hash) {
    if (element instanceof KeyEntry entry) {
      entry.accounted = entry.heapBytes();
      entry.value.moved();
      put(token, entry, hash, entry.accounted);
      indexElements(entry, hash);
    } else {
      put(token, element, hash, PackedRecord.heapBytes((byte[]) element));
    }
  }

  /** Converts a packed string to one that grows in place. */
  public StringValue unpack(long token) {
    Object o = table.at(token);
    if (o instanceof KeyEntry e) {
      return (StringValue) e.value;
    }
    byte[] r = (byte[]) o;
    StringValue value = new StringValue(PackedRecord.value(r, new Slice()), 0);
    byte[] head = PackedRecord.headOf(r);
    head[0] &= ~NOT_AN_INTEGER;
    KeyEntry entry = new KeyEntry(head, value);
    entry.accounted = entry.heapBytes();
    bytes += entry.accounted - PackedRecord.heapBytes(r);
    unindex(r);
    table.set(token, entry);
    index(entry);
    return value;
  }

  /** Updates the used memory after a change of a value. */
  public void account(KeyEntry entry, long hash) {
    long now = entry.heapBytes();
    bytes += now - entry.accounted;
    entry.accounted = now;
    indexElements(entry, hash);
  }

  private void indexElements(KeyEntry entry, long hash) {
    link(entry, entry.value.linkedHash());
    if (dues.schedule(entry, hash, entry.value.nextDue())) {
      shard.alarm.schedule(dues.firstTime());
    }
    elementExpiries.schedule(entry, hash, entry.value.nextExpiry());
  }

  /**
   * The earliest time at which a value has a task to do, or one before it; Long.MAX_VALUE if none
   * has.
   */
  public long nextDue() {
    return dues.firstTime();
  }

  /** Takes out the entry whose task is due first, or null; the caller schedules it again. */
  public @Nullable KeyEntry takeDue() {
    long token = dues.takeFirst();
    return token < 0 ? null : (KeyEntry) table.at(token);
  }

  private void forgetElements(Object element) {
    unindex(element);
    if (element instanceof KeyEntry e) {
      dues.forget(e);
      elementExpiries.forget(e);
      link(e, 0);
    }
  }

  private void index(Object element) {
    queues.add(element);
    protectedKeys.add(element);
  }

  private void unindex(Object element) {
    queues.remove(element);
    protectedKeys.remove(element);
  }

  private void link(KeyEntry entry, long hash) {
    if (hash == entry.linkedHash) {
      return;
    }
    if (entry.linkedHash != 0) {
      linked--;
      shard.unlink(1);
    }
    if (hash != 0) {
      linked++;
      shard.link(hash);
    }
    entry.linkedHash = hash;
  }

  public Object remove(long token) {
    beforeChange(token);
    Object o = table.removeAt(token);
    bytes -= heapBytesOf(o);
    forgetElements(o);
    if ((RecordTable.recordOf(o)[0] & PackedRecord.HAS_EXPIRY) != 0) {
      expiring--;
      trimExpiries();
    }
    return o;
  }

  /** Sets or removes the expiry of a key. */
  public void expireAt(long token, long hash, long expiry) {
    Object o = table.at(token);
    byte[] r = RecordTable.recordOf(o);
    long before = PackedRecord.expiry(r);
    unindex(o);
    byte[] changed = PackedRecord.withExpiry(r, expiry);
    if (changed != r) {
      bytes += PackedRecord.heapBytes(changed) - PackedRecord.heapBytes(r);
      if (o instanceof KeyEntry e) {
        e.record = changed;
        e.accounted += PackedRecord.heapBytes(changed) - PackedRecord.heapBytes(r);
      } else {
        table.set(token, changed);
      }
    }
    index(table.at(token));
    indexExpiry(before, expiry, hash);
  }

  /** Notes that only a snapshot uses this table from now on. */
  void abandon() {
    shard.unlink(linked);
    linked = 0;
  }

  void clear() {
    table.clear(0);
    expiries.clear();
    elementExpiries.clear();
    dues.clear();
    queues.clear();
    protectedKeys.clear();
    shard.unlink(linked);
    linked = 0;
    expiring = 0;
    bytes = 0;
  }

  private static long heapBytesOf(Object element) {
    return element instanceof KeyEntry e ? e.accounted : PackedRecord.heapBytes((byte[]) element);
  }

  private void indexExpiry(long before, long expiry, long hash) {
    if (before == PackedRecord.NO_EXPIRY) {
      if (expiry == PackedRecord.NO_EXPIRY) {
        return;
      }
      expiring++;
      expiries.add(expiry, hash);
    } else if (expiry == PackedRecord.NO_EXPIRY) {
      expiring--;
    } else if (expiry < before) {
      expiries.add(expiry, hash);
    }
    trimExpiries();
  }

  /** Rebuilds the expiry index when it has too many outdated entries. */
  private void trimExpiries() {
    if (expiries.size() <= 2 * expiring + STALE_ALLOWED) {
      return;
    }
    for (long hash : expiries.takeHashes()) {
      long token = locateExpiring(hash);
      if (token >= 0) {
        expiries.add(expiryAt(token), hash);
      }
    }
  }

  private long expiryAt(long token) {
    return PackedRecord.expiry(RecordTable.recordOf(table.at(token)));
  }

  private void expire(long token) {
    byte[] r = RecordTable.recordOf(remove(token));
    listener.expired(database, PackedRecord.key(r));
  }

  /**
   * Deletes expired keys and elements, the earliest first.
   *
   * @param max how many at most
   * @return whether there are more
   */
  public boolean expireDue(long now, int max) {
    int left = max;
    for (; left > 0 && expiries.firstTime() <= now; left--) {
      expireFirst(now);
    }
    while (left > 0 && elementExpiries.firstTime() <= now) {
      left -= expireFirstElements(now, left);
    }
    return nextExpiry() <= now;
  }

  private void expireFirst(long now) {
    long hash = expiries.firstHash();
    expiries.removeFirst();
    long token = table.locate(hash, StoredObjects.dueBy(now));
    if (token >= 0) {
      expire(token);
    }
    long waiting = locateExpiring(hash);
    if (waiting >= 0) {
      expiries.add(expiryAt(waiting), hash);
    }
  }

  private int expireFirstElements(long now, int max) {
    long hash = elementExpiries.firstHash();
    long token = elementExpiries.takeFirst();
    if (token < 0) {
      return 1;
    }
    return Math.max(1, expireElements(token, hash, (v, gone) -> v.expireElements(now, max, gone)));
  }

  /**
   * Deletes expired elements of a key, and the key if none is left.
   *
   * @param removal removes them from the value, passes on the name of each, and counts them
   * @return how many were deleted
   */
  public int expireElements(
      long token, long hash, ToIntBiFunction<Value, Consumer<Slice>> removal) {
    beforeChange(token);
    KeyEntry entry = (KeyEntry) table.at(token);
    byte[] key = PackedRecord.key(entry.record);
    ValueType<?> type = entry.value.type();
    Subkeys subkeys = listener.subkeys();
    int n =
        removal.applyAsInt(
            entry.value,
            element -> {
              subkeys.add(element);
              listener.elementExpires(database, key, type, element);
            });
    account(entry, hash); // schedules it again, even if no element was due
    if (n > 0) {
      boolean emptied = entry.value.isEmpty();
      if (emptied) {
        remove(token);
      }
      listener.elementsExpired(database, key, type, emptied, subkeys);
    }
    return n;
  }

  /** The time of the next expiry of a key or an element, or Long.MAX_VALUE. */
  public long nextExpiry() {
    return Math.min(expiries.firstTime(), elementExpiries.firstTime());
  }

  // ---- queues

  void readQueueFigures(long now, List<QueueFigures> into) {
    for (KeyEntry queue : queues.all()) {
      into.add(QueueFigures.of(database, queue, now));
    }
  }

  // ---- eviction

  /** Whether BLESS protects a key from eviction. */
  public boolean isProtected(long token) {
    return ProtectedKeys.isProtected(table.at(token));
  }

  /** Begins or ends the protection of a key from eviction. */
  public void protect(long token, boolean on) {
    beforeChange(token);
    Object element = table.at(token);
    unindex(element);
    byte[] r = RecordTable.recordOf(element);
    r[0] = (byte) (on ? r[0] | ProtectedKeys.FLAG : r[0] & ~ProtectedKeys.FLAG);
    index(element);
  }

  /** The number of keys that may be evicted, or of those of them that have an expiry. */
  public int evictable(boolean expiringOnly) {
    return (expiringOnly ? expiring : table.size())
        - queues.size(expiringOnly)
        - protectedKeys.saved(expiringOnly);
  }

  /** Evicts a key. */
  public void evict(long token, long hash) {
    listener.evicted(database, RecordTable.recordOf(remove(token)), hash);
  }

  /**
   * The token of the key with this hash; absent if it may not be evicted, or if it has no expiry
   * and {@code expiringOnly}.
   */
  public long locateEvictable(long hash, boolean expiringOnly) {
    return table.locate(
        hash, expiringOnly ? StoredObjects::isEvictableWithExpiry : StoredObjects::isEvictable);
  }

  private long locateExpiring(long hash) {
    return table.locate(hash, StoredObjects::hasExpiry);
  }

  /**
   * The token of the first {@linkplain #evictable evictable} key from a random place on, of all or
   * of those that have an expiry. There must be one.
   */
  public long randomToken(RandomGenerator random, boolean expiringOnly) {
    if (!expiringOnly) {
      int slot = table.randomSlot(random);
      while (slot < 0 || !StoredObjects.isEvictable(table.at(table.tokenOfSlot(slot)))) {
        slot = table.nextSlot(slot); // -1 behind the last one, which begins anew
      }
      return table.tokenOfSlot(slot);
    }
    int i = random.nextInt(expiries.size());
    while (true) {
      long token = locateEvictable(expiries.hash(i), true);
      if (token >= 0) {
        return token;
      }
      i = (i + 1) % expiries.size();
    }
  }

  /** When the first of all evictable keys expires, or Long.MAX_VALUE; it may be due already. */
  public long nearestExpiry() {
    while (expiries.size() > 0) {
      long time = expiries.firstTime();
      long hash = expiries.firstHash();
      long token = locateExpiring(hash);
      long expiry = token < 0 ? PackedRecord.NO_EXPIRY : expiryAt(token);
      if (expiry == time) {
        nearest =
            StoredObjects.isEvictable(table.at(token)) ? 0 : expiries.find(this::isEvictableAt);
        return nearest < 0 ? Long.MAX_VALUE : expiries.time(nearest);
      }
      expiries.removeFirst();
      if (expiry > time) {
        expiries.add(expiry, hash); // its expiry was extended
      }
    }
    return Long.MAX_VALUE;
  }

  private boolean isEvictableAt(long expiry, long hash) {
    long token = locateEvictable(hash, true);
    return token >= 0 && expiryAt(token) == expiry;
  }

  /** The hash of the key that {@link #nearestExpiry} has found. */
  public long nearestHash() {
    return expiries.hash(nearest);
  }

  /** The value of a key, by its token; null for a packed string. */
  public @Nullable Value valueAt(long token) {
    return table.at(token) instanceof KeyEntry e ? e.value : null;
  }
}
