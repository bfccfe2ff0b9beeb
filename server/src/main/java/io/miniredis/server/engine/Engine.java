package io.miniredis.server.engine;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.acl.Users;
import io.miniredis.server.admission.PreAuthBudget;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.DebugSwitches;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.blocking.BlockedClients;
import io.miniredis.server.engine.blocking.ObservedKeys;
import io.miniredis.server.engine.blocking.StreamListeners;
import io.miniredis.server.engine.blocking.WatchedKeys;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.client.ClusterRouting;
import io.miniredis.server.engine.client.CommandListener;
import io.miniredis.server.engine.client.NoConnection;
import io.miniredis.server.engine.client.OutputBufferLimiter;
import io.miniredis.server.engine.client.PausedCommands;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Downtime;
import io.miniredis.server.engine.clock.Environment;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.cron.ActiveDefrag;
import io.miniredis.server.engine.cron.ActiveExpiry;
import io.miniredis.server.engine.cron.ClientTimeouts;
import io.miniredis.server.engine.cron.KeySizeSampler;
import io.miniredis.server.engine.cron.LoadSampler;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.CachedSettings;
import io.miniredis.server.engine.keyspace.DatabaseStats;
import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.keyspace.Dataset;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.LocalWrites;
import io.miniredis.server.engine.keyspace.LruLfuClock;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.ServerRole;
import io.miniredis.server.engine.keyspace.ShardTimer;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.keyspace.Snapshot;
import io.miniredis.server.engine.keyspace.SnapshotProgress;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.memory.ClientEviction;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.EvictionSampler;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.memory.KeyEviction;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryLimiter;
import io.miniredis.server.engine.memory.MemoryShare;
import io.miniredis.server.engine.memory.ReplyMemory;
import io.miniredis.server.engine.memory.SnapshotLimiter;
import io.miniredis.server.engine.stats.CommandStats;
import io.miniredis.server.engine.stats.CommandTimer;
import io.miniredis.server.engine.stats.CommandTotals;
import io.miniredis.server.engine.stats.ErrorStats;
import io.miniredis.server.engine.stats.GcPauseSampler;
import io.miniredis.server.engine.stats.HotKeys;
import io.miniredis.server.engine.stats.LoadHistory;
import io.miniredis.server.engine.stats.MonitorClients;
import io.miniredis.server.engine.stats.ServerIdentity;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.engine.stats.SlowCommandRecorder;
import io.miniredis.server.engine.stats.UnblockedStats;
import io.miniredis.server.engine.tracking.ClientSideCaching;
import io.miniredis.server.engine.tracking.KeyspaceNotifications;
import io.miniredis.server.metrics.LatencyHistogram;
import io.miniredis.server.pubsub.Mailbox;
import io.miniredis.server.pubsub.PubSub;
import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state that all commands share: keyspace, command table, clients, counters. It knows no
 * network; each event loop has a {@link CommandDispatcher}.
 */
public final class Engine {
  private final ServerConditions conditions = new ServerConditions();
  private final Config config;
  private final Environment environment;
  private final Clock clock;
  private final CommandTable commands = new CommandTable();
  private final ServerControl serverControl;
  private final Shards shards;
  private final CallParts callParts;
  private final Extensions extensions = new Extensions(this);
  private final ObservedKeys observedKeys;
  private final WatchedKeys watchedKeys;
  private final ClientSideCaching clientSideCaching;
  private final ServerCron serverCron;
  private final LoadHistory loadHistory;
  private final Databases databases;
  private final Users users;
  private final AccessControl access;
  private final SessionRegistry sessionRegistry = new SessionRegistry();
  private final PausedCommands pausedCommands = new PausedCommands(conditions);
  private final BusyScript busy;
  private final ChangeLog changeLog = new ChangeLog();
  private final Durability durability = new Durability(pausedCommands::release);
  private final WriteRefusal writeRefusal;
  private final ReadGate readGate;
  private final LocalWrites localWrites;
  private final ServerRole role;
  private @Nullable Snapshot<?> snapshot; // both guarded by the locks of all shards
  private volatile @Nullable ClusterRouting cluster;
  private final AcrossGroups acrossGroups = new AcrossGroups();
  private final SettingReplication settingReplication;
  private final MonotonicMillis monotonicMillis;
  private final TimerQueue timerQueue = new TimerQueue();
  private final BlockedClients blockedClients;
  private final PubSub pubsub;

