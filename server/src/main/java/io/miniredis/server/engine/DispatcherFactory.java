package io.miniredis.server.engine;

import io.miniredis.server.engine.keyspace.LruLfuClock;
import io.miniredis.server.engine.memory.EvictionSampler;
import io.miniredis.server.engine.memory.KeyEviction;
import io.miniredis.server.engine.memory.MemoryLimiter;
import io.miniredis.server.engine.memory.ReplyMemory;
import io.miniredis.server.engine.stats.CommandStats;
import io.miniredis.server.engine.stats.CommandTimer;
import io.miniredis.server.pubsub.Mailbox;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Creates command dispatchers and their per-thread helpers from the engine's shared parts. */
final class DispatcherFactory {
  private final BaseParts base;
  private final KeyspaceParts keyspace;
  private final MemoryParts memory;
  private final BlockedClientRunner.Later later;
  private final Supplier<ClusterGate> clusterGates;
  final CallParts callParts;

  DispatcherFactory(
      BaseParts base,
      KeyspaceParts keyspace,
      MemoryParts memory,
      Function<String, ?> extensionStates,
      BlockedClientRunner.Later later,
      Supplier<ClusterGate> clusterGates) {
    this.base = base;
    this.keyspace = keyspace;
    this.memory = memory;
    this.later = later;
    this.clusterGates = clusterGates;
    callParts =
        new CallParts(
            extensionStates,
            base.config,
            base.settings,
            base.limits,
            base.conditions,
            base.clock,
            base.environment.scheduler(),
            base.monotonicMillis,
            keyspace.shards,
            keyspace.databases,
            base.loading,
            memory.budget,
            keyspace.keyChanges,
            base.changeLog,
            keyspace.observedKeys,
            keyspace.watchedKeys,
            base.pubsub,
            memory.monitorClients,
            base.commandListener,
            base.version,
            base::featureVersion,
            base.randomness,
            base.errors,
            base.access);
  }

  /** Creates a dispatcher that belongs to no event loop. */
  CommandDispatcher newDispatcher() {
    return newDispatcher(base.pubsub.mailbox(0));
  }

  CommandDispatcher newDispatcher(Mailbox mailbox) {
    EventLoopState loop = newLoopState(mailbox);
    CommandChecks checks =
        new CommandChecks(
            callParts,
            loop.memory,
            base.users,
            base.access,
            base.busy,
            base.writeRefusal,
            base.pausedCommands,
            keyspace.clientSideCaching,
            clusterGates);
    CommandLocks locks =
        new CommandLocks(
            keyspace.shards, keyspace.observedKeys, loop, base.conditions, base.changeLog);
    CommandRunner runner =
        new CommandRunner(
            callParts,
            loop,
            checks,
            locks,
            base.commands,
            base.slowCommandRecorder,
            base.hotKeys,
            base.unblockedStats,
            keyspace.clientSideCaching);
    Call ofScript =
        new Call(callParts, loop, ReplyMemory.forScripts(loop.memory).writer(), CallMode.SCRIPT);
    ScriptCommandRunner script =
        new ScriptCommandRunner(callParts, base.commands, loop, checks, runner, ofScript);
    BlockedClientRunner blocked =
        new BlockedClientRunner(
            callParts,
            loop,
            runner,
            locks,
            base.commands,
            keyspace.blockedClients,
            base.sessionRegistry,
            base.busy,
            base.pausedCommands,
            later);
    loop.reentry.script = script;
    loop.reentry.runQueued = runner::runQueued;
    loop.reentry.serveAndUnlock = blocked::serveAndUnlock;
    CommandRefusals refusals =
        new CommandRefusals(
            loop,
            base.config,
            base.errors,
            keyspace.watchedKeys,
            memory.budget,
            Extensions::hintFor);
    return new CommandDispatcher(
        callParts,
        loop,
        base.commands,
        base.busy,
        base.slowCommandRecorder,
        checks,
        locks,
        runner,
        refusals,
        script,
        blocked,
        () -> newDispatcher(mailbox));
  }

  /** Creates a sampler that evicts keys during a load, when no client is served. */
  EvictionSampler newLoadSampler() {
    return new EvictionSampler(
        keyspace.shards,
        keyspace.databases,
        base.busy,
        () -> !base.busy.isOn(),
        base.config,
        keyspace.dataset.lruLfuClock(),
        base.environment.random(),
        locked -> {
          keyspace.shards.at(Long.numberOfTrailingZeros(locked)).recount();
          keyspace.shards.unlock(locked);
        });
  }

  private EventLoopState newLoopState(Mailbox mailbox) {
    Reentry reentry = new Reentry();
    LruLfuClock lruClock = new LruLfuClock(base.settings, base.environment.random());
    BooleanSupplier mayEvict = base::mayEvict;
    EvictionSampler sampler =
        new EvictionSampler(
            keyspace.shards,
            keyspace.databases,
            base.busy,
            mayEvict,
            base.config,
            lruClock,
            base.environment.random(),
            locked -> reentry.serveAndUnlock.accept(locked));
    KeyEviction eviction =
        new KeyEviction(
            base.config,
            base.clock,
            memory.budget,
            sampler,
            mayEvict,
            base.slowCommandRecorder,
            base.stats);
    return new EventLoopState(
        mailbox,
        lruClock,
        MemoryLimiter.create(
            memory.budget,
            keyspace.shards,
            base.changeLog,
            base.conditions,
            eviction,
            memory.snapshotLimiter,
            base.pausedCommands,
            base.ticker()),
        new CommandTimer(base.clock, base.slowCommandRecorder, base.settings),
        new CommandStats(CommandTable.MAX_ROWS),
        base.clock,
        keyspace.shards,
        memory.clientEviction,
        reentry);
  }
}
