package io.miniredis.server.testserver;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.stats.CommandTotals;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.testserver.journal.CommandJournal;
import io.miniredis.server.testserver.journal.JournalView;
import io.miniredis.server.testserver.net.FaultInjector;
import io.miniredis.server.testserver.net.FaultTracker;
import io.miniredis.server.value.PinnedValue;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a test does to one started server, through the Java API or the TEST.* commands: resets,
 * snapshots, outages, faults, and commands without a client. {@code MiniRedis} specifies them.
 *
 * <p>Thread-safe. Event loops must not call it, since it waits for them.
 */
public final class TestSupport {
  private static final List<String> RECONFIGURING =
      List.of("CONFIG SET", "ACL SETUSER", "ACL DELUSER", "ACL LOAD");

  private final ServerParts parts;
  private final Engine engine;
  private final NetworkServer network;
  private final TestContext context;
  private final FaultInjector faultInjector;
  private final EmbeddedCommands commands;
  private final BooleanSupplier hasStopped;
  private final ServerReset serverReset;
  private final Outage outage;
  private volatile @Nullable ServerState baseline;

  /**
   * @param initial the state that a reset returns to, unless there is a baseline
   */
  public TestSupport(
      ServerParts parts,
      NetworkServer network,
      TestContext context,
      FaultInjector faultInjector,
      EmbeddedCommands commands,
      ServerState initial,
      BooleanSupplier hasStopped) {
    this.parts = parts;
    this.network = network;
    this.context = context;
    this.faultInjector = faultInjector;
    this.commands = commands;
    this.hasStopped = hasStopped;
    engine = parts.engine();
    serverReset =
        new ServerReset(
            parts, initial, context.clockAdvancer(), network::awaitQuiescence, commands);
    outage = new Outage(engine, network, context.usage(), serverReset, hasStopped);
  }

  public TestContext context() {
    return context;
  }

  public Outage outage() {
    return outage;
  }

  /** Whether the server is a node of a cluster or a replication group. */
  public boolean isMember() {
    return engine.cluster() != null;
  }

  boolean isMaster() {
    return !engine.conditions().has(ServerConditions.REPLICA);
  }

  /** The queues of all databases. */
  List<PinnedValue.Metrics> queues() {
    return engine.pinnedMetrics();
  }

  /** Returns to the baseline, or to the initial state if there is none. */
  public void reset(ConnectionPolicy connections) {
    restore(connections, baseline);
  }

  /** Returns to a state; null is the initial one. */
  public void restore(ConnectionPolicy connections, @Nullable ServerState state) {
    outage.requireRunning();
    faults(context.faultTracker()).clear();
    engine.randomness().restart();
    if (state == null) {
      serverReset.reset(connections);
    } else {
      serverReset.restore(connections, state);
    }
    CommandJournal journal = context.journal();
    if (journal != null) {
      journal.clear();
    }
  }

  /** Captures the current state. */
  public ServerState capture(boolean withData) {
    outage.requireRunning();
    network.awaitQuiescence();
    String refusal = withData ? engine.readGate().refusal() : null;
    if (refusal != null) {
      throw new IllegalStateException(
          "a server that may not serve reads has no snapshot: " + refusal);
    }
    return ServerState.of(engine, withData, parts.scripting());
  }

  /** A counter that rises with each change of data, settings or users, until the next reset. */
  public long changes() {
    long changes = engine.changes();
    CommandTotals stats = engine.commandStats();
    for (CommandTable.Row row : engine.commands().builtRows()) {
      if (RECONFIGURING.contains(row.spec().name())) {
        changes += stats.sum(part -> part.calls(row.id()));
      }
    }
    return changes;
  }

  /** Throws {@link IllegalArgumentException} if this server cannot take the state. */
  public void requireFits(ServerState state) {
    state.requireFits(engine);
  }

  public void setBaseline(ServerState state) {
    baseline = state;
  }

  public Optional<ServerState> baseline() {
    return Optional.ofNullable(baseline);
  }

  /** Runs a command, and returns its reply as {@code ReplyParser} does. */
  public @Nullable Object execute(int database, List<byte[]> words) {
    outage.requireRunning();
    Objects.checkIndex(database, engine.config().integer(Settings.DATABASES));
    return commands.execute(database, words);
  }

  /** The faults of this server. The open check of the tracker covers those that are set. */
  public Faults faults(FaultTracker tracker) {
    return faultInjector.faults(tracker, hasStopped);
  }

  /** The commands of all servers of the context. */
  public JournalView sharedJournal() {
    return JournalView.of(context.journal(), engine.commands(), context.usage());
  }

  /** The commands of this server. */
  public JournalView journal() {
    return isMember() ? sharedJournal().node(engine.identity().runId()::equals) : sharedJournal();
  }

  /** The keys and the last commands, for a person. */
  public String report() {
    return keys() + (context.journal() == null ? "" : "\n" + journal());
  }

  /** The keys, for a person. */
  public String keys() {
    return new KeyListing(this).text();
  }
}