  private final OutputBufferLimiter outputBufferLimiter;
  private final ServerIdentity identity;
  private final SlowCommandRecorder slowCommandRecorder;
  private final MonitorClients monitorClients;
  private final CommandListener commandListener;
  private final @Nullable StreamListeners streamListeners;
  private final VersionGate version = new VersionGate(conditions);
  private final Randomness randomness;
  private final HotKeys hotKeys;
  private final ServerStats stats = new ServerStats();
  private final ErrorStats errors =
      new ErrorStats(stats.lazyFreed, codes -> config().loggable(codes));
  private final UnblockedStats unblockedStats;
  private final SnapshotProgress snapshotProgress = new SnapshotProgress();
  private final DebugSwitches debugSwitches = new DebugSwitches();
  private final ValueLimits limits = new ValueLimits();
  private final Downtime downtime;
  private final LoadingState loading;
  private final Dataset dataset;
  private final CachedSettings live;
  private final List<CommandDispatcher> dispatchers = new ArrayList<>();
  private final List<CommandDispatcher> counted = new CopyOnWriteArrayList<>(); // in statistics
  private final List<Runnable> atEnd = new CopyOnWriteArrayList<>();
  private @Nullable Supplier<String> crashLoss; // set before any command runs
  private final MemoryBudget memory;
  private final PreAuthBudget preAuthBudget;
  private final SnapshotLimiter snapshotLimiter;
  private final ClientEviction clientEviction;

  /**
   * @param eventLoops how many event loops will run commands
   * @param databaseCount the number of databases
   * @param heapLimits the heap that the server may use
   * @param serverControl the server that SHUTDOWN ends
   */
  public Engine(
      Config config,
      Environment environment,
      int eventLoops,
      int databaseCount,
      HeapLimits heapLimits,
      ServerControl serverControl) {
    this.serverControl = serverControl;
    this.config = config;
    this.environment = environment;
    this.clock = environment.clock();
    this.monotonicMillis = new MonotonicMillis(clock);
    this.downtime = new Downtime(monotonicMillis);
    this.loading = new LoadingState(conditions, downtime);
    this.busy = new BusyScript(timerQueue, clock, conditions);
    this.identity = new ServerIdentity(clock.uncorrected(clock.millis()), entropy());
    this.settingReplication = new SettingReplication(config);
    this.users = new Users(config, new CommandTableCatalog(commands));
    users.afterChange(conditions::revokeAdmissions);
    config.afterChange(conditions::revokeAdmissions);
    this.outputBufferLimiter = new OutputBufferLimiter(config);
    this.pubsub = new PubSub(eventLoops);
    KeyspaceNotifications notifications = new KeyspaceNotifications(config, pubsub, conditions);
    pubsub.onChange(this::pubsubChanged);
    this.slowCommandRecorder = new SlowCommandRecorder(config, clock);
    this.commandListener = serverControl.commandListener(identity.runId(), commands);
    conditions.update(ServerConditions.LISTENING, () -> commandListener != CommandListener.NONE);
    this.streamListeners = serverControl.supportsTests() ? new StreamListeners() : null;
    this.randomness = new Randomness(config, environment.random());
    this.hotKeys = new HotKeys(clock, environment.random(), conditions);
    this.writeRefusal = new WriteRefusal(config, conditions);
    this.readGate = new ReadGate(loading, writeRefusal, this::cluster);
    this.live = CachedSettings.follow(config, limits);
    this.unblockedStats = new UnblockedStats(CommandTable.MAX_ROWS, live);
    KeyChanges keyChanges =
        new KeyChanges(conditions, changeLog, notifications, extensions, stats, this::cluster);
    localWrites = keyChanges.localWrites;
    shards =
        new Shards(
            eventLoops,
            databaseCount,
            keyChanges,
            limits,
            heapLimits.hard(),
            i -> new ShardTimer(timerQueue, monotonicMillis, () -> fireShardTimer(i)));
    role = new ServerRole(conditions, shards, downtime, clock, writeRefusal);
    observedKeys = new ObservedKeys(shards, busy);
    watchedKeys = new WatchedKeys(shards, observedKeys, busy);
    clientSideCaching =
        new ClientSideCaching(
            shards,
            sessionRegistry,
            config,
            busy,
            pubsub.mailbox(0),
            conditions,
            environment.random(),
            commands::keyReaders);
    keyChanges.observe(shards, observedKeys, clientSideCaching);
    databases = new Databases(shards.array(), databaseCount, keyChanges);
    dataset = new Dataset(shards, databases, live, environment);
    blockedClients =
        new BlockedClients(
            observedKeys,
            shards,
            busy,
            clock,
            timerQueue,
            sessionRegistry,
            blockedClient -> serverCron().serveAgain(blockedClient),
            id -> unblockedStats.ran(id, 0));
    memory =
        new MemoryBudget(
            heapLimits, new DiskQuota(conditions), shards.array(), sessionRegistry, busy);
    preAuthBudget = PreAuthBudget.of(memory.share(MemoryShare.UNAUTHENTICATED), ticker());
    monitorClients = new MonitorClients(clock, conditions, memory::room);
    memory.include(clientSideCaching::heapBytes);
    memory.include(users::heapBytes);
    memory.includeSubscriptions(pubsub);
    memory.includeWorking(changeLog::heapBytes);
    memory.includeWorking(pubsub::undeliveredBytes);
    clientSideCaching.limitTo(memory::isBeyondGrowth);
    snapshotLimiter = new SnapshotLimiter(memory, ticker(), conditions, pausedCommands);
    memory.include(snapshotLimiter);
    clientEviction = new ClientEviction(config, clock, memory, sessionRegistry, stats);
    access = new AccessControl(users, commands, sessionRegistry, stats, config, clock);
    callParts =
        new CallParts(
            extensions::state,
            config,
            live,
            limits,
            conditions,
            clock,
            scheduler(),
            monotonicMillis,
            shards,
            databases,
            loading,
            memory,
            keyChanges,
            changeLog,
            observedKeys,
            watchedKeys,
            pubsub,
            monitorClients,
            commandListener,
            version,
            randomness,
            errors,
            access);
    for (int i = 0; i < eventLoops; i++) {
      CommandDispatcher dispatcher = newDispatcher(pubsub.mailbox(i));
      dispatchers.add(dispatcher);
      counted.add(dispatcher);
      memory.include(dispatcher.state().memory().credit());
    }
    serverCron = newServerCron();
    serverCron.alsoAtEachTick(new GcPauseSampler(clock, slowCommandRecorder)::sample);
    serverCron.alsoAtEachTick(snapshotLimiter::tick);
    loadHistory = new LoadHistory(clock, this::sampleLoad, slowCommandRecorder);
    serverCron.alsoAtEachTick(loadHistory::tick);
    memory.follow(config);
    clientEviction.follow();
  }

