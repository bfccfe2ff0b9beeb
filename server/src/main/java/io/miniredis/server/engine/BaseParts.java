package io.miniredis.server.engine;

import io.miniredis.server.acl.Users;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.DebugSwitches;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.blocking.StreamHooks;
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
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.keyspace.CachedSettings;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.SnapshotProgress;
import io.miniredis.server.engine.keyspace.WriteRefusal;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.engine.stats.ErrorStats;
import io.miniredis.server.engine.stats.HotKeys;
import io.miniredis.server.engine.stats.ServerIdentity;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.engine.stats.SlowCommandRecorder;
import io.miniredis.server.engine.stats.UnblockedStats;
import io.miniredis.server.engine.tracking.KeyspaceNotifications;
import io.miniredis.server.pubsub.PubSub;
import io.miniredis.server.value.ValueLimits;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The parts of an engine that hold no keys: time, settings, users, clients and statistics. */
final class BaseParts {
  final Config config;
  final Environment environment;
  final ServerControl serverControl;
  final ServerConditions conditions = new ServerConditions();
  final CommandTable commands = new CommandTable();
  final Clock clock;
  final MonotonicMillis monotonicMillis;
  final TimerQueue timerQueue = new TimerQueue();
  final Downtime downtime;
  final LoadingState loading;
  final BusyScript busy;
  final ServerIdentity identity;
  final SettingReplication settingReplication;
  final Users users;
  final SessionRegistry sessionRegistry = new SessionRegistry();
  final PausedCommands pausedCommands = new PausedCommands(conditions);
  final OutputBufferLimiter outputBufferLimiter;
  final PubSub pubsub;
  final KeyspaceNotifications notifications;
  final ChangeLog changeLog = new ChangeLog();
  final Durability durability = new Durability(pausedCommands::release);
  final WriteRefusal writeRefusal;
  final ReadGate readGate;
  final AcrossGroups acrossGroups = new AcrossGroups();
  final SlowCommandRecorder slowCommandRecorder;
  final CommandListener commandListener;
  final @Nullable StreamHooks streamHooks;
  final VersionGate version = new VersionGate(conditions);
  final Randomness randomness;
  final HotKeys hotKeys;
  final ServerStats stats = new ServerStats();
  final ErrorStats errors;
  final UnblockedStats unblockedStats;
  final SnapshotProgress snapshotProgress = new SnapshotProgress();
  final DebugSwitches debugSwitches = new DebugSwitches();
  final ValueLimits limits = new ValueLimits();
  final CachedSettings settings;
  final AccessControl access;
  final Supplier<@Nullable ClusterRouting> cluster;

  BaseParts(
      Config config,
      Environment environment,
      int eventLoops,
      ServerControl serverControl,
      Supplier<@Nullable ClusterRouting> cluster) {
    this.serverControl = serverControl;
    this.config = config;
    this.environment = environment;
    this.cluster = cluster;
    clock = environment.clock();
    monotonicMillis = new MonotonicMillis(clock);
    downtime = new Downtime(monotonicMillis);
    loading = new LoadingState(conditions, downtime);
    busy = new BusyScript(timerQueue, clock, conditions);
    identity = new ServerIdentity(clock.uncorrected(clock.millis()), environment.entropy());
    settingReplication = new SettingReplication(config);
    users = new Users(config, new CommandTableCatalog(commands));
    Runnable revokeAdmissions = conditions::revokeAdmissions;
    users.afterChange(revokeAdmissions);
    config.afterChange(revokeAdmissions);
    outputBufferLimiter = new OutputBufferLimiter(config);
    pubsub = new PubSub(eventLoops);
    notifications = new KeyspaceNotifications(config, pubsub, conditions, cluster);
    pubsub.onChange(this::pubsubChanged);
    slowCommandRecorder = new SlowCommandRecorder(config, clock);
    commandListener = serverControl.commandListener(identity.runId(), commands);
    conditions.update(ServerConditions.LISTENING, () -> commandListener != CommandListener.NONE);
    streamHooks = serverControl.streamHooks();
    randomness = new Randomness(config, environment.random());
    hotKeys = new HotKeys(clock, environment.random(), conditions);
    writeRefusal = new WriteRefusal(config, conditions);
    readGate = new ReadGate(loading, writeRefusal, cluster);
    settings = CachedSettings.follow(config, limits);
    unblockedStats = new UnblockedStats(CommandTable.MAX_ROWS, settings);
    errors = new ErrorStats(stats.lazyFreed, config::loggable);
    access = new AccessControl(users, commands, sessionRegistry, stats, config, clock);
  }

  /** The active feature version; on a single server, the newest. */
  int featureVersion() {
    ClusterRouting group = cluster.get();
    return group == null ? FeatureVersion.newest() : group.featureVersion();
  }

  Ticker ticker() {
    return environment.scheduler().ticker();
  }

  Session newInternalSession() {
    return new Session(0, NoConnection.INSTANCE, users, clock.millis());
  }

  /** Whether keys may be evicted: not while a script runs long, data is loaded or writes pause. */
  boolean mayEvict() {
    return !busy.isOn()
        && !loading.isOn()
        && (!conditions.has(ServerConditions.FROZEN) || evictsAsReplica());
  }

  /** Whether the server is a replica that applies {@code maxmemory} itself, and is not paused. */
  boolean evictsAsReplica() {
    return !config.isOn(Settings.REPLICA_IGNORE_MAXMEMORY)
        && writeRefusal.followsMaster()
        && !conditions.has(ServerConditions.PAUSED);
  }

  private void pubsubChanged() {
    conditions.update(ServerConditions.SUBSCRIBED, () -> pubsub.subscribers() > 0);
    conditions.update(ServerConditions.OVERLOADED, pubsub::isOverloaded);
    if (!pubsub.isOverloaded()) {
      pausedCommands.release();
    }
  }
}
