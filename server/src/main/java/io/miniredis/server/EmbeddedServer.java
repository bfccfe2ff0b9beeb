package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.acl.InitialUsers;
import io.miniredis.server.admin.ConsoleDeployment;
import io.miniredis.server.admin.ConsoleEngine;
import io.miniredis.server.admin.MonitoredEngine;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.MemberMode;
import io.miniredis.server.command.server.EmulatedVersion;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConnectionUri;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.client.CommandListener;
import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.engine.clock.CorrectedClock;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.faults.FaultCheck;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.replication.MasterLink;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.shutdown.ShutdownSequence;
import io.miniredis.server.testserver.ClockAdvancer;
import io.miniredis.server.testserver.TestControls;
import io.miniredis.server.testserver.journal.CommandJournal;
import io.miniredis.server.testserver.journal.JournalRecorder;
import io.miniredis.server.testserver.net.FaultInjector;
import io.miniredis.server.testserver.net.FaultTracker;
import io.miniredis.server.testserver.usage.ClientUsage;
import io.miniredis.server.tls.SelfSignedCertificate;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** A server in this JVM: builds the engine and its parts, and starts and stops them in order. */
final class EmbeddedServer implements MiniRedis {
  static final String DOWN = "the server is down: call bringUp() first";

  private final Engine engine;
  private final ServerParts parts;
  private final NetworkServer network;
  private final Persistence persistence;
  private final ShutdownSequence shutdownSequence;
  private final AdjustableClock time;
  private final ServerClock clock;
  private final ClientUsage usage;
  private final FaultTracker faultTracker;
  private final FaultInjector faultInjector;
  private final @Nullable CommandJournal journal;
  private final ServerReset serverReset;
  private final EmbeddedCommands embeddedCommands;
  private final Runnable onShutdown;
  private final Runnable onFailure;
  private final @Nullable ReplicationLag lag;
  private volatile boolean ready;
  private volatile @Nullable ServerSnapshot baseline;
  private long outages; // how many have ended; guarded by this
  private Data afterOutage = Data.KEEP; // guarded by this

  EmbeddedServer(Builder builder, @Nullable EmbeddedCluster cluster) {
    Config config = builder.config();
    if (builder.ownConfig) { // the standalone program logs them with their lines
      config
          .embeddedWarnings()
          .forEach(line -> LoggerFactory.getLogger(MiniRedis.class).warn(line));
    }
    boolean isMember = cluster != null || ClusterBootstrap.isWanted(config);
    if (isMember && !config.get(Settings.REPLICAOF).isEmpty()) {
      throw new ConfigException(
          "replicaof is not allowed for a node of a replication"
              + " group or a cluster: its role is decided by elections");
    }
    ClusterBootstrap.checkReplicationGroupPorts(config, isMember);
    if (config.isOn(Settings.CLUSTER_ENABLED)) {
      config.put(Settings.DATABASES, 1);
    }
    int loops = config.integer(Settings.IO_THREADS);
    onShutdown = builder.onShutdown;
    onFailure = builder.onFailure;
    HeapLimits heap =
        cluster == null ? builder.heapLimits : builder.heapLimits.dividedBy(cluster.size);
    time = cluster == null ? new AdjustableClock(builder.environment.clock()) : cluster.time;
    journal = cluster == null ? CommandJournal.of(config) : cluster.journal;
    usage = cluster == null ? new ClientUsage(config) : cluster.usage;
    Control control = new Control(cluster == null);
    engine =
        new Engine(
            config,
            builder.environment.withClock(
                isMember && cluster == null ? new CorrectedClock(time) : time),
            loops > 0 ? loops : heap.eventLoops(Runtime.getRuntime().availableProcessors()),
            config.integer(Settings.DATABASES),
            heap,
            control);
    if (!config.get(Settings.EMULATED_VERSION).isEmpty()) {
      engine.version().emulate(new EmulatedVersion(config, engine.commands()));
    }
    faultTracker = cluster == null ? new FaultTracker() : cluster.faultTracker;
    parts = ServerParts.around(engine, Disk.real());
    persistence = parts.persistence();
    lag =
        builder.master == null
            ? null
            : new ReplicationLag(parts.replication(), of(builder.master).parts.replication());
    AllCommands.define(parts, control);
    if (builder.hasWholeConfig) {
      engine.commands().buildAll(); // a server for production lets no client wait for classes
    }
    InitialUsers.load(config, engine.users());
    faultInjector = new FaultInjector(engine, usage);
    network = new NetworkServer(engine, config.get(Settings.TRANSPORT), faultInjector);
    shutdownSequence = new ShutdownSequence(parts, network);
    embeddedCommands =
        new EmbeddedCommands(
            engine,
            network.eventLoops().get(0),
            shutdownSequence::hasEnded,
            builder.seeds,
            persistence);
    ClockAdvancer clockAdvancer =
        cluster == null
            ? new ClockAdvancer(() -> List.of(engine), time, network::awaitQuiescence)
            : cluster.clockAdvancer;
    clock = new ServerClock(time, clockAdvancer);
    try {
      embeddedCommands.seed();
      parts.replication().prepare();
      startMonitoring();
      ServerState initial;
      if (isMember) {
        ServerState configured = ServerState.initial(engine);
        join(builder, cluster);
        initial = configured.withPortsOf(engine);
      } else {
        InitialUsers.warnIfRequirepassIsOverridden(config, engine.users());
        open(builder);
        initial = ServerState.initial(engine);
      }
      serverReset =
          new ServerReset(
              engine,
              initial,
              clockAdvancer,
              network::awaitQuiescence,
              embeddedCommands,
              parts.persistence(),
              parts.scripting(),
              parts.cluster(),
              parts.replication());
      parts.replication().start();
      persistence.backupScheduler().start(parts.cluster().get().backupSource());
      if (lag != null) {
        lag.catchUp();
      }
      ready = true;
      network.accept();
    } catch (IOException e) {
      shutdownSequence.close();
      throw new UncheckedIOException(FileErrors.describe(e), e);
    } catch (RuntimeException | Error e) {
      shutdownSequence.close();
      throw e;
    }
  }