  /** Creates a dispatcher for commands of the server itself, beside those of the event loops. */
  public CommandDispatcher newDispatcher() {
    return newDispatcher(pubsub.mailbox(0));
  }

  private CommandDispatcher newDispatcher(Mailbox mailbox) {
    EventLoopState loop = newLoopState(mailbox);
    CommandChecks checks =
        new CommandChecks(
            callParts,
            loop.memory,
            users,
            access,
            busy,
            writeRefusal,
            pausedCommands,
            clientSideCaching,
            this::newClusterGate);
    CommandLocks locks = new CommandLocks(shards, observedKeys, loop.memory, conditions, changeLog);
    CommandRunner runner =
        new CommandRunner(
            callParts,
            loop,
            checks,
            locks,
            commands,
            slowCommandRecorder,
            hotKeys,
            unblockedStats,
            clientSideCaching);
    Call ofScript =
        new Call(callParts, loop, ReplyMemory.forScripts(loop.memory).writer(), CallMode.SCRIPT);
    ScriptCommandRunner script =
        new ScriptCommandRunner(callParts, commands, loop, checks, runner, ofScript);
    BlockedClientRunner blocked =
        new BlockedClientRunner(
            callParts,
            loop,
            runner,
            locks,
            commands,
            blockedClients,
            sessionRegistry,
            busy,
            pausedCommands,
            new OnServerCron());
    loop.reentry.script = script;
    loop.reentry.runQueued = runner::runQueued;
    loop.reentry.serveAndUnlock = blocked::serveAndUnlock;
    CommandRefusals refusals =
        new CommandRefusals(loop, config, errors, watchedKeys, memory, Extensions::hintFor);
    return new CommandDispatcher(
        callParts,
        loop,
        commands,
        busy,
        slowCommandRecorder,
        checks,
        locks,
        runner,
        refusals,
        script,
        blocked,
        () -> newDispatcher(mailbox));
  }

