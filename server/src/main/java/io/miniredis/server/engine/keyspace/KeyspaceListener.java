package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Slice;

/**
 * Receives keyspace events that commands do not publish themselves, such as expiries, evictions and
 * lookup misses. Called with the shards of the affected keys locked.
 */
public interface KeyspaceListener {
  /** Whether CLIENT PAUSE forbids changes. */
  boolean isPaused();

  /** Whether the writes are those of a log or a master: the server is loading, or is a replica. */
  boolean isReplaying();

  /** Counts the keys and elements that a step of active expiry has deleted. */
  default void expiredActively(int keys, int elements) {}

  /** A key has expired. Its name is valid during the call. */
  void expired(int database, Slice key);

  /** An element of a key (a hash field or a set member) has expired. */
  void elementExpires(int database, byte[] key, ValueType<?> type, Slice element);

  /** Elements of a key have expired. */
  void elementsExpired(int database, byte[] key, ValueType<?> type, Subkeys subkeys);

  /** A key was deleted, since its last element has expired. */
  void emptied(int database, byte[] key);

  /**
   * A key was evicted.
   *
   * @param key its name, valid during the call
   * @param hash of its name
   */
  void evicted(int database, Slice key, long hash);

  /** Called when a lookup does not find its key. */
  void missed(int database, Slice key);

  /** A key was created that is not among the arguments of the running command. */
  void added(int database, byte[] key);

  /**
   * Called when a key receives a value that is never evicted, such as a queue.
   *
   * @param type the name of the value's type
   */
  void pinned(int database, byte[] key, String type);

  /** A key whose value is never evicted is removed, or gets another expiry. */
  void pinnedKeyChanged();

  /** A database is about to lose all its keys. */
  void emptying(int database, long now);

  /** Two databases are about to be swapped. */
  void swapping(int a, int b, long now);

  /**
   * Returns a collector for the names of a key's fields or members that expire together, for use in
   * their keyspace notification.
   */
  Subkeys subkeys();
}