  /** The server itself, or the one that is a node now. */
  static EmbeddedServer of(MiniRedis server) {
    return server instanceof EmbeddedNode node ? node.server() : (EmbeddedServer) server;
  }

  /**
   * Joins the group, and listens. A member with fixed ports may have a snapshot to load, so its
   * console starts first. When that load begins, the node has its users.
   */
  private void join(Builder builder, @Nullable EmbeddedCluster cluster) throws IOException {
    CountDownLatch joined = new CountDownLatch(1);
    boolean loadsFirst = cluster == null && !builder.freePort && !builder.freeTlsPort;
    parts
        .cluster()
        .onJoin(
            () -> {
              ConsoleDeployment.answerOthers(
                  Objects.requireNonNull(MemberMode.node(parts)), parts, network);
              joined.countDown();
              if (loadsFirst) {
                ClusterBootstrap.listenBeforeLoad(parts, network);
              }
            });
    if (loadsFirst) {
      network.prepareTls();
      startConsole(builder.freeConsolePort, joined);
    }
    ClusterBootstrap.open(parts, network, builder, cluster);
    builder.onListening.accept(this);
    if (!loadsFirst) {
      startConsole(builder.freeConsolePort, new CountDownLatch(0));
    }
  }

  /** Listens, and loads the data. */
  private void open(Builder builder) throws IOException {
    boolean keepsData = builder.keepsData();
    if (keepsData) { // as the standalone server does, which alone handles signals
      shutdownSequence.refuseFailover();
      persistence.prepare();
    } else {
      persistence.startTemporary(builder.isSet(Settings.SAVE));
    }
    network.delayAccepting();
    network.listen(builder.freePort, builder.freeTlsPort);
    startConsole(builder.freeConsolePort, new CountDownLatch(0));
    if (keepsData) {
      network.acceptIfLoadingTakesLong();
    }
    builder.onListening.accept(this);
    if (keepsData) {
      persistence.start();
    }
  }

  /** Starts the HTTP endpoint if it is on. No class of it is loaded otherwise. */
  private void startMonitoring() throws IOException {
    if (engine.config().integer(Settings.METRICS_PORT) != 0) {
      shutdownSequence.endWith(new MonitoredEngine(parts, network, this::unavailability).serve());
    }
  }

  /** Starts the console if it is on. No class of it is loaded otherwise. */
  private void startConsole(boolean freePort, CountDownLatch takesClients) throws IOException {
    if (freePort || engine.config().integer(Settings.CONSOLE_PORT) != 0) {
      ConsoleDeployment nodes = new ConsoleDeployment(parts, network, takesClients);
      shutdownSequence.endWith(new ConsoleEngine(engine, network, nodes, journal).serve()::close);
    }
  }