  /** A sampler for a load, during which no client is served. It counts what it frees. */
  public EvictionSampler newLoadSampler() {
    return new EvictionSampler(
        shards,
        databases,
        busy,
        () -> !busy.isOn(),
        config,
        dataset().lruLfuClock(),
        environment.random(),
        locked -> {
          shards.at(Long.numberOfTrailingZeros(locked)).recount();
          shards.unlock(locked);
        });
  }

  private EventLoopState newLoopState(Mailbox mailbox) {
    Reentry reentry = new Reentry();
    LruLfuClock lruClock = new LruLfuClock(live, environment.random());
    EvictionSampler sampler =
        new EvictionSampler(
            shards,
            databases,
            busy,
            this::mayEvict,
            config,
            lruClock,
            environment.random(),
            locked -> reentry.serveAndUnlock.accept(locked));
    KeyEviction eviction =
        new KeyEviction(config, clock, memory, sampler, this::mayEvict, slowCommandRecorder, stats);
    return new EventLoopState(
        mailbox,
        lruClock,
        MemoryLimiter.create(
            memory,
            shards,
            changeLog,
            conditions,
            eviction,
            snapshotLimiter,
            pausedCommands,
            ticker()),
        new CommandTimer(clock, slowCommandRecorder, live),
        new CommandStats(CommandTable.MAX_ROWS),
        clock,
        shards,
        clientEviction,
        reentry);
  }

  private ServerCron newServerCron() {
    CommandDispatcher dispatcher = newDispatcher();
    BlockedClientRunner blocked = dispatcher.blockedClientRunner();
    IntConsumer fireAfterDowntime =
        shard -> {
          downtime.ended();
          fireShardTimer(shard);
        };
    return new ServerCron(
        dispatcher,
        new ValueTimerRunner(
            callParts,
            dispatcher.state(),
            commands,
            blocked,
            busy,
            pausedCommands,
            timerQueue,
            newInternalSession(),
            fireAfterDowntime),
        new ActiveExpiry(
            shards,
            busy,
            clock,
            config,
            conditions,
            localWrites,
            slowCommandRecorder,
            stats,
            blocked::serveAndUnlock),
        new ActiveDefrag(shards, busy, clock),
        new KeySizeSampler(shards, databases, busy, clock),
        new ClientTimeouts(
            config, sessionRegistry, outputBufferLimiter, pubsub, monitorClients, stats),
        new LoadSampler(
            this::statsParts, stats, memory, databases, loading, clientEviction, clientSideCaching),
        clock,
        busy,
        timerQueue,
        pausedCommands,
        blockedClients);
  }

  /** The cron's dispatcher belongs to no event loop, so any thread may give it work. */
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

  /** Creates a call for work of the server itself, on the thread that uses this state. */
  public Call newCall(EventLoopState loop, ReplyWriter reply) {
    return new Call(callParts, loop, reply, CallMode.INTERNAL);
  }

  /** Creates a reader of keys for use outside a command. */
  public KeyReader newKeyReader() {
    Call call = newCall(dispatchers.get(0).state(), new ReplyWriter());
    return new KeyReader(
        call, newInternalSession(), Objects.requireNonNull(commands.findOriginal("dump")).spec());
  }

  /** Creates a check of hash slots for one thread; only in a cluster. */
  public ClusterGate newClusterGate() {
    return new ClusterGate(
        Objects.requireNonNull(cluster),
        pausedCommands,
        watchedKeys,
        blockedClients,
        sessionRegistry,
        clock,
        newKeyReader());
  }

  private Session newInternalSession() {
    return new Session(0, NoConnection.INSTANCE, users, clock.millis());
  }

  /** One dispatcher for each event loop, used by the loop's thread only. */
  public List<CommandDispatcher> dispatchers() {
    return dispatchers;
  }

  public Config config() {
    return config;
  }

  public Clock clock() {
    return clock;
  }

  /** The time of timeouts and retries, which the data's clock does not move. */
  public Ticker ticker() {
    return environment.scheduler().ticker();
  }

