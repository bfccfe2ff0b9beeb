package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Moves small collections into the arena, so that millions of them cost the garbage collector
 * nothing.
 *
 * <p>A small hash, set, sorted set or list is five or six objects. A database keeps {@value
 * #MANY_OBJECTS} keys as objects in each shard, and no more than a few megabytes in all. Further
 * collections are <i>flattened</i>: their elements are stored in their record, as the bytes of a
 * string are. A command that needs such a value <i>inflates</i> it to objects again. The {@value
 * #RECENT} latest stay objects, so a hot key is rarely converted, and the others are garbage before
 * the collector copies them.
 *
 * <p>Values are flattened only when their shard is unlocked, or by a load: no command holds one
 * then.
 */
public final class Flattener {
  static final int MANY_OBJECTS = 8192;
  static final int RECENT = 64;

  /**
   * The maximum serialized size, in bytes, of a collection that is stored inline; compact hashes
   * are exempt. It bounds what a command must copy to use the value.
   */
  private static final int MAX_BYTES = 1280;

  private static final long MAX_OBJECT_BYTES = 8 << 20;

  private final DatabaseShard keys;
  private final KeyRecords records;
  private final Slice key = new Slice();
  private final Slice elements = new Slice();

  /**
   * The addresses of the candidates for flattening, oldest first. An address may have been freed or
   * reused since.
   */
  private int[] waiting = {};

  private int count;

  Flattener(DatabaseShard keys) {
    this.keys = keys;
    this.records = keys.records;
  }

  /**
   * Returns how many bytes of small collections a database may keep as Java objects before it
   * stores further ones inline. It is a small fraction of the heap's {@code hardLimit}, since a
   * restart may keep different keys as objects.
   */
  static long objectBytesFor(long hardLimit) {
    return Math.min(MAX_OBJECT_BYTES, hardLimit / 32);
  }

  private boolean isCrowded() {
    return records.objectCount() > MANY_OBJECTS
        || keys.entryBytes() - records.arena.used() > keys.shard.manyObjectBytes;
  }

  /**
   * Remembers a key whose value is an object, as a candidate for flattening. Does nothing while
   * such objects are few.
   */
  void add(int address) {
    if (!isCrowded()) {
      return;
    }
    if (count < waiting.length || grow()) {
      waiting[count++] = address;
    }
    keys.shard.mustFlatten |= count > RECENT;
  }

  /**
   * Grows the list of candidates. Returns false if the heap is full; the new key then remains an
   * object.
   */
  private boolean grow() {
    try {
      waiting = Arrays.copyOf(waiting, 2 * Math.max(count, RECENT));
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    }
  }

  /** Flattens all candidates except the most recent ones. */
  void flattenOldest() {
    int oldest = count - RECENT;
    if (oldest <= 0) {
      return;
    }
    try {
      for (int i = 0; i < oldest; i++) {
        flatten(waiting[i]);
      }
      int[] rest = waiting.length > 4 * RECENT ? new int[2 * RECENT] : waiting;
      System.arraycopy(waiting, oldest, rest, 0, RECENT);
      waiting = rest;
      count = RECENT;
    } catch (OutOfMemoryError e) {
      // The remaining values are valid as objects. A later call continues.
    }
  }

  private void flatten(int address) {
    KeyEntry entry = records.peekEntry(address);
    if (entry != null && readElements(entry.value)) {
      convert(address, null, elements, KeyRecords.flatFlags(entry.value));
    }
    elements.clear();
  }

  /**
   * Stores a key that is loaded from a file. If there are many objects already, a small collection
   * goes straight into the arena.
   */
  void load(Slice name, long hash, Value value, long expiry, int access) {
    if (isCrowded() && readElements(value)) {
      int flags = KeyRecords.flatFlags(value);
      keys.store(KeyTable.ABSENT, name, hash, null, elements, expiry, flags, access);
    } else {
      keys.putValue(KeyTable.ABSENT, name, hash, value, expiry, access);
      flattenOldest(); // the caller may keep the shard locked for the whole load
    }
    elements.clear();
  }

  /**
   * Serializes a small collection for inline storage, and points {@code elements} at the bytes.
   * Returns false if the value cannot be stored inline.
   */
  private boolean readElements(Value value) {
    return flatten(value, elements);
  }

  /**
   * Serializes a small collection for inline storage, and points {@code into} at the bytes. Returns
   * false if the value cannot be stored inline.
   */
  public static boolean flatten(Value value, Slice into) {
    // The length decides, not the heap size: that has spare capacity, which differs after a load.
    boolean isCompact = value instanceof HashValue hash && hash.isCompact();
    return (isCompact || value.bytes() <= 4 * MAX_BYTES)
        && value.flatten(into)
        && (isCompact || into.length() <= MAX_BYTES);
  }

  /** Converts a flattened value to objects, and returns the new address of its key. */
  public int inflate(int address) {
    return convert(address, records.value(address), new Slice(), 0);
  }

  private int convert(int address, @Nullable Value value, Slice content, int flags) {
    int converted =
        keys.store(
            address,
            records.key(address, key),
            records.hash(address),
            value,
            content,
            records.expiry(address),
            flags | (records.flags(address) & KeyRecords.PROTECTED),
            records.access(address));
    key.clear();
    return converted;
  }
}
