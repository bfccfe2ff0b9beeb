package io.miniredis.server.engine;

import io.miniredis.server.engine.blocking.ObservedKeys;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.keyspace.Prefetcher;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.CommandMemory;
import io.miniredis.server.engine.memory.MemoryCredit;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyFinder;
import io.miniredis.server.value.bytes.Hashing;

/**
 * Finds the shards that a command needs, and unlocks them when its changes are counted and
 * propagated. Used by one thread.
 */
final class CommandLocks {
  private final Shards shards;
  private final ObservedKeys observedKeys;
  private final EventLoopState loop;
  private final MemoryCredit credit;
  private final CommandMemory reservations;
  private final ServerConditions conditions;
  private final ChangeLog changeLog;
  private final KeyFinder keys = new KeyFinder();
  private final Prefetcher prefetcher;

  CommandLocks(
      Shards shards,
      ObservedKeys observedKeys,
      EventLoopState loop,
      ServerConditions conditions,
      ChangeLog changeLog) {
    this.shards = shards;
    this.observedKeys = observedKeys;
    this.loop = loop;
    credit = loop.memory.credit();
    reservations = loop.memory.reservations();
    this.conditions = conditions;
    this.changeLog = changeLog;
    this.prefetcher = new Prefetcher(shards);
  }

  /**
   * Registers the command's key arguments with the call, which may then access them. Returns the
   * bit mask of the shards to lock.
   */
  long declare(Call call, CommandSpec spec) {
    if (spec.locks() == CommandSpec.Locks.ALL) {
      return shards.all();
    }
    if (spec.locks() == CommandSpec.Locks.TRANSACTION) {
      return call.session().transaction().shards();
    }
    if (spec.singleKey > 0) {
      int key = spec.singleKey;
      return call.keys.declareSole(
          key, Hashing.hash(call.buffer(), call.offset(key), call.length(key)));
    }
    if (spec.channels() == CommandSpec.Channels.FIRST) {
      // A message is an effect too: a pause or a new subscription must be able to wait for it.
      return shards.bit(Hashing.hash(call.buffer(), call.offset(1), call.length(1)));
    }
    if (spec.keySpecs.length == 0) {
      return 0;
    }
    keys.find(spec, call);
    long shards = 0;
    for (int i = 0; i < keys.count(); i++) {
      shards |= call.keys.declare(keys.index(i));
    }
    call.keys.prefetch(prefetcher, keys);
    return shards;
  }

  /**
   * Whether the command just passed to {@link #declare} could wake blocked clients, whose shards
   * must then be locked too.
   */
  boolean mayServe(Call call, CommandSpec spec) {
    int sole = spec.singleKey;
    if (spec.locks() == CommandSpec.Locks.TRANSACTION || spec.followsLinks) {
      return true;
    }
    if (spec.readOnly || spec.channels() != CommandSpec.Channels.NONE) {
      return false;
    }
    if (sole > 0) {
      return observedKeys.isWaitedFor(call.keys.hash(sole));
    }
    for (int i = 0; i < keys.count(); i++) {
      if (observedKeys.isWaitedFor(call.keys.hash(keys.index(i)))) {
        return true;
      }
    }
    return false;
  }

  /** Propagates the changes made under these locks, and unlocks the shards. */
  void unlock(long locked) {
    try {
      if (credit.needsRecount()) {
        credit.count(locked);
        reservations.releaseAll();
      }
      if (locked != 0 && conditions.has(ServerConditions.LOGGED)) {
        loop.require(changeLog.commit());
      }
    } finally {
      shards.unlock(locked); // even if memory has run out
    }
  }
}
