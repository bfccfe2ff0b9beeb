package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.table.CopyOnWriteMark;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the memory that a snapshot retains for one large value, from the start of the snapshot
 * until the value is written. Bytes that the live key still uses count as data instead.
 *
 * <p>The estimate works for any type: a command has dropped at most the size of its arguments, plus
 * the bytes by which the value has shrunk. A type that copies or replaces more reports that to the
 * {@link #mark}.
 */
public final class KeptValue {
  /**
   * The maximum unused growth of the value, in bytes, that is carried over to later commands.
   * Values allocate ahead, so a later command may add data without growing the value or replacing
   * anything.
   */
  private static final long MAX_CREDIT = 64 * 1024;

  private final SnapshotMemory memory;
  private final long size;
  private final CopyOnWriteMark mark = new CopyOnWriteMark(this::copy);
  private final Runnable drop = this::drop;
  private volatile Runnable onEnd = () -> {};

  private volatile @Nullable DatabaseShard owner; // of the key
  private volatile @Nullable Value value;
  private volatile byte @Nullable [] record; // if its name or string is shared
  private volatile @Nullable LongSupplier referenced; // of a value that is walked
  private volatile boolean frozen;
  private volatile boolean hasLeftKeyspace;

  // in bytes; guarded by this
  private long view;
  private long copied;
  private long dropped;
  private long credit;
  private long arguments;
  private long deletedValue;
  private long deletedRecord;
  private long counted;
  private boolean ended;

  KeptValue(SnapshotMemory memory, DatabaseShard owner, SavedKey key) {
    this.memory = memory;
    this.owner = owner;
    size = key.bytes();
    value = key.value;
    if (key.value != null) {
      memory.follow(key.value, this);
    }
    if (SavedKey.isShared(key.name) || SavedKey.isShared(key.text)) {
      record = key.name.array();
      memory.follow(key.name.array(), this);
    }
    memory.onStop(drop);
  }

  /**
   * The copy-on-write mark for the parts that the value shares with the snapshot. It expires when
   * the value has been written.
   */
  public CopyOnWriteMark mark() {
    return mark;
  }

  /**
   * Sets the action that drops all references to the value when the snapshot is done with it. The
   * action runs on any thread, and at once if the snapshot is already done.
   */
  public void onEnd(Runnable action) {
    onEnd = action;
    if (mark.isOver()) {
      action.run();
    }
  }

  /**
   * Returns a copy-on-write view that later commands do not affect, or the value itself if there is
   * no memory for one.
   */
  public @Nullable Value view(@Nullable Value original) {
    if (original == null) {
      return null;
    }
    long bytes = original.sharingBytes();
    if (bytes >= SavedKey.LARGE_BYTES && !memory.affords(bytes)) {
      frozen();
      return original;
    }
    shared(bytes);
    Value shared = original.share(mark);
    return shared == null ? original.copy() : shared;
  }

  /**
   * Records that the snapshot reads the value through a view or a copy, which takes {@code
   * viewBytes}.
   */
  public void shared(long viewBytes) {
    update(() -> view = viewBytes);
  }

  /**
   * Records that the snapshot iterates over the live value, and saves elements before they change.
   *
   * @param referencedBytes the most memory that it retains for elements which were removed
   *     meanwhile
   */
  public void walked(LongSupplier referencedBytes) {
    referenced = referencedBytes;
  }

  /** Records that the snapshot has all that it needs of the value in memory. */
  void detached() {
    forget(value);
    value = null;
    owner = null;
    update(() -> {
      dropped = 0;
      deletedValue = 0;
    });
  }

  /**
   * Records that the snapshot reads the live value without a copy, so that changing the value
   * aborts the snapshot.
   */
  public void frozen() {
    frozen = true;
  }

  // ---- changes, with the key's shard locked

  void beforeChange() {
    if (frozen) {
      memory.limit().abort(memory, size);
    }
  }

  /**
   * Records the argument size of a command that is about to change the value. {@link #changed} uses
   * it to estimate how much old data was replaced.
   */
  synchronized void beforeCommand(long argumentBytes) {
    arguments = argumentBytes;
  }

  private void copy(long bytes) {
    update(() -> copied += bytes);
  }

  /**
   * After a write, charges the snapshot for the estimated bytes that were removed from the value or
   * replaced.
   *
   * @param growth the change in the value's size in bytes; negative if it has shrunk
   */
  void changed(Shard shard, long growth) {
    shard.uncount(Math.max(0, -growth));
    update(() -> {
      long lost = arguments - growth - credit;
      arguments = 0;
      credit = Math.clamp(-lost, 0, MAX_CREDIT);
      dropped += Math.max(0, lost);
    });
  }

  /**
   * Called when the key is deleted or overwritten. Its old record and value then count as memory of
   * the snapshot, and no longer as data.
   */
  void removed(Shard shard, byte[] oldRecord, @Nullable Value oldValue) {
    long ofRecord = isSame(oldRecord, record) ? HeapSize.ofBytes(oldRecord.length) : 0;
    long ofValue = oldValue != null && isSame(oldValue, value) ? oldValue.bytes() : 0;
    shard.uncount(ofRecord + ofValue);
    hasLeftKeyspace = hasLeftKeyspace || ofValue > 0;
    update(() -> {
      deletedRecord = Math.max(deletedRecord, ofRecord);
      deletedValue = Math.max(deletedValue, ofValue);
    });
  }

  /**
   * Records that the value is back in the keyspace, as after RENAME, so that the snapshot is no
   * longer charged for it as a deleted value.
   */
  void stored(DatabaseShard keys) {
    owner = keys;
    hasLeftKeyspace = false;
    update(() -> deletedValue = 0);
  }

  /**
   * Called when a flush hands a table to the snapshot, which then accounts for this value as part
   * of that table.
   */
  void flushed(DatabaseShard keys) {
    if (isSame(keys, owner)) {
      hasLeftKeyspace = true;
    }
  }

  /**
   * The bytes of a deleted value that the snapshot's writer thread still holds after the snapshot
   * has stopped.
   */
  long pinnedBytes() {
    return frozen && hasLeftKeyspace ? size : 0;
  }

  void beforeClear(DatabaseShard keys) {
    byte[] kept = record;
    if (isSame(keys, owner)) {
      owner = null;
      removed(keys.shard, kept == null ? new byte[0] : kept, value);
    }
  }

  private static boolean isSame(Object a, @Nullable Object b) {
    return a == b;
  }

  // ---- the account

  /**
   * Recomputes the memory that the snapshot retains for this value, after a part of it was written
   * out.
   */
  void recount() {
    update(() -> {});
  }

  private void update(Runnable change) {
    long more;
    synchronized (this) {
      change.run();
      more = bytes() - counted;
      counted += more;
    }
    memory.add(more); // without the monitor: this may stop the snapshot
  }

  private long bytes() {
    LongSupplier walk = referenced;
    long old =
        walk == null
            ? Math.min(size, copied + dropped)
            : copied + Math.min(walk.getAsLong(), Math.min(size, dropped));
    return ended ? 0 : view + old + deletedValue + deletedRecord;
  }

  /** Releases the value and its memory, once the snapshot has written it. */
  void end() {
    memory.notOnStop(drop);
    drop();
    update(() -> ended = true);
  }

  private void drop() {
    mark.end();
    onEnd.run();
    if (frozen && memory.isWriting(this)) {
      return; // the writer has the value on its stack, so its key is followed until the end
    }
    forget(value);
    forget(record);
    value = null;
    record = null;
    owner = null;
    referenced = null;
  }

  private void forget(@Nullable Object valueOrRecord) {
    if (valueOrRecord != null) {
      memory.forget(valueOrRecord);
    }
  }
}
