package io.miniredis.server.engine.changelog;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.Recycler;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes every change to the append-only file and other followers: as {@link Effects}, in an order
 * in which they can be replayed.
 *
 * <p>A thread collects the effects of its work while it holds the locks of shards, and commits them
 * as one unit before it unlocks these. So units that touch the same key are logged in the order in
 * which they ran. The lock of the log is the last that is taken, and nothing blocks under it.
 */
public final class ChangeLog {
  /** Receives the logged effects. */
  public interface Follower {
    /**
     * Receives the changes of one command, transaction or script as RESP commands, with a SELECT if
     * the database has changed, and within MULTI and EXEC if there are several. Must not block,
     * since shards are locked. The bytes are valid only during the call, unless the follower {@link
     * #retains} them.
     */
    void append(byte[] bytes, int offset, int length);

    /**
     * Whether the follower keeps an array with this many bytes of changes, instead of a copy. It
     * may only if they are more than {@link Effects#KEPT}. The array then does not change.
     */
    default boolean retains(int length) {
      return length > Effects.KEPT;
    }

    /**
     * Reports that the changes of a command or transaction could not be logged, so this follower's
     * copy of the log has a gap.
     */
    void missed();

    /**
     * Receives the PUBLISH commands that belong to the changes just passed to {@link #append}. Only
     * replicas need them.
     */
    default void appendMessages(byte[] bytes, int offset, int length) {}

    /** Whether this follower is so far behind the log that write commands should wait. */
    default boolean isOverloaded() {
      return false;
    }

    /** The position that is durable so far, while replies wait for a later one; otherwise -1. */
    default long repliesWaitAt() {
      return -1;
    }

    /**
     * Returns the heap bytes of the changes that this follower has buffered. It must be cheap and
     * thread-safe.
     */
    default long heapBytes() {
      return 0;
    }
  }

  /**
   * Is told when a key gets a pinned value, such as a queue, before that write is logged. The key's
   * shard is locked.
   */
  public interface PinListener {
    void pinned(int database, byte[] key, String type);
  }

