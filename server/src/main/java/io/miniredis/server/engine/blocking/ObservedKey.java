package io.miniredis.server.engine.blocking;

import io.miniredis.server.engine.client.Transaction;
import io.miniredis.server.engine.keyspace.DatabaseKey;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A key that clients block on or watch, whether it exists or not. Guarded by the lock of the key's
 * shard.
 */
public final class ObservedKey {
  public final DatabaseKey name;

  /** The next one in the same bucket of {@link ObservedKeys}. */
  @Nullable ObservedKey next;

  /**
   * If this entry stands for a part of a value, such as one job of a queue, the entry of the
   * enclosing key. Otherwise this entry itself.
   */
  public final ObservedKey whole;

  private final Set<Transaction> watchers = new HashSet<>(2);
  private final List<WaitQueue> queues = new ArrayList<>(1);
  private @Nullable Value value; // the last known value; kept while clients are blocked on a kind

  /**
   * A sequence number, taken when the key changed, by which keys serve their blocked clients in
   * order; 0 if no change is pending.
   */
  public long ready;

  private boolean expired; // and not changed since

  ObservedKey(DatabaseKey name) {
    this.name = name;
    this.whole = this;
  }

  /** Creates the entry for a part of a value, such as one job, under a synthetic name. */
  ObservedKey(DatabaseKey name, ObservedKey whole) {
    this.name = name;
    this.whole = whole;
  }

  boolean isWatched() {
    return !watchers.isEmpty();
  }

  boolean isForgotten() {
    return queues.isEmpty() && watchers.isEmpty();
  }

  // ---- waiters

  boolean hasAwaitedParts(ValueType<?> type) {
    return queue(type, BlockRequest.NOTHING) != null;
  }

  boolean isWaitedFor() {
    return !queues.isEmpty();
  }

  /**
   * Whether any client blocked on this key must be woken when the key is deleted or changes type.
   */
  boolean wakesOnDelete() {
    for (WaitQueue queue : queues) {
      if (queue.wakesOnDelete()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns this key's queues of blocked clients, one for each value type and wait condition. None
   * is empty.
   */
  public List<WaitQueue> queues() {
    return queues;
  }

  /**
   * Returns the queue of clients that wait for this value type and condition ({@code kind}), or
   * null.
   */
  @Nullable WaitQueue queue(ValueType<?> type, int kind) {
    for (WaitQueue queue : queues) {
      if (queue.is(type, kind)) {
        return queue;
      }
    }
    return null;
  }

  /**
   * Adds a blocked client to this key's queue for the given value type and wait condition. Returns
   * its node, or null if it is already queued.
   */
  WaitQueue.@Nullable Node enter(BlockedClient blockedClient, ValueType<?> type, int kind) {
    WaitQueue queue = queue(type, kind);
    if (queue == null) {
      queue = new WaitQueue(type, kind);
      queues.add(queue);
    }
    return queue.enter(blockedClient, this);
  }

  /**
   * Records the key's current value. If it replaces a different object, blocked clients are told
   * that the value they were waiting on is gone.
   */
  void valueChanged(@Nullable Value now) {
    if (value != null && value != now) {
      queues.forEach(WaitQueue::markValueLost);
    }
    value = now;
  }

  /**
   * Records the key's value after the dataset was reloaded. If the type is unchanged, blocked
   * clients do not see the value as replaced.
   */
  void valueReloaded(@Nullable Value now) {
    if (value != null && now != null && value.type() == now.type()) {
      value = now;
    } else {
      valueChanged(now);
    }
  }

  void leave(WaitQueue.Node place) {
    place.queue.leave(place);
    if (place.queue.isEmpty()) {
      queues.remove(place.queue);
    }
  }

  // ---- watchers

  /** Adds a transaction that watches the key; false if it does already. */
  boolean watch(Transaction transaction) {
    return watchers.add(transaction);
  }

  void unwatch(Transaction transaction) {
    watchers.remove(transaction);
  }

  /** Marks all transactions that watch this key as dirty, so that their EXEC fails. */
  void touch() {
    expired = false;
    for (Transaction transaction : watchers) {
      transaction.markDirty();
    }
  }

  /**
   * Fails the transactions that watch this key, because it has expired. Does so only once, so that
   * a deletion delayed by CLIENT PAUSE does not fail transactions that began watching after the
   * expiry.
   */
  void expire() {
    if (!expired) {
      touch();
      expired = true;
    }
  }
}
