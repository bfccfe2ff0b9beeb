package io.miniredis.server.value;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.CopyOnWriteMark;
import io.miniredis.server.value.table.RecordTable;
import io.miniredis.server.value.table.Recycler;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The value of a key, unless it is a plain string in the key's record. */
public abstract class Value {
  /** The {@link #linkedHash} of a value that is linked to several keys, in any shards. */
  public static final long SEVERAL_LINKS = -1;

  /** The type, as in TYPE. */
  public abstract ValueType<?> type();

  /** The current encoding, as in OBJECT ENCODING. */
  public abstract String encoding();

  /** The feature version that a member of a group needs to read this type in this encoding. */
  public int featureVersion() {
    return 1;
  }

  /** The heap size. Kept up to date by every change: O(1). */
  public abstract long bytes();

  /** Whether the value has no elements left, so that its key must be removed. */
  public abstract boolean isEmpty();

  /**
   * The earliest expiry of an element (hash fields can expire), in milliseconds since the epoch;
   * Long.MAX_VALUE if there is none.
   */
  public long nextExpiry() {
    return Long.MAX_VALUE;
  }

  /**
   * Removes at most {@code max} expired elements.
   *
   * @param removed receives the name of each element before its removal; valid during the call
   * @return the number of removed elements
   */
  public int expireElements(long now, int max, Consumer<Slice> removed) {
    return 0;
  }

  /** Removes an element if it has expired. Returns whether it did. */
  public boolean removeIfExpired(Slice element, long now) {
    return false;
  }

  /**
   * Whether a client that is blocked on this value's key can be served now.
   *
   * @param kind what the client waits for, as a constant that the value's type defines. A queue,
   *     for example, has clients that wait for an item and others that wait for room. Most types
   *     ignore it.
   */
  public boolean serves(int kind) {
    return true;
  }

  /**
   * Visits and forgets the parts that clients are blocked on, and that the last changes may have
   * made ready for them. For a value whose commands cannot tell which parts they change.
   */
  public void takeChangedParts(Consumer<byte[]> visitor) {}

  /** A past time on the clock of {@link #nextDue}, as late as the value knows one; 0 for none. */
  public long lastTick() {
    return 0;
  }

  /**
   * The time of the next timed action, or an earlier one, in milliseconds of the monotonic clock
   * since the epoch; Long.MAX_VALUE if there is none.
   */
  public long nextDue() {
    return Long.MAX_VALUE;
  }

  /**
   * The hash of another key that timed actions or commands on this key also change (a queue's
   * dead-letter queue, the other end of a compaction rule); 0 if there is none.
   */
  public long linkedHash() {
    return 0;
  }

  /** Receives a key that a value is linked to. A link always writes that key. */
  public interface LinkVisitor {
    /**
     * @param reads whether the link also reads the key
     */
    void link(Slice key, boolean reads);
  }

  /** Visits the keys that the value or its elements are linked to, for checks of permissions. */
  public void forEachLink(LinkVisitor visitor) {}

  /**
   * The hash table of the elements, if the value has one. May be called while another thread
   * changes the value.
   */
  public @Nullable RecordTable elementTable() {
    return null;
  }

  /** Sets the recycler of the shard that stores the value, or {@link Recycler#NONE}. */
  public void recycleWith(Recycler recycler) {}

  /** Retires arrays of a value whose key was deleted or overwritten. It is not changed again. */
  public void retireTo(Recycler recycler) {}

  /** Notifies an iteration over the value that it was moved to another key. */
  public void moved() {
    RecordTable table = elementTable();
    if (table != null) {
      table.moved();
    }
  }

  /**
   * Returns a copy-on-write view of the current contents, which any thread may read until the mark
   * ends. It copies no elements. Null if the value does not support it.
   *
   * <p>A change that replaces more than the size of its arguments reports the bytes to the mark.
   */
  public @Nullable Value share(CopyOnWriteMark with) {
    return null;
  }

  /** The bytes that {@link #share} allocates, about; those of a {@link #copy} without it. */
  public long sharingBytes() {
    return bytes();
  }

  /**
   * Points {@code into} at bytes from which the type's {@code inflate} makes an equal value with
   * the same encoding. Returns false if the type or the encoding has no such form.
   */
  public boolean flatten(Slice into) {
    return false;
  }

  /**
   * Returns the value with all its times shifted, so that each is as far away as it was. The value
   * must belong to no key, and must not be used afterwards.
   */
  public Value shifted(TimeShift shift) {
    return this;
  }

  /** Returns an independent copy. */
  public abstract Value copy();
}
