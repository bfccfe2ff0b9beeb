package io.miniredis.server.cluster.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.miniredis.server.acl.InitialUsers;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.cluster.slots.MigrationTask;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.ConfigFile;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.client.ClusterRouting.Access;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Environment;
import io.miniredis.server.engine.clock.MemberClock;
import io.miniredis.server.engine.clock.SimulatedScheduler;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.net.SimulatedTransport;
import io.miniredis.server.persistence.CrashingDisk;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.backup.BackupManifest.Origin;
import io.miniredis.server.persistence.backup.BackupWriter;
import io.miniredis.server.persistence.backup.PendingRestore;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A machine with a disk and a clock, on which a real server may run. */
final class SimulatedNode {

  private static final int DATABASES = 4;

  /** One run of the server, from its start to its crash. */
  record Server(
      SimulatedScheduler.Host host,
      Engine engine,
      ClusterNode cluster,
      SimulatedLog log,
      SimulatedBus bus,
      SimulatedTransport transport,
      Persistence persistence,
      SimulatedCache cache) {}

  final SimulatedGroup group;
  final NodeAddress address;
  final SimulatedLog.Storage storage;

  /** The open connections. */
  final List<SimulatedClient> clients = new ArrayList<>();

  /** The heap size for the next start. */
  long heapBytes = 64 << 20;

  /** Settings for the next start, in addition to those of the {@link Simulation.Shape}. */
  Map<String, String> settings = Map.of();

  /** The file that the next start reads first, and that CONFIG REWRITE writes. */
  @Nullable Path configFile;

  /** The users of a backup without keys, which the next start finds restored in its directory. */
  @Nullable List<String> usersOfRestore;

  private final Simulation simulation;
  private final Deque<SimulatedClient> pool = new ArrayDeque<>();
  private @Nullable Server server;
  private byte @Nullable [] snapshotFile;
  private int starts;
  private long skewMillis;
  private long stepMillis;
  private long suspendedNanos;

  SimulatedNode(Simulation simulation, SimulatedGroup group, NodeAddress address) {
    this.simulation = simulation;
    this.group = group;
    this.address = address;
    storage = new SimulatedLog.Storage(group, address);
  }

  boolean isRunning() {
    return server != null;
  }

  /** Whether the task that is running belongs to this node's server. */
  boolean runsNow() {
    return server != null && server.host.isCurrent();
  }

  Server server() {
    return requireNonNull(server, "the node does not run");
  }

  /** Starts the server as {@code Server.start} does, unless it is already running. */
  void start() {
    if (server != null) {
      return;
    }
    simulation.trace.add(address, "starts");
    SimulatedScheduler.Host host = simulation.scheduler.newHost();
    host.adjustClock(skewMillis + stepMillis);
    Config config = config();
    Environment environment =
        host.environment().withClock(new MemberClock(new MachineClock(host.clock())));
    int databases = simulation.shape.hasSlots() ? 1 : DATABASES;
    Engine engine =
        new Engine(
            config, environment, 1, databases, HeapLimits.ofEmbedded(heapBytes), new Control());
    CrashingDisk disk = new CrashingDisk();
    ServerParts parts = ServerParts.around(engine, disk);
    AllCommands.define(parts);
    InitialUsers.load(config, engine.users());
    SimulatedTransport transport = new SimulatedTransport(engine);
    SimulatedLog log = new SimulatedLog(simulation, group, address, storage, host, engine.shards());
    SimulatedBus bus = new SimulatedBus(simulation, address, host);
    try {
      if (snapshotFile != null) {
        try (var file = disk.append(parts.persistence().file())) {
          file.write(ByteBuffer.wrap(snapshotFile));
        }
      }
      if (usersOfRestore != null) {
        writeRestore(disk, parts.persistence().file(), usersOfRestore);
      }
      parts.persistence().useGroupLog(/* hasDirectory= */ true);
      SimulatedCache cache = new SimulatedCache(engine.memory().backlog());
      engine
          .memory()
          .backlog()
          .moveEverything(simulation.movesJobs && (address.port() + starts++) % 3 != 0);
      ClusterLayout layout =
          ClusterLayout.of(
              config, address.host(), List.of(address.port()), parts.persistence().initialData());
      ClusterNode cluster =
          MemberMode.join(
              parts,
              layout,
              (settings, self, members, tasks) -> new ClusterProvider.Services(log, bus));
      cluster.watch(engine, List.of(transport.eventLoop()));
      server = new Server(host, engine, cluster, log, bus, transport, parts.persistence(), cache);
    } catch (IOException e) {
      throw new AssertionError(address + " cannot start", e);
    }
  }

  private static void writeRestore(Disk disk, Path snapshot, List<String> users)
      throws IOException {
    BackupWriter backup =
        new BackupWriter(disk, snapshot.resolveSibling(PendingRestore.DIRECTORY), written -> {});
    try (var file = backup.snapshot()) {
      file.write(ByteBuffer.wrap(snapshotOf("")));
    }
    backup.configuration(users, Map.of());
    PendingRestore.mark(backup);
    backup.finish(Instant.EPOCH, "0.1.0", 0, Origin.SINGLE_SERVER);
  }

  private static byte[] snapshotOf(String entries) {
    return ("REDIS0011" + entries + "\377" + "\0".repeat(Long.BYTES)).getBytes(ISO_8859_1);
  }

  /**
   * Restarts the server with an RDB file that holds one key. The key must be shorter than 64 bytes.
   */
  void restartWithFile(String key, String value) {
    String entry = "\0" + (char) key.length() + key + (char) value.length() + value;
    snapshotFile = snapshotOf(entry);
    crash();
    start();
  }