  private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);
  private static final int NONE = -1;

  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicLong unitBytes = new AtomicLong(); // of large units that are being collected
  private final AtomicLong slowWriteNanos = new AtomicLong();
  private final Map<Thread, Effects> units = Collections.synchronizedMap(new WeakHashMap<>());
  private volatile boolean hasSeenPinnedValue;

  /**
   * Each thread's buffer of uncommitted changes. The reference is weak, so that a thread of the
   * embedding program retains neither this log nor its class loader.
   */
  private final ThreadLocal<Reference<Effects>> ownUnit = ThreadLocal.withInitial(this::newUnit);

  private volatile List<Follower> followers = List.of(); // replaced while all shards are locked
  private volatile boolean on;
  private @Nullable PinListener pinListener; // set before any command runs
  private Recycler pool = Recycler.NONE; // likewise
  private int selected = NONE;

  private Reference<Effects> newUnit() {
    Effects unit = new Effects(unitBytes::addAndGet, pool);
    units.put(Thread.currentThread(), unit);
    return new WeakReference<>(unit);
  }

  /**
   * Returns the heap bytes of the threads' large change buffers, plus the changes that consumers of
   * this log have buffered.
   */
  public long heapBytes() {
    long bytes = unitBytes.get();
    List<Follower> all = followers;
    for (int i = 0; i < all.size(); i++) {
      bytes += all.get(i).heapBytes();
    }
    return bytes;
  }

  /**
   * Whether changes are being logged, because a consumer such as the append-only file is
   * registered. The caller must hold a shard lock.
   */
  public boolean isOn() {
    return on;
  }

  /** The time that slow writes have taken since the last Raft snapshot, as their replay would. */
  public AtomicLong slowWriteNanos() {
    return slowWriteNanos;
  }

  /** Adds a follower. The caller has all shards locked. */
  public void follow(Follower follower) {
    replace(Stream.concat(followers.stream(), Stream.of(follower)).toList());
  }

  /** Removes a follower. The caller has all shards locked. */
  public void unfollow(Follower follower) {
    replace(followers.stream().filter(other -> !other.equals(follower)).toList());
  }

  private void replace(List<Follower> next) {
    lock.lock();
    try {
      followers = next;
      on = !next.isEmpty();
      selected = NONE;
    } finally {
      lock.unlock();
    }
  }

  /** Sets the pool for the arrays of large units. */
  public void recycleWith(Recycler arrays) {
    pool = arrays;
  }

  /**
   * Where a follower may return the array that it is just retaining, once it has no more use for
   * it. That is nowhere if other followers may hold it too.
   */
  public Recycler poolOfRetained() {
    return followers.size() == 1 ? pool : Recycler.NONE;
  }

  /** Whether commands that write are to wait until a follower has caught up. */
  public boolean isOverloaded() {
    List<Follower> all = followers;
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).isOverloaded()) {
        return true;
      }
    }
    return false;
  }

  /** The position that is durable so far, while replies wait for a later one; otherwise -1. */
  public long repliesWaitAt() {
    List<Follower> all = followers;
    long position = -1;
    for (int i = 0; i < all.size(); i++) {
      position = Math.max(position, all.get(i).repliesWaitAt());
    }
    return position;
  }

  /** Makes the next logged change begin with SELECT, as the start of a new file requires. */
  public void forceSelect() {
    selected = NONE;
  }

  /** Returns the buffer in which the current thread records its changes until {@link #commit}. */
  public Effects unit() {
    return Objects.requireNonNull(ownUnit.get().get());
  }

  /** Logs the deletion of a key that expired or was evicted. */
  public void deleted(int database, byte[] key, int offset, int length) {
    unit().beginRemoval(database, "DEL").add(key, offset, length).end();
  }

  /**
   * Logs the removal of an expired hash field or set member.
   *
   * @param command the command to log, such as HDEL or SREM
   */
  public void elementRemoved(int database, String command, byte[] key, Slice element) {
    unit().beginOrExtendRemoval(database, command, key).add(element).end();
  }

  /**
   * Sets the listener for new pinned values, such as queues, which a replica that runs Redis could
   * not hold.
   */
  public void onPinned(PinListener listener) {
    pinListener = listener;
  }

  /**
   * Notifies the listener, if any, that a key now holds a value that is never evicted, such as a
   * queue.
   */
  public void pinned(int database, byte[] key, String type) {
    hasSeenPinnedValue = true;
    pinnedKeyChanged();
    if (pinListener != null) {
      pinListener.pinned(database, key, type);
    }
  }

  /** Whether a key has ever got a pinned value, by a command or from a file. */
  public boolean hasSeenPinnedValue() {
    return hasSeenPinnedValue;
  }

  /**
   * Notes that the key of a pinned value is stored, removed or moved, or gets another expiry. A
   * command such as DEL or RESTORE is then as durable as those of the queue.
   */
  public void pinnedKeyChanged() {
    if (on) {
      unit().markPinnedKeyChange();
    }
  }

  /**
   * Passes this thread's collected effects to the followers. Call it before unlocking the shards.
   *
   * @return {@code FSYNC} if a write has {@linkplain #pinnedKeyChanged changed a pinned key}
   */
  public Durability.Need commit() {
    Effects unit = unit();
    boolean needsFsync = unit.takePinnedKeyChange() && unit.hasWrites();
    if (unit.isEmpty() && !unit.hasMessages()) {
      unit.trim(); // room was made for a command that changed nothing
      return Durability.Need.NONE;
    }
    lock.lock();
    try {
      if (!unit.isEmpty()) {
        propagate(unit, followers);
      }
      if (unit.hasMessages()) {
        propagateMessages(unit.messages());
      }
    } finally {
      lock.unlock();
      unit.clear();
    }
    return needsFsync ? Durability.Need.FSYNC : Durability.Need.NONE;
  }

  /** Runs a short task with the log locked, so that no changes are appended meanwhile. */
  public void betweenUnits(Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  private void propagate(Effects unit, List<Follower> all) {
    int served = 0;
    try {
      if (unit.isWhole()) {
        int from = unit.complete(selected != unit.firstDatabase());
        selected = unit.lastDatabase();
        for (; served < all.size(); served++) {
          noteRetention(all.get(served), unit, from);
          all.get(served).append(unit.bytes(), from, unit.length() - from);
        }
      }
    } catch (RuntimeException | OutOfMemoryError e) {
      LOG.error("A change cannot be logged", e);
      selected = NONE;
    }
    for (int i = served; i < all.size(); i++) {
      all.get(i).missed();
    }
  }

  private static void noteRetention(Follower follower, Effects unit, int from) {
    if (unit.isLarge() && follower.retains(unit.length() - from)) {
      unit.markRetained();
    }
  }

  /**
   * Passes published messages to the followers. If they did not fit the heap, they are dropped,
   * which harms no data.
   */
  private void propagateMessages(Effects messages) {
    for (Follower follower : messages.isWhole() ? followers : List.<Follower>of()) {
      try {
        noteRetention(follower, messages, Effects.FRONT);
        follower.appendMessages(messages.bytes(), Effects.FRONT, messages.length() - Effects.FRONT);
      } catch (OutOfMemoryError e) {
        follower.missed();
      }
    }
  }
}