  private @Nullable String unavailability() {
    if (shutdownSequence.isUnderWay()) {
      return "shutting down";
    }
    if (network.isSuspended()) {
      return "stopped";
    }
    ClusterNode node = MemberMode.node(parts);
    String alarm = node == null ? null : node.alarms().describe();
    if (alarm != null) {
      return alarm;
    }
    String stall = ready && node != null ? node.health().unreadiness() : null;
    if (stall != null) {
      return stall;
    }
    if (ready && node != null && !node.hasLeader()) {
      return "no master";
    }
    if (ready && node != null && !node.isCaughtUp()) {
      return "catching up";
    }
    MasterLink link = parts.replication().link();
    if (ready && link != null && (!link.hasBeenUp() || engine.loading().isOn())) {
      return "catching up";
    }
    return ready ? null : "starting";
  }

  @Override
  public int port() {
    return network.port();
  }

  @Override
  public String host() {
    return ConnectionUri.host(engine.config());
  }

  @Override
  public String uri() {
    if (port() == 0 && tlsPort() == 0 && engine.config().get(Settings.UNIXSOCKET).isEmpty()) {
      throw new IllegalStateException(
          "the server has no port and no Unix socket, so it has no URI: call port(0) on the builder"
              + " for a free port");
    }
    return ConnectionUri.of(engine.config(), port(), tlsPort());
  }

  @Override
  public String consoleUri() {
    if (engine.config().integer(Settings.CONSOLE_PORT) == 0) {
      throw new IllegalStateException("the server has no console: call console() on the builder");
    }
    return ConsoleEngine.uri(engine, network);
  }

  @Override
  public void reset(Connections connections) {
    Objects.requireNonNull(connections, "connections");
    requireSingle("reset()");
    ServerSnapshot target = baseline;
    if (target == null) {
      resetNode(connections);
    } else {
      restoreNode(connections, target.nodes.get(0));
    }
  }

  void resetNode(Connections connections) {
    requireRunning();
    faults().clear();
    engine.randomness().restart();
    serverReset.reset(connections);
    clearJournal();
  }

  private void clearJournal() {
    if (journal != null) {
      journal.clear();
    }
  }

  @Override
  public ServerSnapshot snapshot() {
    requireSingle("snapshot()");
    return new ServerSnapshot(List.of(captureNode(true)), List.of(), ServerSnapshot.SINGLE);
  }

  ServerState captureNode(boolean withData) {
    requireRunning();
    network.awaitQuiescence();
    String refusal = withData ? engine.readGate().refusal() : null;
    if (refusal != null) {
      throw new IllegalStateException(
          "a server that may not serve reads has no snapshot: " + refusal);
    }
    return ServerState.of(engine, withData, parts.scripting());
  }

  @Override
  public void restore(ServerSnapshot snapshot) {
    requireSingle("restore(snapshot)");
    requireFits(snapshot);
    restoreNode(Connections.KEEP, snapshot.nodes.get(0));
  }

  void restoreNode(Connections connections, ServerState state) {
    requireRunning();
    faults().clear();
    engine.randomness().restart();
    serverReset.restore(connections, state);
    clearJournal();
  }

  @Override
  public void setBaseline(ServerSnapshot snapshot) {
    requireSingle("setBaseline(snapshot)");
    requireFits(snapshot);
    baseline = snapshot;
  }

  @Override
  public Optional<ServerSnapshot> baseline() {
    return Optional.ofNullable(baseline);
  }

  private void requireFits(ServerSnapshot snapshot) {
    snapshot.requireShape(ServerSnapshot.SINGLE);
    snapshot.nodes.get(0).requireFits(engine);
  }

  private void requireNoMember() {
    if (engine.cluster() != null) {
      throw new IllegalStateException(
          "a server with cluster-enabled or cluster-nodes has no outages: stop() it, or use a node"
              + " of MiniRedis.cluster(n) or MiniRedis.replicationGroup(n)");
    }
  }

  private void requireSingle(String method) {
    if (engine.cluster() != null) {
      throw new IllegalStateException(
          parts.cluster().get().hasSlots()
              ? "this server is a node of a cluster: call EmbeddedCluster." + method
              : "this server is a node of a replication group: call EmbeddedReplicationGroup."
                  + method);
    }
  }

