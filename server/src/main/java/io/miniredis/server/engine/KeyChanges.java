package io.miniredis.server.engine;

import io.miniredis.server.engine.blocking.ObservedKeys;
import io.miniredis.server.engine.blocking.ObservedShard;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.KeyspaceListener;
import io.miniredis.server.engine.keyspace.LocalWrites;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.keyspace.Subkeys;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.engine.tracking.ClientSideCaching;
import io.miniredis.server.engine.tracking.KeyspaceNotifications;
import io.miniredis.server.value.ValueType;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.set.SetValue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Announces every change of a key, whether by a command, expiry or eviction: to blocked clients,
 * WATCH, client-side caches, extensions and keyspace notifications. Expiry and eviction are also
 * propagated as deletions. The key's shard must be locked.
 */
final class KeyChanges implements KeyspaceListener {
  /** Receives the changes of keys, on behalf of the extensions. */
  interface Listener {
    void keyChanged(int database, Slice key, KeyspaceEvent event);

    void emptying(int database);

    void swapping(int a, int b);
  }

  final LocalWrites localWrites = new LocalWrites();
  private final ServerConditions conditions;
  private final ChangeLog changeLog;
  private final KeyspaceNotifications notifications;
  private final Listener extensions;
  private final ServerStats stats;
  private final Supplier<@Nullable ClusterRouting> routing;
  private Shards shards;
  private ObservedKeys observedKeys;
  private ClientSideCaching clientSideCaching;

  @SuppressWarnings("NullAway.Init") // see observe()
  KeyChanges(
      ServerConditions conditions,
      ChangeLog changeLog,
      KeyspaceNotifications notifications,
      Listener extensions,
      ServerStats stats,
      Supplier<@Nullable ClusterRouting> routing) {
    this.conditions = conditions;
    this.changeLog = changeLog;
    this.notifications = notifications;
    this.extensions = extensions;
    this.stats = stats;
    this.routing = routing;
  }

  /**
   * Injects the shards and the observers of key changes. They cannot be constructor parameters,
   * because the shards themselves depend on this object.
   */
  void observe(Shards shards, ObservedKeys observedKeys, ClientSideCaching clientSideCaching) {
    this.shards = shards;
    this.observedKeys = observedKeys;
    this.clientSideCaching = clientSideCaching;
  }

  /**
   * Publishes subkey notifications, which name the fields or members that a command has changed.
   */
  void notifySubkeyEvent(Slice key, int database, KeyspaceEvent event, Subkeys subkeys) {
    notifications.notifySubkeyEvent(key, database, event, subkeys);
  }

  /**
   * Counts a change of a key, and notifies blocked clients, WATCH and the other listeners. Does not
   * write to the change log.
   *
   * @param by the client that made the change, or null
   */
  void announce(
      byte[] a,
      int offset,
      int length,
      long hash,
      int database,
      KeyspaceEvent event,
      @Nullable Session by) {
    Shard shard = shards.of(hash);
    shard.changes++;
    if (shard.observed || conditions.has(ServerConditions.LISTENED)) {
      notifyAll(a, offset, length, hash, database, event, by);
    }
  }

  /** Notifies the observers of a key of its change. */
  void notifyAll(
      byte[] a,
      int offset,
      int length,
      long hash,
      int database,
      KeyspaceEvent event,
      @Nullable Session by) {
    if (event.effect() == KeyspaceEvent.Effect.CHANGES) {
      invalidate(a, offset, length, hash, by);
    }
    notifyObservers(a, offset, length, hash, database, event);
  }

  private void invalidate(byte[] a, int offset, int length, long hash, @Nullable Session by) {
    if (clientSideCaching.isUsed()) {
      clientSideCaching.changed(a, offset, length, hash, by);
    }
  }

  private void notifyObservers(
      byte[] a, int offset, int length, long hash, int database, KeyspaceEvent event) {
    ObservedShard observed = observedKeys.of(hash);
    if (!observed.isEmpty() && event.effect() != KeyspaceEvent.Effect.NONE) {
      boolean touched = event.effect() == KeyspaceEvent.Effect.CHANGES;
      observed.changed(database, a, offset, length, hash, touched);
    }
    notifyExtensionsAndSubscribers(a, offset, length, database, event);
  }

  private void notifyExtensionsAndSubscribers(
      byte[] a, int offset, int length, int database, KeyspaceEvent event) {
    if (conditions.has(ServerConditions.INDEXED)) {
      extensions.keyChanged(database, new Slice().wrap(a, offset, length), event);
    }
    notifyKeyspaceEvent(a, offset, length, database, event);
  }

