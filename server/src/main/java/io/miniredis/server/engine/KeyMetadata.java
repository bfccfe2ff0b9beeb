package io.miniredis.server.engine;

import io.miniredis.server.engine.keyspace.KeyEntry;
import io.miniredis.server.engine.keyspace.LruLfuClock;
import io.miniredis.server.value.PinnedValue;
import org.jspecify.annotations.Nullable;

/**
 * The facts that the keyspace keeps about a call's keys beside their values, as OBJECT shows them.
 */
public final class KeyMetadata {
  private final DeclaredKeys keys;
  private final LruLfuClock access;

  KeyMetadata(DeclaredKeys keys, LruLfuClock access) {
    this.keys = keys;
    this.access = access;
  }

  /** The encoding as in OBJECT ENCODING, or null if the key does not exist. */
  public @Nullable String encoding(int arg) {
    return has(arg) ? keys.records(arg).encoding(keys.locate(arg)) : null;
  }

  /** The heap memory of the key and its value in bytes, or -1 if the key does not exist. */
  public long heapBytes(int arg) {
    return has(arg) ? keys.records(arg).heapBytes(keys.locate(arg)) : -1;
  }

  /** The value of a queue; null for any other key. */
  public @Nullable PinnedValue pinned(int arg) {
    KeyEntry entry = has(arg) ? keys.records(arg).entry(keys.locate(arg)) : null;
    return entry != null && entry.value instanceof PinnedValue queue ? queue : null;
  }

  /** Seconds since the key was last used, or -1 if it does not exist. */
  public long idleSeconds(int arg) {
    return has(arg) ? access.idleSeconds(keys.records(arg).access(keys.locate(arg))) : -1;
  }

  /**
   * The LFU counter, 0 to 255, or -1 if the key does not exist. Only meaningful under an LFU
   * maxmemory-policy.
   */
  public int frequency(int arg) {
    return has(arg) ? access.frequency(keys.records(arg).access(keys.locate(arg))) : -1;
  }

  /** Updates the LRU or LFU bits of the key; false if it does not exist. */
  public boolean touch(int arg) {
    boolean found = has(arg);
    keys.count(arg, found);
    if (found) {
      keys.use(arg, keys.locate(arg));
    }
    return found;
  }

  /**
   * Sets the idle time or the LFU counter, depending on the maxmemory-policy (RESTORE). The key
   * must exist; a negative number means not given.
   */
  public void access(int arg, long idleSeconds, int frequency) {
    keys.records(arg).setAccess(keys.locate(arg), access.bitsFor(idleSeconds, frequency));
  }

  /** Whether the key, which must exist, is protected from eviction. */
  public boolean isProtected(int arg) {
    return keys.keyspace(arg).isProtected(keys.locate(arg));
  }

  /** Begins or ends the protection of a key, which must exist, from eviction. */
  public void protect(int arg, boolean on) {
    keys.keyspace(arg).protect(keys.locate(arg), on);
  }

  private boolean has(int arg) {
    return keys.locate(arg) >= 0;
  }
}