  /** Timers and background jobs. */
  public Scheduler scheduler() {
    return environment.scheduler();
  }

  /** The source of IDs and tokens. */
  public RandomGenerator entropy() {
    return environment.entropy();
  }

  public CommandTable commands() {
    return commands;
  }

  public ServerControl serverControl() {
    return serverControl;
  }

  /** Logs denials (ACL LOG) and disconnects clients that lost their permissions. */
  public AccessControl access() {
    return access;
  }

  public Extensions extensions() {
    return extensions;
  }

  /** The ACL users. */
  public Users users() {
    return users;
  }

  public SessionRegistry sessionRegistry() {
    return sessionRegistry;
  }

  /** Removes all state of a closed connection. Called by its event loop. */
  public void ended(Session session) {
    sessionRegistry.closed(session);
    session.unsubscribe();
    session.abandonSlowWork();
    pausedCommands.forget(session);
    blockedClients.ended(session);
    watchedKeys.unwatch(session);
    clientSideCaching.ended(session);
    commandListener.ended(session);
    if (streamListeners != null) {
      streamListeners.ended(session);
    }
  }

  /** Subscriptions to channels and patterns. */
  public PubSub pubsub() {
    return pubsub;
  }

  /** Commands that wait for the end of a CLIENT PAUSE or of an overload. */
  public PausedCommands pausedCommands() {
    return pausedCommands;
  }

  /** Clients that are blocked on keys. */
  public BlockedClients blockedClients() {
    return blockedClients;
  }

  /** The clock of timers that belong to values, such as delayed jobs. */
  public MonotonicMillis monotonicMillis() {
    return monotonicMillis;
  }

  /** Scheduled tasks, such as the timeouts of blocked clients. */
  public TimerQueue timerQueue() {
    return timerQueue;
  }

  /** Propagates changes to the append-only file and other followers. */
  public ChangeLog changeLog() {
    return changeLog;
  }

  private void pubsubChanged() {
    conditions.update(ServerConditions.SUBSCRIBED, () -> pubsub.subscribers() > 0);
    conditions.update(ServerConditions.OVERLOADED, pubsub::isOverloaded);
    if (!pubsub.isOverloaded()) {
      pausedCommands.release();
    }
  }

  /** Conditions that are off in normal operation (loading, busy, paused, ...), as bits. */
  public ServerConditions conditions() {
    return conditions;
  }

  /** Whether the dataset is being loaded. */
  public LoadingState loading() {
    return loading;
  }

  /** All keys with their values, for snapshots. */
  public Dataset dataset() {
    return dataset;
  }

  /** Whether write commands are refused, and with which error. */
  public WriteRefusal writeRefusal() {
    return writeRefusal;
  }

  /** Whether the data may be saved, sent or counted outside a command. */
  public ReadGate readGate() {
    return readGate;
  }

  /** Switches the server between master and replica. */
  public ServerRole role() {
    return role;
  }

  /** Makes the server a member of a group, at first a replica. */
  public void joinCluster(ClusterRouting routing, OtherGroups others) {
    acrossGroups.join(others);
    cluster = routing;
    conditions.update(ServerConditions.RAFT_LOG | ServerConditions.REPLICA, () -> true);
    conditions.update(ServerConditions.SLOTS, routing::hasSlots);
    writeRefusal.update();
  }

  /** The routing of a group or a cluster; null on a single server. */
  public @Nullable ClusterRouting cluster() {
    return cluster;
  }

  public SettingReplication settingReplication() {
    return settingReplication;
  }

  public AcrossGroups acrossGroups() {
    return acrossGroups;
  }

  /** Tracks which changes are fsynced. */
  public Durability durability() {
    return durability;
  }

  /** The script that exceeds {@code busy-reply-threshold}, if any. */
  public BusyScript busy() {
    return busy;
  }

  /** Registers work for the end of the server, when no command runs any more. */
  public void atEnd(Runnable work) {
    atEnd.add(work);
  }

  /** Runs the work that {@link #atEnd} registered. */
  public void end() {
    atEnd.forEach(Runnable::run);
  }

  /**
   * What a crash would lose: {@code everything}, {@code since-snapshot}, {@code since-fsync} or
   * {@code nothing}.
   */
  public String crashLoss() {
    return crashLoss == null ? "everything" : crashLoss.get();
  }

