package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.string.StringValue;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.server.value.table.RecordTable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The objects in the slots of the keyspace: a packed string ({@code byte[]}) or a {@link KeyEntry}.
 */
public final class StoredObjects {
  /** Bytes of key and value that Redis stores in one object. */
  private static final int LONGEST_EMBEDDED = 41;

  private StoredObjects() {}

  /** The value, or null for a packed string. */
  public static @Nullable Value value(Object element) {
    return element instanceof KeyEntry e ? e.value : null;
  }

  /** The type's name as in TYPE. */
  public static String type(Object element) {
    return element instanceof KeyEntry e ? e.value.type().name() : StringValue.TYPE.name();
  }

  /** The encoding as in OBJECT ENCODING. */
  public static String encoding(Object element) {
    if (element instanceof KeyEntry e) {
      return e.value.encoding();
    }
    byte[] r = (byte[]) element;
    Slice text = PackedRecord.value(r, new Slice());
    if ((r[0] & DatabaseShard.NOT_AN_INTEGER) == 0 && text.isLong()) {
      return "int";
    }
    return PackedRecord.keyLength(r) + text.length() <= LONGEST_EMBEDDED ? "embstr" : "raw";
  }

  /** Bytes of heap that key and value take. */
  public static long heapBytes(Object element) {
    return element instanceof KeyEntry e ? e.heapBytes() : PackedRecord.heapBytes((byte[]) element);
  }

  /**
   * Bytes to allocate for converting an object to a string that grows in place, of at least this
   * length; 0 if it is no string.
   */
  public static long growth(@Nullable Object element, long length) {
    if (element instanceof KeyEntry e) {
      return e.value instanceof StringValue s ? s.growth(length) : 0;
    }
    if (element instanceof byte[] r) {
      int old = r.length - PackedRecord.valueOffset(r);
      return old + (length > old ? StringValue.roomy(length) : 0);
    }
    return StringValue.roomy(length);
  }

  /**
   * Changes the key of an object that is in no table; returns the same object if it is an entry.
   */
  public static Object rekey(Object element, Slice key) {
    byte[] r = rekeyed(element, key);
    if (element instanceof KeyEntry e) {
      e.record = r;
      return e;
    }
    return r;
  }

  /** An independent copy of an object under another key. */
  public static Object copy(Object element, Slice key) {
    byte[] r = rekeyed(element, key);
    return element instanceof KeyEntry e ? new KeyEntry(r, e.value.copy()) : r;
  }

  private static byte[] rekeyed(Object element, Slice key) {
    return PackedRecord.withKey(
        RecordTable.recordOf(element), key.array(), key.offset(), key.length());
  }

  static boolean isEvictable(Object o) {
    return !QueueIndex.isQueue(o) && !ProtectedKeys.isProtected(o);
  }

  static boolean isEvictableWithExpiry(Object o) {
    return isEvictable(o) && hasExpiry(o);
  }

  static boolean hasExpiry(Object o) {
    return (RecordTable.recordOf(o)[0] & PackedRecord.HAS_EXPIRY) != 0;
  }

  static Predicate<Object> dueBy(long now) {
    return o -> hasExpiry(o) && PackedRecord.expiry(RecordTable.recordOf(o)) <= now;
  }
}
