package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value, as passed to a snapshot's encoder. The object is reused, so its slices are
 * valid only during that call.
 */
public final class SavedKey {
  /** The value of {@link #protectedIn} for a key that is not protected from eviction. */
  public static final int UNPROTECTED = -1;

  /**
   * The size in bytes from which a snapshot treats a value as large, and does not read it in one
   * step. Reading this much takes about a millisecond.
   */
  static final long LARGE_BYTES = 256 * 1024;

  public final Slice name = new Slice();

  /** The key's value; null for a string that is stored inline, which is in {@link #text}. */
  public @Nullable Value value;

  /** The bytes of the key's string if it is stored inline, in which case {@link #value} is null. */
  public final Slice text = new Slice();

  /** The key's expiry time in milliseconds since the epoch, or {@link PackedRecord#NO_EXPIRY}. */
  public long expiry;

  /** The time since the last use; -1 if frequencies are counted instead. */
  public long idleSeconds;

  /** The LFU counter, 0 to 255; -1 if recency is recorded instead. */
  public int frequency;

  /**
   * The key's database number if BLESS protects the key from eviction; otherwise {@link
   * #UNPROTECTED}.
   */
  public int protectedIn = UNPROTECTED;

  /** The estimated heap size of name and value. */
  public long bytes() {
    return name.length() + (value == null ? text.length() : value.bytes());
  }

  /** Whether it takes too long to read the value in one step, with its shard locked. */
  public boolean isLarge() {
    return bytes() >= LARGE_BYTES
        || (value instanceof PinnedValue pinned && pinned.cacheArea() != null);
  }

  /**
   * Returns a copy of this object with {@code view} as its value, valid until the snapshot ends. A
   * long key name or string is shared with the key's record instead of being copied.
   */
  public SavedKey with(@Nullable Value view) {
    SavedKey kept = new SavedKey();
    keep(name, kept.name);
    keep(text, kept.text);
    kept.value = view;
    kept.expiry = expiry;
    kept.idleSeconds = idleSeconds;
    kept.frequency = frequency;
    kept.protectedIn = protectedIn;
    return kept;
  }

  private static void keep(Slice bytes, Slice into) {
    Slice stable = isShared(bytes) ? bytes : Slice.of(bytes.toBytes());
    into.wrap(stable.array(), stable.offset(), stable.length());
  }

  /**
   * Whether these bytes are so large that {@link #with} references them instead of copying them.
   */
  static boolean isShared(Slice bytes) {
    return bytes.length() >= Slice.LARGE;
  }

  /** Drops the references, which would keep a deleted key alive. */
  void clear() {
    name.clear();
    text.clear();
    value = null;
  }
}
