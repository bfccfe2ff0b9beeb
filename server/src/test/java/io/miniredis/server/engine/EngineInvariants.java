package io.miniredis.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.keyspace.DatabaseShard;
import io.miniredis.server.engine.keyspace.ExpiryIndex;
import io.miniredis.server.engine.keyspace.KeyEntry;
import io.miniredis.server.engine.keyspace.KeyRecords;
import io.miniredis.server.engine.keyspace.Shard;
import io.miniredis.server.engine.keyspace.ShardInspector;
import io.miniredis.server.engine.keyspace.ValueTimerIndex;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import io.miniredis.testkit.Await;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks the invariants of an engine without clients. */
public final class EngineInvariants {
  private EngineInvariants() {}

  /**
   * Asserts that no shard is locked, that there are no watched keys, blocked clients or tracking
   * clients, that the counts of memory and expiries are correct, and that no change has exceeded
   * the memory limit.
   */
  public static void check(Engine engine) {
    assertThat(engine.sessionRegistry().all()).as("clients that are still there").isEmpty();
    // A background thread may be in its last step. A leaked lock is never released.
    Await.until("no shard is locked", () -> !ShardInspector.isAnyLocked(engine.shards()));
    engine.shards().lock(engine.shards().all());
    try {
      assertThat(engine.observedKeys().isEmpty()).as("no key is observed").isTrue();
      assertThat(engine.watchedKeys().keys()).as("number of watched keys").isZero();
      assertThat(engine.blockedClients().waiting()).as("number of waiting clients").isZero();
      assertThat(engine.blockedClients().limited()).as("number of those with a timeout").isZero();
      assertThat(engine.blockedClients().keys()).as("number of keys waited for").isZero();
      assertThat(engine.blockedClients().keysWakingOnDelete())
          .as("number of keys waited for to go")
          .isZero();
      assertThat(engine.observedKeys().hasReady(engine.shards().all()))
          .as("a key is to be looked after")
          .isFalse();
      assertThat(engine.clientSideCaching().clients()).as("number of tracking clients").isZero();
      assertThat(engine.clientSideCaching().keys()).as("number of keys they have read").isZero();
      assertThat(engine.clientSideCaching().items()).as("how often they have").isZero();
      assertThat(engine.clientSideCaching().prefixes()).as("number of prefixes").isZero();
      assertThat(engine.timerQueue().size())
          .as("number of deadlines but for the alarms of shards")
          .isEqualTo(ShardInspector.alarms(engine.shards()));
      ShardInspector.forEachDatabase(engine.shards(), EngineInvariants::check);
      for (int i = 0; engine.memory().maxmemory() > 0 && i < engine.shards().count(); i++) {
        Shard shard = engine.shards().at(i);
        assertThat(shard.counted()).as("bytes counted of a shard").isEqualTo(shard.heapBytes());
      }
      for (CommandDispatcher dispatcher : engine.dispatchers()) {
        assertThat(dispatcher.state().memory().credit().buffered())
            .as("bytes of clients that are gone")
            .isZero();
      }
    } finally {
      engine.shards().unlock(engine.shards().all());
    }
  }

  /** Runs an action with all shards locked. */
  public static void whileLocked(Engine engine, Runnable action) {
    long all = engine.shards().all();
    engine.shards().lock(all);
    try {
      action.run();
    } finally {
      engine.shards().unlock(all);
    }
  }

  private static Set<Long> hashes(ExpiryIndex index) {
    Set<Long> hashes = new HashSet<>();
    for (int i = 0; i < index.size(); i++) {
      hashes.add(index.hash(i));
    }
    return hashes;
  }

  private static void check(DatabaseShard databaseShard) {
    long bytes = 0;
    int expiring = 0;
    int elementsExpiring = 0;
    int keys = 0;
    KeyRecords records = databaseShard.records;
    List<Integer> addresses = new ArrayList<>();
    records.forEach(addresses::add);
    Map<ValueTimerIndex, Set<Long>> filed =
        Map.of(
            databaseShard.dues, hashes(databaseShard.dues.index),
            databaseShard.elementExpiries, hashes(databaseShard.elementExpiries.index));
    for (int address : addresses) {
      Slice key = records.key(address, new Slice());
      long hash = records.hash(address);
      if (databaseShard.table.find(key.array(), key.offset(), key.length(), hash) != address) {
        throw new AssertionError("the table does not lead to key " + key);
      }
      keys++;
      expiring += records.expiry(address) == PackedRecord.NO_EXPIRY ? 0 : 1;
      if (records.entry(address) instanceof KeyEntry entry) {
        assertThat(entry.filedFor)
            .as("when key %s is looked after", key)
            .isLessThanOrEqualTo(Math.min(entry.value.nextDue(), entry.value.nextExpiry()));
        ValueTimerIndex times = entry.times;
        assertThat(times == null || filed.get(times).contains(hash))
            .as("key %s stands in the index of what is looked after", key)
            .isTrue();
        elementsExpiring += entry.value.nextExpiry() == Long.MAX_VALUE ? 0 : 1;
        assertThat(entry.value.type().name().equals("string") || !entry.value.isEmpty())
            .as("key %s holds an empty value", key)
            .isTrue();
        assertThat(entry.accounted)
            .as("bytes accounted for key %s", key)
            .isEqualTo(entry.heapBytes());
        bytes += entry.heapBytes();
      } else {
        bytes += records.heapBytes(address);
      }
    }
    assertThat(databaseShard.size()).as("number of keys").isEqualTo(keys);
    assertThat(databaseShard.expiring()).as("number of keys with an expiry").isEqualTo(expiring);
    assertThat(databaseShard.elementsExpiring())
        .as("number of keys of which elements expire")
        .isEqualTo(elementsExpiring);
    assertThat(databaseShard.entryBytes()).as("bytes accounted for all keys").isEqualTo(bytes);
  }
}
