package io.miniredis.server.engine.blocking;

import io.miniredis.server.engine.client.Transaction;
import io.miniredis.server.engine.keyspace.DatabaseKey;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one shard that clients block on or watch. Guarded by the shard's lock. It is nearly
 * always empty, so a write pays one check; otherwise it pays a lookup without allocation.
 */
public final class ObservedShard {
  private static final AtomicLong TURNS = new AtomicLong();
  private static final int MIN_CAPACITY = 8;

  private @Nullable ObservedKey[] buckets = new ObservedKey[MIN_CAPACITY];
  private int size;
  private int watchedKeys;
  private int waitedKeys;
  private int keysWakingOnAnyChange;
  private int reaching; // blocked clients that need other shards too
  private long reach; // all shards that these need, perhaps more
  private final List<ObservedKey> ready = new ArrayList<>();
  final Shard shard;

  ObservedShard(Shard shard) {
    this.shard = shard;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  /** The key, if a client blocks on it or watches it. */
  @Nullable ObservedKey find(int database, byte[] a, int offset, int length, long hash) {
    ObservedKey f = buckets[bucket(hash)];
    while (f != null && !f.name.is(database, a, offset, length, hash)) {
      f = f.next;
    }
    return f;
  }

  /**
   * Finds or creates the entry for a key. The caller must add a blocked or watching client to it.
   */
  ObservedKey follow(DatabaseKey name) {
    ObservedKey found = find(name);
    return found == null ? enter(new ObservedKey(name)) : found;
  }

  /**
   * Finds or creates the entry for a part of a key's value, such as one job of a queue. The caller
   * must add a client to it.
   */
  ObservedKey follow(ObservedKey whole, byte[] part) {
    DatabaseKey name = nameOf(whole.name, part);
    ObservedKey found = find(name);
    return found == null ? enter(new ObservedKey(name, whole)) : found;
  }

  private ObservedKey enter(ObservedKey made) {
    if (size == buckets.length) {
      resize(2 * size);
    }
    size++;
    shard.observed = true;
    add(made);
    return made;
  }

  private @Nullable ObservedKey find(DatabaseKey name) {
    return find(name.database(), name.key(), 0, name.key().length, name.hash());
  }

  /**
   * The synthetic name for a part of a key. Its hash selects the key's shard, and differs from that
   * of any real key with these bytes.
   */
  private static DatabaseKey nameOf(DatabaseKey whole, byte[] part) {
    byte[] key = whole.key();
    byte[] bytes = Arrays.copyOf(key, key.length + part.length);
    System.arraycopy(part, 0, bytes, key.length, part.length);
    long mixed = Hashing.hash(part, 0, part.length) | 1;
    return new DatabaseKey(whole.database(), bytes, whole.hash() ^ (mixed & 0xffffffffL));
  }

  /** Wakes the clients that are blocked on a part of a key. */
  public void changedPart(int database, byte[] a, int offset, int length, long hash, byte[] part) {
    ObservedKey whole = size == 0 ? null : find(database, a, offset, length, hash);
    if (whole != null) {
      changedPart(whole, part);
    }
  }

  void changedPart(ObservedKey whole, byte[] part) {
    ObservedKey observedKey = find(nameOf(whole.name, part));
    if (observedKey != null) {
      makeReady(observedKey);
    }
  }

  /**
   * Adds a blocked client to the key's wait queue for this value type and wait condition ({@code
   * kind}). Does nothing if it is already in that queue.
   */
  void enter(ObservedKey key, BlockedClient blockedClient, ValueType<?> type, int kind) {
    boolean waited = key.isWaitedFor();
    boolean minded = key.wakesOnDelete();
    WaitQueue.Node place = key.enter(blockedClient, type, kind);
    if (place == null) {
      return; // the command names the key twice
    }
    blockedClient.places.add(place);
    waitedKeys += waited ? 0 : 1;
    keysWakingOnAnyChange += minded == key.wakesOnDelete() ? 0 : 1;
    if (blockedClient.needsSeveralShards()) {
      reaching++;
      reach |= blockedClient.shards;
    }
  }

  /** Removes a blocked client from a key. */
  void leave(WaitQueue.Node place) {
    ObservedKey key = place.key;
    boolean minded = key.wakesOnDelete();
    key.leave(place);
    waitedKeys -= key.isWaitedFor() ? 0 : 1;
    keysWakingOnAnyChange -= minded == key.wakesOnDelete() ? 0 : 1;
    if (place.waiter.needsSeveralShards() && --reaching == 0) {
      reach = 0;
    }
    left(key);
  }

  /** The number of keys that clients are blocked on. */
  int waitedKeys() {
    return waitedKeys;
  }

  /** The number of keys whose deletion wakes a blocked client. */
  int keysWakingOnDelete() {
    return keysWakingOnAnyChange;
  }

  /**
   * The shards to lock for serving this shard's blocked clients, including those of linked keys
   * such as dead-letter queues.
   */
  long shardsToServe() {
    return reach | shard.linkedShards();
  }

  /** Whether a client is blocked on a key of this hash, in any database. */
  boolean isWaitedFor(long hash) {
    for (ObservedKey f = buckets[bucket(hash)]; f != null; f = f.next) {
      if (f.name.hash() == hash && f.isWaitedFor()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the queue of clients that are blocked on a key for the given value type and wait
   * condition, or null if there are none.
   */
  public @Nullable WaitQueue waiting(
      int database, byte[] a, int offset, int length, long hash, ValueType<?> type, int kind) {
    ObservedKey observedKey = size == 0 ? null : find(database, a, offset, length, hash);
    return observedKey == null ? null : observedKey.queue(type, kind);
  }

  /**
   * The clients that are blocked on a part of a value; null if there are none.
   *
   * @param ofWhole any line of the value's key
   */
  public @Nullable WaitQueue waitingForPart(
      WaitQueue ofWhole, byte[] part, ValueType<?> type, int kind) {
    WaitQueue.Node any = ofWhole.first();
    ObservedKey observedKey = any == null ? null : find(nameOf(any.key.name, part));
    return observedKey == null ? null : observedKey.queue(type, kind);
  }

  private void left(ObservedKey observedKey) {
    if (observedKey.isForgotten()) {
      remove(observedKey);
    }
  }

  /** Watches a key for a transaction; false if it is already watched. */
  boolean watch(DatabaseKey name, Transaction transaction) {
    ObservedKey observedKey = follow(name);
    boolean first = !observedKey.isWatched();
    boolean added = observedKey.watch(transaction);
    watchedKeys += first ? 1 : 0;
    return added;
  }

  void unwatch(DatabaseKey name, Transaction transaction) {
    ObservedKey observedKey = find(name);
    if (observedKey != null) {
      observedKey.unwatch(transaction);
      watchedKeys -= observedKey.isWatched() ? 0 : 1;
      left(observedKey);
    }
  }

  /** The number of keys that are watched. */
  int watchedKeys() {
    return watchedKeys;
  }

  /**
   * Records that a key was changed, created or deleted.
   *
   * @param touched whether transactions that watch the key fail
   */
  public void changed(int database, byte[] a, int offset, int length, long hash, boolean touched) {
    ObservedKey observedKey = find(database, a, offset, length, hash);
    if (observedKey != null) {
      if (touched) {
        observedKey.touch();
      }
      makeReady(observedKey);
    }
  }

  /** Records that an expired key was deleted. */
  public void expired(int database, Slice key, long hash) {
    ObservedKey observedKey = find(database, key.array(), key.offset(), key.length(), hash);
    if (observedKey != null) {
      observedKey.expire();
      makeReady(observedKey);
    }
  }

  /** Wakes blocked clients and fails WATCH for every key that matches the predicate. */
  void changeAll(Predicate<DatabaseKey> which) {
    for (ObservedKey bucket : buckets) {
      for (ObservedKey f = bucket; f != null; f = f.next) {
        if (which.test(f.name)) {
          f.touch();
          makeReady(f);
        }
      }
    }
  }

  /** Whether any key with blocked clients has changed, so that those clients should be retried. */
  boolean hasReady() {
    return !ready.isEmpty();
  }

  /** Marks a key as ready, so that its blocked clients are served again. */
  void makeReady(ObservedKey observedKey) {
    if (observedKey.ready == 0 && observedKey.isWaitedFor()) {
      observedKey.ready = TURNS.incrementAndGet();
      ready.add(observedKey);
    }
  }

  /** Drains the changed keys that have blocked clients into {@code into}. */
  void takeReady(List<ObservedKey> into) {
    into.addAll(ready);
    ready.clear();
  }

  // ---- the table

  private int bucket(long hash) {
    return (int) hash & (buckets.length - 1);
  }

  private void add(ObservedKey observedKey) {
    int i = bucket(observedKey.name.hash());
    observedKey.next = buckets[i];
    buckets[i] = observedKey;
  }

  private void remove(ObservedKey observedKey) {
    int i = bucket(observedKey.name.hash());
    ObservedKey before = null;
    for (ObservedKey f = buckets[i]; f != observedKey; f = f.next) {
      if (f == null) {
        return;
      }
      before = f;
    }
    if (before == null) {
      buckets[i] = observedKey.next;
    } else {
      before.next = observedKey.next;
    }
    size--;
    shard.observed = size > 0;
    if (size < buckets.length / 8 && buckets.length > MIN_CAPACITY) {
      resize(buckets.length / 2);
    }
  }

  private void resize(int capacity) {
    @Nullable ObservedKey[] old = buckets;
    buckets = new ObservedKey[capacity];
    for (ObservedKey bucket : old) {
      ObservedKey f = bucket;
      while (f != null) {
        ObservedKey next = f.next;
        add(f);
        f = next;
      }
    }
  }
}