  private Config config() {
    List<String> lines = new ArrayList<>();
    lines.add("port " + address.port());
    lines.add("cluster-announce-ip " + address.host());
    lines.add("cluster-nodes " + simulation.clusterNodes(this));
    lines.add(simulation.shape.hasSlots() ? "cluster-enabled yes" : "databases " + DATABASES);
    lines.add("enable-debug-command yes");
    lines.addAll(simulation.shape.settings());
    Config config = new Config(configFile);
    List<ConfigDirective> directives =
        new ArrayList<>(configFile == null ? List.of() : ConfigFile.read(configFile));
    for (String line : lines) {
      List<String> words = List.of(line.split(" "));
      directives.add(new ConfigDirective("test", words.getFirst(), words.subList(1, words.size())));
    }
    settings.forEach(
        (name, value) -> directives.add(new ConfigDirective("test", name, List.of(value))));
    config.load(directives);
    return config;
  }

  /** Kills the server, if it runs. */
  void crash() {
    if (server != null) {
      simulation.trace.add(address, "crashes");
      server.log.close();
      server.bus.close();
      server.host.crash();
      server.cache.delete();
      server = null;
      simulation.network.paused.remove(address);
      List.copyOf(clients).forEach(SimulatedClient::closed);
    }
  }

  /** Stops the process, as SIGSTOP does, if it runs. */
  void pause() {
    if (server != null && simulation.network.paused.add(address)) {
      simulation.trace.add(address, "pauses");
      server.host.pause();
    }
  }

  /** Pauses it as a virtual machine, whose monotonic clock stands still, and resumes it. */
  void suspendFor(long millis) {
    pause();
    simulation.runFor(millis);
    suspendedNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    resume();
  }

  void resume() {
    if (simulation.network.paused.remove(address)) {
      simulation.trace.add(address, "resumes");
      server().host.resume();
    }
  }

  /**
   * Blocks all work that needs the shard locks, as an endless command does. Raft, the bus and the
   * control loop keep running. Returns an action that ends the fault.
   */
  Runnable freeze() {
    return server == null
        ? () -> {}
        : server.host.freeze("event-loop", "applier", "mini-redis-cluster-locks");
  }

  /** Sets the time of day of the machine, as a difference from the true one. */
  void skewClock(long millis) {
    simulation.trace.add(address, "has a clock that is off by", millis);
    if (server != null) {
      server.host.adjustClock(millis - skewMillis);
    }
    skewMillis = millis;
  }

  /** Steps the clock of the machine for good, as an administrator or NTP does. */
  void stepClock(long millis) {
    simulation.trace.add(address, "has its clock stepped by", millis);
    if (server != null) {
      server.host.adjustClock(millis);
    }
    stepMillis += millis;
  }

  /** Whether the node is running and considers itself the leader. */
  boolean leads() {
    return server != null && server.cluster.leads();
  }

  /** Whether the node considers itself the leader that accepts writes to this slot. */
  boolean serves(int slot) {
    return server != null
        && server.cluster.leads()
        && requireNonNull(server.engine.cluster()).refusal(slot, Access.WRITE, false) == null;
  }

  /** Whether it has keys of another shard's slot, which it is importing or has yet to delete. */
  boolean hides(int slot) {
    return server().cluster.hiddenSlots().contains(slot);
  }

  /** Whether a slot is changing its owner, to or from this leader. */
  boolean isHandingOverSlots() {
    return server().cluster.migrations().stream()
        .filter(MigrationTask::isActive)
        .anyMatch(task -> List.of("handoff", "takeover").contains(task.describe().get("state")));
  }

  /** Why it is not a healthy member; null if it is one. */
  @Nullable String whyNotReady() {
    ClusterNode node = server().cluster;
    String alarm = node.alarms().describe();
    if (alarm != null) {
      return this + " has the " + alarm;
    } else if (node.health().whyNotReady() != null) {
      return this + ": " + node.health().whyNotReady();
    } else if (!node.hasLeader()) {
      return this + " has no leader";
    } else if (!node.isCaughtUp() || !node.hasReportedFiles()) {
      return this + " has not caught up";
    }
    return node.isUp() ? null : this + " sees the cluster as down";
  }

  SimulatedClient connect() {
    return new SimulatedClient(simulation, this);
  }

  /** Sends a pipeline on a pooled connection. A lost reply is {@link SimulatedClient#CLOSED}. */
  void send(List<String> commands, Consumer<List<String>> onReplies) {
    pool.removeIf(client -> !client.isOpen());
    SimulatedClient client = pool.isEmpty() ? connect() : pool.pop();
    client.send(
        commands,
        replies -> {
          pool.push(client);
          onReplies.accept(replies);
        });
  }

  void send(String command, Consumer<String> onReply) {
    send(List.of(command), replies -> onReply.accept(replies.getFirst()));
  }

  /** Runs the simulation until a new client has the replies to commands, and returns the last. */
  String call(String... commands) {
    SimulatedClient client = connect();
    String reply = client.call(commands);
    client.disconnect();
    return reply;
  }

  @Override
  public String toString() {
    return Integer.toString(address.port());
  }

  private final class MachineClock implements Clock {
    private final Clock host;

    MachineClock(Clock host) {
      this.host = host;
    }

    @Override
    public long millis() {
      return host.millis();
    }

    @Override
    public long micros() {
      return host.micros();
    }

    @Override
    public long nanos() {
      return host.nanos() - suspendedNanos;
    }
  }

  private final class Control implements ServerControl {
    @Override
    public int port() {
      return address.port();
    }

    @Override
    public String transport() {
      return "simulated";
    }

    @Override
    public boolean shutDown(Collection<String> options) {
      return false;
    }

    @Override
    public void fail() {
      simulation.fail(address.port() + " has exited");
    }
  }
}