  /** Sets the source of {@link #crashLoss()}, since the engine knows no files. */
  public void crashLoss(Supplier<String> source) {
    crashLoss = source;
  }

  /** The run id and start time. */
  public ServerIdentity identity() {
    return identity;
  }

  /** The milliseconds since the start; 0 if the clock was set back before it. */
  public long uptimeMillis() {
    return Math.max(0, clock.uncorrected(clock.millis()) - identity.startedMillis());
  }

  /** Runs a change with all shards locked, and then serves the clients blocked on changed keys. */
  public void changeExclusively(Runnable change) {
    BlockedClientRunner blocked = newDispatcher().blockedClientRunner();
    shards.lock(shards.all());
    try {
      change.run();
    } finally {
      blocked.serveAndUnlock(shards.all());
    }
  }

  /** Clients in MONITOR mode. */
  public MonitorClients monitorClients() {
    return monitorClients;
  }

  public CommandListener commandListener() {
    return commandListener;
  }

  /** The version of Redis that clients see. */
  public VersionGate version() {
    return version;
  }

  /** Null for a server that tests cannot reset. */
  public @Nullable StreamListeners streamListeners() {
    return streamListeners;
  }

  /** The source of the random choices of commands. */
  public Randomness randomness() {
    return randomness;
  }

  /** HOTKEYS. */
  public HotKeys hotKeys() {
    return hotKeys;
  }

  /** SLOWLOG and LATENCY. */
  public SlowCommandRecorder slowCommandRecorder() {
    return slowCommandRecorder;
  }

  public ErrorStats errors() {
    return errors;
  }

  public ServerStats stats() {
    return stats;
  }

  private LoadHistory.Sample sampleLoad(long time) {
    return new EngineSampler(commands(), stats, memory, sessionRegistry(), databases)
        .sample(statsParts(), conditions.has(ServerConditions.REPLICA), time);
  }

  public LoadHistory loadHistory() {
    return loadHistory;
  }

  /** The command counters of all event loops, added up. */
  public CommandTotals commandStats() {
    return new CommandTotals(statsParts());
  }

  /** Adds the commands of a dispatcher that belongs to no event loop to the statistics. */
  public void countCommandsOf(CommandDispatcher dispatcher) {
    counted.add(dispatcher);
  }

  private List<CommandStats> statsParts() {
    List<CommandStats> all = new ArrayList<>(List.of(unblockedStats.stats()));
    counted.forEach(dispatcher -> all.add(dispatcher.state().stats));
    return all;
  }

  /** The latency histogram of a command over all event loops; null if it has none. */
  public @Nullable LatencyHistogram latencies(int commandId) {
    LatencyHistogram sum = null;
    for (LatencyHistogram part : commandStats().latencies(commandId)) {
      sum = sum == null ? new LatencyHistogram() : sum;
      sum.add(part);
    }
    return sum;
  }

  /** Resets all counters (CONFIG RESETSTAT). */
  public void resetStats() {
    counted.forEach(each -> each.state().stats = new CommandStats(CommandTable.MAX_ROWS));
    unblockedStats.reset();
    errors.reset();
    slowCommandRecorder.resetStats();
    stats.reset();
  }

  /** Settings that are read for each command. */
  public CachedSettings settings() {
    return live;
  }

  /** Enforces {@code client-output-buffer-limit}. */
  public OutputBufferLimiter outputBufferLimiter() {
    return outputBufferLimiter;
  }

  /** The sizes at which values change their encoding. */
  public ValueLimits limits() {
    return limits;
  }

  /** The whole keyspace, for callers that hold the locks of all shards. */
  public Databases databases() {
    return databases;
  }

  /** Key counts of the databases that are not empty. Read without locks, so slightly outdated. */
  public List<DatabaseStats> keyCounts() {
    return databases.counts();
  }

  /** The metrics of all pinned values. Read without waiting for locks, so perhaps outdated. */
  public List<PinnedValue.Metrics> pinnedMetrics() {
    return shards.pinnedMetrics(monotonicMillis.now());
  }

  /** Whether keys may be evicted: not while a script runs long, data is loaded or writes pause. */
  private boolean mayEvict() {
    return !busy.isOn()
        && !loading.isOn()
        && (!conditions.has(ServerConditions.FROZEN) || evictsAsReplica());
  }

