package io.miniredis.server.engine;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.cron.ActiveDefrag;
import io.miniredis.server.engine.cron.ActiveExpiry;
import io.miniredis.server.engine.cron.BacklogUpkeep;
import io.miniredis.server.engine.cron.ClientTimeouts;
import io.miniredis.server.engine.cron.KeySizeSampler;
import io.miniredis.server.engine.cron.LoadSampler;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.stats.CommandStats;
import io.miniredis.server.engine.stats.GcPauseSampler;
import io.miniredis.server.engine.stats.LoadHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;

/**
 * Assembles an {@link Engine}, layer by layer: the shared parts, a dispatcher for each event loop,
 * and the periodic work.
 */
final class EngineAssembly {
  final BaseParts base;
  final KeyspaceParts keyspace;
  final MemoryParts memory;
  final DispatcherFactory factory;
  final List<CommandDispatcher> dispatchers = new ArrayList<>();
  final ServerCron serverCron;
  final LoadHistory loadHistory;
  final BacklogUpkeep backlogUpkeep;
  private final LogStallDetector logStalls;

  /** The dispatchers whose commands appear in the statistics. */
  final List<CommandDispatcher> counted = new CopyOnWriteArrayList<>();

  EngineAssembly(
      BaseParts base,
      Extensions extensions,
      int eventLoops,
      int databaseCount,
      HeapLimits heapLimits) {
    this.base = base;
    OnServerCron later = new OnServerCron();
    keyspace =
        new KeyspaceParts(
            base, extensions, eventLoops, databaseCount, heapLimits, this::fireShardTimer, later);
    memory = new MemoryParts(base, keyspace, heapLimits);
    factory =
        new DispatcherFactory(
            base, keyspace, memory, extensions::state, later, this::newClusterGate);
    addDispatchers(eventLoops);
    logStalls =
        new LogStallDetector(
            base.changeLog, base.conditions, base.ticker(), base.monotonicMillis, base.downtime);
    serverCron = newServerCron();
    loadHistory = new LoadHistory(base.clock, this::sampleLoad, base.slowCommandRecorder);
    backlogUpkeep =
        new BacklogUpkeep(
            keyspace.shards,
            base.busy,
            base.conditions,
            memory.budget,
            base.environment.scheduler());
    addPeriodicWork();
    memory.budget.follow(base.config);
    memory.clientEviction.follow();
  }

  private void addDispatchers(int eventLoops) {
    for (int i = 0; i < eventLoops; i++) {
      CommandDispatcher dispatcher = factory.newDispatcher(base.pubsub.mailbox(i));
      dispatchers.add(dispatcher);
      counted.add(dispatcher);
      memory.budget.include(dispatcher.state().memory().credit());
    }
  }

  private void addPeriodicWork() {
    serverCron.alsoAtEachTick(new GcPauseSampler(base.clock, base.slowCommandRecorder)::sample);
    serverCron.alsoAtEachTick(memory.snapshotLimiter::tick);
    serverCron.alsoAtEachTick(loadHistory::tick);
    serverCron.alsoAtEachTick(logStalls::check);
    serverCron.alsoAtEachTick(backlogUpkeep::tick);
  }

  private ServerCron newServerCron() {
    CommandDispatcher dispatcher = factory.newDispatcher();
    BlockedClientRunner blocked = dispatcher.blockedClientRunner();
    IntConsumer fireAfterDowntime =
        shard -> {
          base.downtime.ended();
          fireShardTimer(shard);
        };
    return new ServerCron(
        dispatcher,
        new ValueTimerRunner(
            factory.callParts,
            dispatcher.state(),
            base.commands,
            blocked,
            base.busy,
            base.pausedCommands,
            base.timerQueue,
            logStalls,
            base.newInternalSession(),
            fireAfterDowntime),
        new ActiveExpiry(
            keyspace.shards,
            base.busy,
            base.clock,
            base.config,
            base.conditions,
            keyspace.localWrites,
            base.slowCommandRecorder,
            base.stats,
            blocked::serveAndUnlock),
        new ActiveDefrag(keyspace.shards, base.busy, base.clock),
        new KeySizeSampler(keyspace.shards, keyspace.databases, base.busy, base.clock),
        new ClientTimeouts(
            base.config,
            base.sessionRegistry,
            base.outputBufferLimiter,
            base.pubsub,
            memory.monitorClients,
            base.stats),
        new LoadSampler(
            this::statsParts,
            base.stats,
            memory.budget,
            keyspace.databases,
            base.loading,
            memory.clientEviction,
            keyspace.clientSideCaching),
        base.clock,
        base.busy,
        base.timerQueue,
        base.pausedCommands,
        keyspace.blockedClients);
  }

  /**
   * Retries blocked commands and undoes their deliveries on the cron's dispatcher. That dispatcher
   * belongs to no event loop, so any thread may call this.
   */
  private final class OnServerCron implements BlockedClientRunner.Later {
    @Override
    public void serveAgain(BlockedClient blockedClient) {
      serverCron.serveAgain(blockedClient);
    }

    @Override
    public void undoDelivery(BlockedClient blockedClient, DeliveryUndo undo) {
      serverCron.undoDelivery(blockedClient, undo);
    }
  }

  private void fireShardTimer(int shard) {
    serverCron.fireShardTimer(shard);
  }

  Call newCall(EventLoopState loop, ReplyWriter reply) {
    return new Call(factory.callParts, loop, reply, CallMode.INTERNAL);
  }

  KeyReader newKeyReader() {
    Call call = newCall(dispatchers.get(0).state(), new ReplyWriter());
    return new KeyReader(
        call,
        base.newInternalSession(),
        Objects.requireNonNull(base.commands.findOriginal("dump")).spec());
  }

  ClusterGate newClusterGate() {
    return new ClusterGate(
        Objects.requireNonNull(base.cluster.get()),
        base.pausedCommands,
        keyspace.watchedKeys,
        keyspace.blockedClients,
        base.sessionRegistry,
        base.clock,
        newKeyReader());
  }

  private LoadHistory.Sample sampleLoad(long time) {
    return new EngineSampler(
            base.commands, base.stats, memory.budget, base.sessionRegistry, keyspace.databases)
        .sample(statsParts(), base.conditions.has(ServerConditions.REPLICA), time);
  }

  List<CommandStats> statsParts() {
    List<CommandStats> all = new ArrayList<>(List.of(base.unblockedStats.stats()));
    counted.forEach(dispatcher -> all.add(dispatcher.state().stats));
    return all;
  }
}