  /** Publishes a keyspace event that does not change data, such as a new key or a miss. */
  void notifyKeyspaceEvent(byte[] a, int offset, int length, int database, KeyspaceEvent event) {
    if (conditions.has(ServerConditions.NOTIFIED)) {
      notifications.notifyKeyspaceEvent(a, offset, length, database, event);
    }
  }

  /**
   * Tells the cluster that a key may be about to change, in case its slot is being migrated. Does
   * nothing on a single server.
   */
  void written(byte[] a, int offset, int length) {
    ClusterRouting cluster = routing.get();
    if (cluster != null) {
      cluster.keyWritten(a, offset, length);
    }
  }

  private void logDeletion(int database, byte[] a, int offset, int length) {
    if (changeLog.isOn()) {
      changeLog.deleted(database, a, offset, length);
      written(a, offset, length);
    }
  }

  void countExpired() {
    stats.expiredKeys.increment();
  }

  void countExpiredElement() {
    stats.expiredElements.increment();
  }

  // ---- KeyspaceListener

  @Override
  public boolean isPaused() {
    return conditions.has(ServerConditions.FROZEN);
  }

  @Override
  public boolean isReplaying() {
    return conditions.has(ServerConditions.LOADING | ServerConditions.REPLICA);
  }

  @Override
  public void expired(int database, Slice key) {
    stats.expiredKeys.increment();
    logDeletion(database, key.array(), key.offset(), key.length());
    long hash = Hashing.hash(key);
    invalidate(key.array(), key.offset(), key.length(), hash, null);
    observedKeys.of(hash).expired(database, key, hash);
    notifyExtensionsAndSubscribers(
        key.array(), key.offset(), key.length(), database, KeyspaceEvent.EXPIRED);
  }

  @Override
  public void expiredActively(int keys, int elements) {
    stats.activelyExpiredKeys.add(keys);
    stats.activelyExpiredElements.add(elements);
  }

  @Override
  public Subkeys subkeys() {
    return notifications.subkeys();
  }

  @Override
  public void elementExpires(int database, byte[] key, ValueType<?> type, Slice element) {
    countExpiredElement();
    if (changeLog.isOn()) {
      String removal = type == SetValue.TYPE ? "SREM" : "HDEL";
      changeLog.elementRemoved(database, removal, key, element);
    }
  }

  @Override
  public void elementsExpired(int database, byte[] key, ValueType<?> type, Subkeys subkeys) {
    boolean members = type == SetValue.TYPE;
    KeyspaceEvent event = members ? KeyspaceEvent.MEMBERS_EXPIRED : KeyspaceEvent.FIELDS_EXPIRED;
    removed(database, key, event);
    notifications.notifySubkeyEvent(Slice.of(key), database, event, subkeys);
  }

  @Override
  public void emptied(int database, byte[] key) {
    removed(database, key, KeyspaceEvent.DEL);
  }

  private void removed(int database, byte[] key, KeyspaceEvent event) {
    long hash = Hashing.hash(key, 0, key.length);
    invalidate(key, 0, key.length, hash, null);
    notifyObservers(key, 0, key.length, hash, database, event);
  }

  @Override
  public void evicted(int database, Slice key, long hash) {
    logDeletion(database, key.array(), key.offset(), key.length());
    announce(key.array(), key.offset(), key.length(), hash, database, KeyspaceEvent.EVICTED, null);
    stats.evictedKeys.increment();
  }

  @Override
  public void missed(int database, Slice key) {
    notifyKeyspaceEvent(key.array(), key.offset(), key.length(), database, KeyspaceEvent.KEY_MISS);
  }

  @Override
  public void added(int database, byte[] key) {
    long hash = Hashing.hash(key, 0, key.length);
    observedKeys.of(hash).changed(database, key, 0, key.length, hash, true);
    invalidate(key, 0, key.length, hash, null);
    notifyKeyspaceEvent(key, 0, key.length, database, KeyspaceEvent.NEW);
  }

  @Override
  public void pinned(int database, byte[] key, String type) {
    changeLog.pinned(database, key, type);
  }

  @Override
  public void pinnedKeyChanged() {
    changeLog.pinnedKeyChanged();
  }

  @Override
  public void emptying(int database, long now) {
    changeLog.pinnedKeyChanged(); // the database may have some
    observedKeys.touchExisting(database, now);
    ClusterRouting cluster = routing.get();
    if (cluster != null) {
      cluster.flushed();
    }
    if (!conditions.has(ServerConditions.LOADING)) { // a load may bring the same keys back
      localWrites.emptying(database);
    }
    extensions.emptying(database);
  }

  @Override
  public void swapping(int a, int b, long now) {
    changeLog.pinnedKeyChanged();
    observedKeys.swapping(a, b, now);
    localWrites.swapping(a, b);
    extensions.swapping(a, b);
  }
}
