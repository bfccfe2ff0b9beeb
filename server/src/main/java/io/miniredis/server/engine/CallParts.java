package io.miniredis.server.engine;

import io.miniredis.server.config.Config;
import io.miniredis.server.engine.blocking.ObservedKeys;
import io.miniredis.server.engine.blocking.WatchedKeys;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.client.CommandListener;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.keyspace.CachedSettings;
import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.keyspace.LoadingState;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.stats.ErrorStats;
import io.miniredis.server.engine.stats.MonitorClients;
import io.miniredis.server.pubsub.PubSub;
import io.miniredis.server.value.ValueLimits;
import java.util.function.Function;
import java.util.function.IntSupplier;

/** The parts of the engine that a {@link Call} and its helpers use. All event loops share them. */
record CallParts(
    Function<String, ?> extensionStates,
    Config config,
    CachedSettings settings,
    ValueLimits limits,
    ServerConditions conditions,
    Clock clock,
    Scheduler scheduler,
    MonotonicMillis monotonicMillis,
    Shards shards,
    Databases databases,
    LoadingState loading,
    MemoryBudget memory,
    KeyChanges keyChanges,
    ChangeLog changeLog,
    ObservedKeys observedKeys,
    WatchedKeys watchedKeys,
    PubSub pubsub,
    MonitorClients monitorClients,
    CommandListener commandListener,
    VersionGate version,
    IntSupplier featureVersion,
    Randomness randomness,
    ErrorStats errors,
    LinkPermissions.Authority authority) {}