  /** Whether the server is a replica that applies {@code maxmemory} itself, and is not paused. */
  public boolean evictsAsReplica() {
    return !config.isOn(Settings.REPLICA_IGNORE_MAXMEMORY)
        && writeRefusal.followsMaster()
        && !conditions.has(ServerConditions.PAUSED);
  }

  /** The writes of clients on a writable replica. */
  public LocalWrites localWrites() {
    return localWrites;
  }

  /** Memory use and its limit. */
  public MemoryBudget memory() {
    return memory;
  }

  /** The budget for connections that have not authenticated, on all ports. */
  public PreAuthBudget preAuthBudget() {
    return preAuthBudget;
  }

  /** Enforces {@code maxmemory-clients}. */
  public ClientEviction clientEviction() {
    return clientEviction;
  }

  /** The keyspace, split by the hash of the key. */
  public Shards shards() {
    return shards;
  }

  /** The keys that clients block on or watch. */
  public ObservedKeys observedKeys() {
    return observedKeys;
  }

  /** The keys that clients watch. */
  public WatchedKeys watchedKeys() {
    return watchedKeys;
  }

  /** Sends invalidation messages to clients that cache keys (CLIENT TRACKING). */
  public ClientSideCaching clientSideCaching() {
    return clientSideCaching;
  }

  private void fireShardTimer(int shard) {
    serverCron.fireShardTimer(shard);
  }

  /** The last time in which the server could not serve its clients. */
  public Downtime downtime() {
    return downtime;
  }

  /** Periodic work. */
  public ServerCron serverCron() {
    return serverCron;
  }

  /** The number of changes since the start. */
  public long changes() {
    return shards.changes();
  }

  /** Propagates every change to this follower from now on. */
  public void follow(ChangeLog.Follower follower) {
    changeFollowers(() -> changeLog.follow(follower));
  }

  /** Stops propagating changes to this follower. */
  public void unfollow(ChangeLog.Follower follower) {
    changeFollowers(() -> changeLog.unfollow(follower));
  }

  private void changeFollowers(Runnable change) {
    shards.lock(shards.all());
    try {
      change.run();
      conditions.update(ServerConditions.LOGGED, changeLog::isOn);
    } finally {
      shards.unlock(shards.all());
    }
  }

  /**
   * Begins a snapshot. Only one can run at a time.
   *
   * @param images makes the collector of keys and values
   * @param moment runs at the snapshot's point in time, under all locks: changes that are logged
   *     later are not in the snapshot
   */
  public <I extends Snapshot.Images> Snapshot<I> snapshot(
      SnapshotLimiter.Kind kind, Supplier<I> images, Runnable moment) {
    return snapshotLimiter.isRetry(kind)
        ? snapshotLimiter.withoutWrites(() -> beginSnapshot(kind, images, moment))
        : beginSnapshot(kind, images, moment);
  }

  private <I extends Snapshot.Images> Snapshot<I> beginSnapshot(
      SnapshotLimiter.Kind kind, Supplier<I> images, Runnable moment) {
    shards.lock(shards.all());
    try {
      if (snapshot != null) {
        throw new IllegalStateException("a snapshot is being taken");
      }
      Snapshot<I> begun =
          new Snapshot<>(
              shards,
              dataset.lruLfuClock(),
              images,
              snapshotLimiter.begin(kind),
              this::snapshotEnded);
      snapshot = begun;
      conditions.update(ServerConditions.SNAPSHOT, () -> true);
      changeLog.forceSelect();
      try {
        moment.run();
      } catch (RuntimeException | Error e) {
        begun.close();
        throw e;
      }
      return begun;
    } finally {
      shards.unlock(shards.all());
    }
  }

  private void snapshotEnded() {
    snapshot = null;
    conditions.update(ServerConditions.SNAPSHOT, () -> false);
  }

  public SnapshotLimiter snapshotLimiter() {
    return snapshotLimiter;
  }

  /** The progress of the running snapshot, for INFO. */
  public SnapshotProgress snapshotProgress() {
    return snapshotProgress;
  }

  /** The switches that DEBUG sets for tests of persistence. */
  public DebugSwitches debugSwitches() {
    return debugSwitches;
  }
}