  @Override
  public void takeDown() {
    takeDown(faultTracker);
  }

  private synchronized void takeDown(FaultTracker tracker) {
    requireNoMember();
    if (!isDown()) {
      requireRunning();
      network.suspend(faultInjector.expectClientInOutage(tracker));
      serverReset.disconnectClients();
      engine.pausedCommands().begin(Long.MAX_VALUE, false);
    }
  }

  /** Begins an outage that ends by itself, after a real time. */
  synchronized void takeDownFor(long millis, Data data, FaultTracker tracker) {
    takeDown(tracker);
    afterOutage = data;
    long outage = outages;
    network.schedule(() -> engine.scheduler().background().execute(() -> end(outage)), millis);
  }

  private synchronized void end(long outage) {
    try {
      if (outage == outages) {
        endOutage();
      }
    } catch (UncheckedIOException e) {
      LoggerFactory.getLogger(MiniRedis.class).error("The outage cannot end: {}", e.getMessage());
    }
  }

  /** Ends an outage as its start has asked for; returns whether there was one. */
  synchronized boolean endOutage() {
    boolean wasDown = isDown();
    if (wasDown) {
      bringUp(afterOutage);
    }
    return wasDown;
  }

  @Override
  public synchronized void bringUp(Data data) {
    Objects.requireNonNull(data, "data");
    requireNoMember();
    if (!isDown()) {
      requireRunning();
      throw new IllegalStateException("the server is running");
    }
    try {
      network.resume(
          () -> {
            engine.pausedCommands().end();
            serverReset.restart(data);
            faultInjector.outageEnded();
          });
      outages++;
      afterOutage = Data.KEEP;
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.describe(e), e);
    }
  }

  @Override
  public boolean isRunning() {
    return !shutdownSequence.hasEnded() && !network.isSuspended();
  }

  @Override
  public boolean isDown() {
    return !shutdownSequence.hasEnded() && network.isSuspended();
  }

  @Override
  public Reply execute(int database, String... words) {
    return execute(database, Arrays.stream(words).map(word -> word.getBytes(UTF_8)).toList());
  }

  @Override
  public Reply execute(byte[]... words) {
    return execute(0, List.of(words));
  }

  private Reply execute(int database, List<byte[]> words) {
    requireRunning();
    Objects.checkIndex(database, engine.config().integer(Settings.DATABASES));
    return embeddedCommands.execute(database, words);
  }

  private void requireRunning() {
    if (shutdownSequence.hasEnded()) {
      throw new IllegalStateException("the server is closed");
    }
    if (network.isSuspended()) {
      throw new IllegalStateException(DOWN);
    }
  }

  @Override
  public ServerClock clock() {
    return clock;
  }

  @Override
  public ReplicationLag lag() {
    if (lag == null) {
      throw new IllegalStateException(
          parts.cluster().get().hasLog()
              ? "a node of a cluster or a replication group has no lag to control: call"
                  + " partition(node) to cut it off"
              : "the server has no master in this JVM: call replicaOf(master) on the builder");
    }
    return lag;
  }

  @Override
  public Faults faults() {
    return faults(faultTracker);
  }

  Faults faults(FaultTracker tracker) {
    return faultInjector.faults(tracker, shutdownSequence::hasEnded);
  }

  @Override
  public FaultCheck checkFaults() {
    return faultTracker.openCheck();
  }

  @Override
  public void assertUsed() {
    if (usage.isMissing()) {
      throw new AssertionError(
          "No client has ever connected to the test server." + ClientUsage.ADVICE);
    }
  }

  ClientUsage usage() {
    return usage;
  }

  @Override
  public Journal journal() {
    Journal all = Journal.of(journal, engine.commands(), usage);
    return engine.cluster() == null ? all : all.node(engine.identity().runId()::equals);
  }

  @Override
  public String report() {
    return keys() + (hasJournal() ? "\n" + journal() : "");
  }

  boolean hasJournal() {
    return journal != null;
  }

  String keys() {
    return new KeyListing(this::execute).text();
  }

  @Override
  public int blockedClients() {
    return engine.blockedClients().waiting();
  }

  @Override
  public int tlsPort() {
    return network.tlsPort();
  }

  @Override
  public String tlsUri() {
    if (tlsPort() == 0) {
      throw new IllegalStateException("the server has no TLS port: call tls() on the builder");
    }
    return ConnectionUri.of(engine.config(), 0, tlsPort());
  }

  @Override
  public SSLContext sslContext() {
    return certificate().clientContext();
  }

  @Override
  public TrustManagerFactory trustManagerFactory() {
    return certificate().trustManagerFactory();
  }

  @Override
  public String certificatePem() {
    return certificate().pem();
  }

  private SelfSignedCertificate certificate() {
    Config config = engine.config();
    if (!config.isOn(Settings.TLS_SELF_SIGNED) || !config.get(Settings.TLS_CERT_FILE).isEmpty()) {
      throw new IllegalStateException(
          "the server has no self-signed certificate: call tls() on the builder, without tls-cert-file");
    }
    return SelfSignedCertificate.ofThisJvm();
  }

  /** The access of the engine and of TEST.* to the whole server. */
  private final class Control implements ServerControl, Supplier<TestControls> {
    private final boolean hasOwnClock;
    private final AtomicReference<@Nullable TestControls> controls = new AtomicReference<>();

    Control(boolean hasOwnClock) {
      this.hasOwnClock = hasOwnClock;
    }

    @Override
    public TestControls get() {
      if (!ready) {
        throw new IllegalStateException("the server is still starting");
      }
      if (controls.get() == null) {
        controls.compareAndSet(null, new ServerTestControls(EmbeddedServer.this, hasOwnClock));
      }
      return Objects.requireNonNull(controls.get());
    }

    @Override
    public CommandListener commandListener(String runId, CommandTable commands) {
      return journal == null
          ? CommandListener.NONE
          : new JournalRecorder(runId, commands, journal, usage);
    }

    @Override
    public AdjustableClock adjustableClock() {
      return time;
    }

    @Override
    public int port() {
      return network.port();
    }

    @Override
    public int tlsPort() {
      return network.tlsPort();
    }

    @Override
    public Thread mainThread() {
      return network.mainThread();
    }

    @Override
    public String transport() {
      return network.transport();
    }

    @Override
    public boolean shutDown(Collection<String> options) {
      return EmbeddedServer.this.shutDown(options);
    }

    @Override
    public boolean abortShutdown() {
      return shutdownSequence.abort();
    }

    @Override
    public long shutdownInMillis() {
      return shutdownSequence.remainingMillis();
    }

    @Override
    public void fail() {
      engine
          .scheduler()
          .background("mini-redis-failure")
          .execute(
              () -> {
                shutdownSequence.close();
                onFailure.run();
              });
    }
  }

  void awaitQuiescence() {
    network.awaitQuiescence();
  }

  ServerParts parts() {
    return parts;
  }

  Engine engine() {
    return engine;
  }

  NetworkServer network() {
    return network;
  }

  /** The number of threads that run commands. */
  int eventLoops() {
    return engine.dispatchers().size();
  }

  /** The Netty transport: epoll or nio. */
  String transport() {
    return network.transport();
  }

  @Override
  public void close() {
    if (!shutdownSequence.close()) {
      String message = "Not all data of the server could be saved";
      throw new UncheckedIOException(message, new IOException(message));
    }
  }

  /**
   * Shuts the server down as the command SHUTDOWN and signals do: pauses writes, waits for replicas
   * that lag, saves the data if so configured, closes the server, and runs the action of {@link
   * Builder#onShutdown}, or of {@link Builder#onFailure} if not all data could be written.
   *
   * @param options words of the settings {@code shutdown-on-sigterm} and {@code
   *     shutdown-on-sigint}: save, nosave, now, force
   * @return false if the data could not be saved and {@code force} is missing, or if SHUTDOWN ABORT
   *     has ended the wait: the server runs on
   */
  boolean shutDown(Collection<String> options) {
    return shutdownSequence.shutDown(options, onShutdown, onFailure);
  }

  @Override
  public String toString() {
    return describe(isDown());
  }

  /** The address without the password, and the state unless the server runs. */
  String describe(boolean down) {
    int port = port() == 0 ? tlsPort() : port();
    return "Mini-Redis "
        + (port == 0 ? "without a TCP port" : "at " + ConnectionUri.authority(host(), port))
        + (down ? " (down)" : isRunning() ? "" : " (stopped)");
  }
}
