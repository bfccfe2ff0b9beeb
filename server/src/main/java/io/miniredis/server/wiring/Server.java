package io.miniredis.server.wiring;

import static java.util.Objects.requireNonNull;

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
import io.miniredis.server.engine.blocking.StreamHooks;
import io.miniredis.server.engine.client.CommandListener;
import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.engine.clock.MemberClock;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.net.ConnectionInterceptor;
import io.miniredis.server.net.EventLoopCount;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.FencedDisk;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.shutdown.ShutdownSequence;
import io.miniredis.server.testserver.EmbeddedCommands;
import io.miniredis.server.testserver.ServerState;
import io.miniredis.server.testserver.StreamListeners;
import io.miniredis.server.testserver.TestContext;
import io.miniredis.server.testserver.TestControls;
import io.miniredis.server.testserver.TestSupport;
import io.miniredis.server.testserver.net.FaultInjector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Assembles and starts a server. The standalone program, an embedded server and the nodes of an
 * embedded cluster all begin at {@link #start}, and differ only in their {@link StartOptions}.
 *
 * <p>{@link NetworkServer} accepts the connections, and {@link ShutdownSequence} stops the server.
 */
public final class Server implements ServerControl, AutoCloseable {
  private final StartOptions options;
  private final TestContext testContext;
  private final Engine engine;
  private final ServerParts parts;
  private final ConnectionInterceptor interceptor;
  private final NetworkServer network;
  private final ShutdownSequence shutdown;
  private final Readiness readiness;
  private final AtomicReference<@Nullable TestControls> testControls = new AtomicReference<>();
  private volatile @Nullable TestSupport testSupport;

  /**
   * Starts a server, and returns when it serves clients. A failed start leaves no threads, ports or
   * locks behind.
   *
   * @param options for this server alone, which changes their settings
   * @throws ConfigException if the options are invalid
   * @throws UncheckedIOException if the server cannot listen, or cannot load its data
   */
  public static Server start(StartOptions options) {
    configure(options);
    Server server = new Server(options); // the engine, its commands, and the event loops
    try {
      server.loadUsers();
      server.loadData(); // with the ports bound, so that a long load can reply LOADING
      server.startReplicationAndBackups();
      server.acceptClients();
      return server;
    } catch (IOException e) {
      server.shutdown.close();
      throw new UncheckedIOException(FileErrors.describe(e), e);
    } catch (RuntimeException | Error e) {
      server.shutdown.close();
      throw e;
    }
  }

  private static void configure(StartOptions options) {
    options.validate();
    if (options.isEmbedded) { // the standalone program logs them with their lines
      for (String warning : options.config.embeddedWarnings()) {
        LoggerFactory.getLogger(Server.class).warn(warning);
      }
    }
    if (options.config.isOn(Settings.CLUSTER_ENABLED)) {
      options.config.put(Settings.DATABASES, 1);
    }
    if (options.keepsData() && !options.isMember()) {
      options.config.applyAppendOnlyDefault();
    }
  }

  private Server(StartOptions options) {
    this.options = options;
    testContext = options.cluster == null ? newTestContext() : options.cluster.testContext();
    engine = newEngine();
    parts = ServerParts.around(engine, new FencedDisk(Disk.real(), engine.tasks()));
    AllCommands.define(parts, this::testControls);
    if (options.hasWholeConfig) {
      engine.commands().buildAll(); // a server for production lets no client wait for classes
    }
    interceptor =
        options.supportsTests()
            ? new FaultInjector(engine, testContext.usage())
            : new ConnectionInterceptor.None();
    network = new NetworkServer(engine, options.config.get(Settings.TRANSPORT), interceptor);
    shutdown = new ShutdownSequence(parts, network);
    readiness = new Readiness(parts, network, shutdown);
  }

  private TestContext newTestContext() {
    return TestContext.of(
        options.config,
        options.environment.clock(),
        () -> List.of(engine),
        () -> network.awaitQuiescence());
  }

  private Engine newEngine() {
    Config config = options.config;
    HeapLimits heap = options.heapLimits;
    int loops = config.integer(Settings.IO_THREADS);
    boolean hasRemotePeers = options.isMember() && options.cluster == null;
    Engine created =
        new Engine(
            config,
            options.environment.withClock(
                hasRemotePeers ? new MemberClock(testContext.time()) : testContext.time()),
            EventLoopCount.choose(loops, heap),
            config.integer(Settings.DATABASES),
            heap,
            this);
    if (!config.get(Settings.EMULATED_VERSION).isEmpty()) {
      created.version().emulate(new EmulatedVersion(config, created.commands()));
    }
    return created;
  }

  private void loadUsers() {
    InitialUsers.load(options.config, engine.users());
    InitialUsers.checkRequirepass(options.config, engine.users(), options.isMember());
  }

  /** Loads the seed files, the server's own files, or the log of its group. */
  private void loadData() throws IOException {
    EmbeddedCommands commands =
        new EmbeddedCommands(
            engine,
            network.eventLoops().get(0),
            shutdown::hasEnded,
            options.seeds,
            parts.persistence());
    commands.seed();
    parts.replication().prepare();
    startMonitoring();
    ServerState initial = options.isMember() ? joinGroup() : openFiles();
    if (interceptor instanceof FaultInjector faults) {
      testSupport =
          new TestSupport(
              parts, network, testContext, faults, commands, initial, shutdown::hasEnded);
    }
  }

  /** Returns the state that a reset restores. */
  private ServerState joinGroup() throws IOException {
    ServerState configured = ServerState.initial(engine);
    new ClusterBootstrap(this, options).start();
    return configured.withPortsOf(engine);
  }

  /** Returns the state that a reset restores. */
  private ServerState openFiles() throws IOException {
    Persistence persistence = parts.persistence();
    if (options.keepsData()) {
      shutdown.refuseFailover();
      persistence.prepare();
      listen();
      network.acceptIfLoadingTakesLong();
      options.onListening.accept(this);
      persistence.start();
    } else {
      persistence.startTemporary(options.isSet(Settings.SAVE));
      listen();
      options.onListening.accept(this);
    }
    return ServerState.initial(engine);
  }

  private void listen() throws IOException {
    network.delayAccepting();
    network.listen(options.freePort, options.freeTlsPort);
    startConsole(new CountDownLatch(0));
  }

  private void startReplicationAndBackups() throws IOException {
    parts.replication().start();
    parts.persistence().backupScheduler().start(parts.cluster().get().backupSource());
    options.onLoaded.accept(this);
  }

  private void acceptClients() {
    readiness.markStarted();
    network.accept();
  }

  /** Starts the ports for health checks and metrics that are on. Others load no classes. */
  private void startMonitoring() throws IOException {
    if (options.onHealthPort != null) {
      options.onHealthPort.accept(network.listenForHealthChecks(readiness::whyUnhealthy));
    }
    if (engine.config().integer(Settings.METRICS_PORT) != 0) {
      shutdown.endWith(new MonitoredEngine(parts, network, readiness::whyNotReady).serve());
    }
  }

  /** Starts the console if it is on. No class of it is loaded otherwise. */
  void startConsole(CountDownLatch takesClients) throws IOException {
    if (options.freeConsolePort || engine.config().integer(Settings.CONSOLE_PORT) != 0) {
      ConsoleDeployment nodes = new ConsoleDeployment(parts, network, takesClients);
      shutdown.endWith(
          new ConsoleEngine(engine, network, nodes, testContext.journal()).serve()::close);
    }
  }

  public ServerParts parts() {
    return parts;
  }

  public Engine engine() {
    return engine;
  }

  public NetworkServer network() {
    return network;
  }

  /** The number of threads that run commands. */
  public int eventLoops() {
    return engine.dispatchers().size();
  }

  /** False during a simulated outage, and after the server has stopped. */
  public boolean isRunning() {
    return !shutdown.hasEnded() && !network.isSuspended();
  }

  /** The URI for clients. */
  public String uri() {
    if (port() == 0 && tlsPort() == 0 && engine.config().get(Settings.UNIXSOCKET).isEmpty()) {
      throw new IllegalStateException(
          "the server has no port and no Unix socket, so it has no URI: call port(0) on the builder"
              + " for a free port");
    }
    return ConnectionUri.of(engine.config(), port(), tlsPort());
  }

  /**
   * Resets, faults and the like. Only an embedded server and one with TEST.* commands have them.
   */
  public TestSupport testSupport() {
    if (!readiness.hasStarted()) {
      throw new IllegalStateException("the server is still starting");
    }
    return requireNonNull(testSupport, "the server does not support tests");
  }

  private TestControls testControls() {
    if (testControls.get() == null) {
      testControls.compareAndSet(
          null, new TestControls(testSupport(), options.cluster == null, this::hasPeers));
    }
    return requireNonNull(testControls.get());
  }

  private boolean hasPeers() {
    ClusterNode node = MemberMode.node(parts);
    return node != null && node.topology().nodes().size() > 1;
  }

  @Override
  public @Nullable StreamHooks streamHooks() {
    return options.supportsTests() ? new StreamListeners() : null;
  }

  @Override
  public CommandListener commandListener(String runId, CommandTable commands) {
    return testContext.recorder(runId, commands);
  }

  @Override
  public AdjustableClock adjustableClock() {
    return testContext.time();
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
  public boolean shutDown(Collection<String> flags) {
    return shutdown.shutDown(flags, options.onShutdown, options.onFailure);
  }

  @Override
  public boolean abortShutdown() {
    return shutdown.abort();
  }

  @Override
  public long shutdownInMillis() {
    return shutdown.remainingMillis();
  }

  @Override
  public void fail() {
    engine
        .scheduler()
        .background("mini-redis-failure")
        .execute(() -> {
          shutdown.close();
          options.onFailure.run();
        });
  }

  /** Stops the server, and throws {@link UncheckedIOException} if not all data could be saved. */
  @Override
  public void close() {
    if (!shutdown.close()) {
      String message = "Not all data of the server could be saved";
      throw new UncheckedIOException(message, new IOException(message));
    }
  }
}
