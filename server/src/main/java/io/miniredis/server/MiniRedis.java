package io.miniredis.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.backport.Threads;
import io.miniredis.server.acl.InitialUsers;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.command.Commands;
import io.miniredis.server.command.server.EmulatedVersion;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.ConfigFile;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ServerControl;
import io.miniredis.server.engine.TestControls;
import io.miniredis.server.engine.clock.AdjustableClock;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.host.ClockAdvancer;
import io.miniredis.server.engine.journal.CommandJournal;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.stats.MiniRedisVersion;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.net.NettyWarmup;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.persistence.Persistence;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.replication.MasterLink;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.tls.SelfSignedCertificate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A running server, embedded in this JVM. Its threads are daemons; {@link #close} ends them and
 * closes every connection.
 */
public final class MiniRedis implements AutoCloseable {
  private final Engine engine;
  private final ServerParts parts;
  private final NetworkServer network;
  private final Persistence persistence;
  private final ShutdownSequence shutdownSequence;
  private final ServerClock clock;
  private final ServerReset serverReset;
  private final EmbeddedCommands embeddedCommands;
  private final Runnable onShutdown;
  private final Runnable onFailure;
  private final @Nullable ReplicationLag lag;
  private volatile boolean ready;
  private volatile @Nullable ServerSnapshot baseline;

  private MiniRedis(Builder builder, @Nullable EmbeddedCluster cluster) {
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
    AdjustableClock time = cluster == null ? new AdjustableClock(builder.clock) : cluster.time;
    engine =
        new Engine(
            config,
            time,
            loops > 0 ? loops : heap.eventLoops(Runtime.getRuntime().availableProcessors()),
            config.integer(Settings.DATABASES),
            heap,
            new Control());
    if (!config.get(Settings.EMULATED_VERSION).isEmpty()) {
      engine.version().emulate(new EmulatedVersion(config, engine.commands()));
    }
    CommandJournal journal = cluster == null ? CommandJournal.of(config) : cluster.journal;
    if (journal != null) {
      engine.journal().recordInto(journal);
    }
    parts = ServerParts.around(engine, Disk.real());
    persistence = parts.persistence();
    lag =
        builder.master == null
            ? null
            : new ReplicationLag(parts.replication(), builder.master.parts.replication());
    Commands.define(parts);
    if (builder.hasWholeConfig) {
      engine.commands().buildAll(); // a server for production lets no client wait for classes
    }
    InitialUsers.load(config, engine.users());
    network = new NetworkServer(engine, config.get(Settings.TRANSPORT));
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
      if (isMember) {
        ClusterBootstrap.open(parts, network, builder, cluster);
        builder.onListening.accept(this);
      } else {
        open(builder);
      }
      startConsole(builder.freeConsolePort);
      serverReset =
          new ServerReset(
              engine,
              clockAdvancer,
              network::awaitQuiescence,
              embeddedCommands,
              parts.persistence(),
              parts.scripting(),
              parts.cluster(),
              parts.replication());
      parts.replication().start();
      if (lag != null) {
        lag.catchUp();
      }
      ready = true;
    } catch (IOException e) {
      shutdownSequence.close();
      throw new UncheckedIOException(FileErrors.describe(e), e);
    } catch (RuntimeException | Error e) {
      shutdownSequence.close();
      throw e;
    }
  }

  /** Listens, and loads the data. */
  private void open(Builder builder) throws IOException {
    boolean keepsData = builder.keepsData();
    if (keepsData) {
      persistence.prepare();
    } else {
      persistence.stayInMemory();
    }
    Runnable accept = network.delayAccepting();
    network.listen(builder.freePort, builder.freeTlsPort);
    builder.onListening.accept(this);
    if (keepsData) {
      persistence.start();
    }
    accept.run();
  }

  /** Starts the HTTP endpoint if it is on. No class of it is loaded otherwise. */
  private void startMonitoring() throws IOException {
    if (engine.config().integer(Settings.METRICS_PORT) != 0) {
      shutdownSequence.endWith(new MonitoredEngine(parts, network, this::unavailability).serve());
    }
  }

  /** Starts the console if it is on. No class of it is loaded otherwise. */
  private void startConsole(boolean freePort) throws IOException {
    if (freePort || engine.config().integer(Settings.CONSOLE_PORT) != 0) {
      shutdownSequence.endWith(new ConsoleEngine(engine, network).serve()::close);
    }
  }

  private @Nullable String unavailability() {
    if (shutdownSequence.isUnderWay()) {
      return "shutting down";
    }
    if (network.isSuspended()) {
      return "stopped";
    }
    ClusterNode node = parts.cluster().node();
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

  /**
   * Starts a new server on a free port of the loopback address, which keeps its data in memory
   * only. For a server that was stopped, call {@link #start(Data)}.
   */
  public static MiniRedis start() {
    return builder().build();
  }

  /** Configures a server. By default it listens on a free port of the loopback address. */
  public static Builder builder() {
    NettyWarmup.begin();
    return new Builder().port(0);
  }

  /** Configures a cluster in this JVM, of 1 to 100 masters that share the slots evenly. */
  public static EmbeddedCluster.Builder cluster(int masters) {
    return new EmbeddedCluster.Builder(masters);
  }

  /**
   * Configures a replication group in this JVM: one server on 1 to 11 nodes, which survives the
   * loss of a minority. Three nodes are usual.
   */
  public static EmbeddedReplicationGroup.Builder replicationGroup(int nodes) {
    return new EmbeddedReplicationGroup.Builder(nodes);
  }

  /** The TCP port that the server listens on; 0 if it listens on none. */
  public int port() {
    return network.port();
  }

  /**
   * The address that clients connect to, as a number: the first that the server listens on, or the
   * loopback address if it listens on all.
   */
  public String host() {
    return ConnectionUri.host(engine.config());
  }

  /**
   * The server's URI: {@code redis://127.0.0.1:6379}, or {@code redis://:password@127.0.0.1:6379}
   * if {@code requirepass} is set; {@code rediss://} if the only port is the one for TLS.
   */
  public String uri() {
    return ConnectionUri.of(engine.config(), port(), tlsPort());
  }

  /**
   * The address of the console, for a browser: {@code http://127.0.0.1:41234/}.
   *
   * @throws IllegalStateException if the server has no console
   */
  public String consoleUri() {
    if (engine.config().integer(Settings.CONSOLE_PORT) == 0) {
      throw new IllegalStateException("the server has no console: call console() on the builder");
    }
    return new ConsoleEngine(engine, network).uri();
  }

  /** The fate of client connections when the server is {@linkplain #reset reset}. */
  public enum Connections {
    /** Connections stay, with their user, database, protocol, subscriptions and cached scripts. */
    KEEP,
    /** Connections stay, but lose their state, as by the command RESET. */
    RESET,
    /** Connections are closed. */
    CLOSE
  }

  /** Resets the server for the next test; connections {@linkplain Connections#KEEP stay}. */
  public void reset() {
    reset(Connections.KEEP);
  }

  /**
   * Resets the server for the next test: it {@linkplain #restore restores} its {@linkplain
   * #setBaseline baseline}. Without one it returns to its initial state: no keys but those of
   * {@link Builder#load}, no functions, the initial users and settings. Statistics and logs begin
   * at 0, the clock shows real time, and there are no faults.
   *
   * <p>Connections that stay lose their transaction and their watched keys; a blocked client gets
   * the reply of its timeout. A connection is closed if its user does not exist afterwards, or if
   * it has sent commands that did not run yet (after a blocking command, or held back by CLIENT
   * PAUSE).
   *
   * <p>An append-only file has the new state on disk when this returns; nothing is loaded from
   * files. A running backup is aborted.
   *
   * @throws UncheckedIOException if the append-only file cannot be written. The server has the new
   *     state, and refuses writes until the file has it too
   * @throws IllegalStateException if the server is not running, is a node of a cluster, or an event
   *     loop of it calls this
   */
  public void reset(Connections connections) {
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
    engine.journal().clear();
  }

  /**
   * Captures the server's state, for {@link #restore} or {@link #setBaseline}. Commands wait
   * meanwhile, for a time in proportion to the data.
   *
   * @throws IllegalStateException if the server is not running, is a node of a cluster, is busy
   *     with a script, or is a replica that may not serve reads
   */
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

  /**
   * Returns to the state of a snapshot, in one step for clients. Statistics, clock, faults and
   * connections are treated as by {@link #reset()}, with one exception: a client that waits without
   * a timeout stays blocked if the same command waited for the same keys in the snapshot.
   *
   * <p>The snapshot may be that of another server. This one then keeps its addresses, its files and
   * the settings that CONFIG SET cannot change.
   *
   * @throws UncheckedIOException if the append-only file cannot be written, as for a reset
   * @throws IllegalArgumentException if the snapshot is of a cluster, or of a server with other
   *     {@code databases} or {@code rename-command}, or does not fit the heap; nothing changes then
   * @throws IllegalStateException if the server is not running, or is a node of a cluster
   */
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
    engine.journal().clear();
  }

  /**
   * Sets the state that {@link #reset()} returns to from now on. The JUnit module takes it as the
   * baseline of the Spring context and of the test class.
   *
   * @throws IllegalArgumentException if {@link #restore} would refuse the snapshot
   * @throws IllegalStateException if the server is a node of a cluster
   */
  public void setBaseline(ServerSnapshot snapshot) {
    requireSingle("setBaseline(snapshot)");
    requireFits(snapshot);
    baseline = snapshot;
  }

  /** The state that {@link #reset()} returns to; empty if that is the initial state. */
  public Optional<ServerSnapshot> baseline() {
    return Optional.ofNullable(baseline);
  }

  private void requireFits(ServerSnapshot snapshot) {
    snapshot.requireShape(ServerSnapshot.SINGLE);
    snapshot.nodes.get(0).requireFits(engine);
  }

  private void requireSingle(String method) {
    if (engine.cluster() != null) {
      throw new IllegalStateException(
          parts.cluster().hasSlots()
              ? "this server is a node of a cluster: call EmbeddedCluster." + method
              : "this server is a node of a replication group: call EmbeddedReplicationGroup."
                  + method);
    }
  }

  /**
   * Takes the server down until {@link #start(Data)}: it closes its ports and all connections, and
   * nothing falls due. Its clock continues. The server keeps its memory, its threads and the locks
   * of its files until {@link #close}. Has no effect on a server that is stopped.
   *
   * @throws IllegalStateException if the server has ended, or is a node of a cluster
   */
  public synchronized void stop() {
    requireSingle("stop(node)");
    if (!isStopped()) {
      requireRunning();
      network.suspend();
      serverReset.disconnectClients();
      engine.pausedCommands().begin(Long.MAX_VALUE, false);
    }
  }

  /** The fate of the data when a stopped server {@linkplain #start(Data) starts} again. */
  public enum Data {
    /** Keys, indexes, functions, users and settings stay, as if they had been saved. */
    KEEP,
    /** The server is in its initial state, with the data of {@link Builder#load} only. */
    DISCARD
  }

  /**
   * Starts a {@linkplain #stop stopped} server again, on the same ports. As after any restart, it
   * has no cached scripts, and its statistics begin at 0. Clock, faults and baseline stay.
   *
   * @throws UncheckedIOException if a port was taken meanwhile. The server stays stopped, with its
   *     data
   * @throws IllegalStateException if the server is not stopped
   */
  public synchronized void start(Data data) {
    Objects.requireNonNull(data, "data");
    requireSingle("start(node)");
    if (!isStopped()) {
      requireRunning();
      throw new IllegalStateException("the server is running");
    }
    try {
      network.resume(
          () -> {
            engine.pausedCommands().end();
            serverReset.restart(data);
          });
    } catch (IOException e) {
      throw new UncheckedIOException(FileErrors.describe(e), e);
    }
  }

  /**
   * Whether the server runs: false while it is {@linkplain #stop stopped}, and after {@link
   * #close}, SHUTDOWN or a fatal failure.
   */
  public boolean isRunning() {
    return !shutdownSequence.hasEnded() && !network.isSuspended();
  }

  /** Whether the server was {@linkplain #stop stopped}, and can start again. */
  public boolean isStopped() {
    return !shutdownSequence.hasEnded() && network.isSuspended();
  }

  /**
   * Runs a command without a client, to prepare or inspect data in a test. The command has all
   * permissions and meets no faults. Each call starts in database 0, without a transaction or
   * subscription of an earlier one.
   *
   * @param words the command and its arguments
   * @return the reply; nil if there is none, as of SHUTDOWN, which has ended the server then
   * @throws CommandException with the server's error, also for a command that would block
   * @throws IllegalArgumentException if the command has several replies, as SUBSCRIBE with two
   *     channels does
   * @throws IllegalStateException if the server is not running
   */
  public Reply execute(String... words) {
    return execute(0, words);
  }

  /**
   * Runs a command in another database: see {@link #execute(String...)}.
   *
   * @param database counted from 0
   * @throws IndexOutOfBoundsException if there is no such database
   */
  public Reply execute(int database, String... words) {
    return execute(database, Arrays.stream(words).map(word -> word.getBytes(UTF_8)).toList());
  }

  /** Runs a command with binary arguments: see {@link #execute(String...)}. */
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
      throw new IllegalStateException("the server is stopped: call start(Data) first");
    }
  }

  /** The server's clock, which tests can advance. */
  public ServerClock clock() {
    return clock;
  }

  /**
   * Controls how far this replica lags behind its master.
   *
   * @throws IllegalStateException if the server was not built with {@link Builder#replicaOf}
   */
  public ReplicationLag lag() {
    if (lag == null) {
      throw new IllegalStateException(
          "the server has no master in this JVM: call replicaOf(master) on the builder");
    }
    return lag;
  }

  /** The faults to inject into this server. */
  public Faults faults() {
    return network.faults();
  }

  /**
   * The commands that clients have sent since the start or the last reset.
   *
   * @throws IllegalStateException if the server has no {@linkplain Builder#journal() journal}
   */
  public Journal journal() {
    Journal all = Journal.of(engine.journal().journal(), engine.commands());
    return engine.cluster() == null ? all : all.node(engine.identity().runId());
  }

  /**
   * Describes the server for a person who looks at a failed test: up to 50 keys of each database
   * with type and time to live, and the last 20 commands of the journal. It also works after the
   * server has ended.
   */
  public String report() {
    return keys() + (engine.journal().journal() == null ? "" : "\n" + journal());
  }

  String keys() {
    return new KeyListing(this::execute).text();
  }

  /** The number of clients that wait in a blocking command. */
  public int blockedClients() {
    return engine.blockedClients().waiting();
  }

  /** The TCP port that the server listens on for TLS; 0 if it listens on none. */
  public int tlsPort() {
    return network.tlsPort();
  }

  /**
   * The URI of the port for TLS: {@code rediss://127.0.0.1:41234}, with the password if there is
   * one.
   *
   * @throws IllegalStateException if the server does not listen for TLS
   */
  public String tlsUri() {
    if (tlsPort() == 0) {
      throw new IllegalStateException("the server has no TLS port: call tls() on the builder");
    }
    return ConnectionUri.of(engine.config(), 0, tlsPort());
  }

  /**
   * A client's context that trusts the certificate of {@link Builder#tls} alone, for Jedis and the
   * JDK.
   *
   * @throws IllegalStateException if the server does not use that certificate
   */
  public SSLContext sslContext() {
    return certificate().clientContext();
  }

  /** As {@link #sslContext}, in the form that Lettuce and Redisson take. */
  public TrustManagerFactory trustManagerFactory() {
    return certificate().trustManagerFactory();
  }

  /** As {@link #sslContext}, but the certificate itself in PEM: for Spring's SSL bundles. */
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

  /** The version of this build, or {@code development} if it runs from classes. */
  public static String version() {
    return MiniRedisVersion.own();
  }

  /** The engine's access to the whole server. */
  private final class Control implements ServerControl, TestControls {
    @Override
    public TestControls testControls() {
      return this;
    }

    @Override
    public void advanceClock(Duration duration) {
      clock.advance(duration);
    }

    @Override
    public void freezeClock(boolean frozen) {
      if (frozen) {
        clock.freeze();
      } else {
        clock.unfreeze();
      }
    }

    @Override
    public Faults faults() {
      return network.faults();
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
      return MiniRedis.this.shutDown(options);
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
      Threads.startDaemon(
          "mini-redis-failure",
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

  /** The number of threads that run commands. */
  public int eventLoops() {
    return engine.dispatchers().size();
  }

  /** The Netty transport: io_uring, epoll or nio. */
  public String transport() {
    return network.transport();
  }

  /**
   * Stops listening, closes every connection, saves the data if so configured, and ends the
   * server's threads. Replicas get a quarter of a second to acknowledge the last writes, so that a
   * paused one does not slow a test down; {@link #shutDown} waits for {@code shutdown-timeout}.
   *
   * @throws UncheckedIOException if not all data could be saved. The server has ended nevertheless;
   *     the log has the cause.
   */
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
  public boolean shutDown(Collection<String> options) {
    return shutdownSequence.shutDown(options, onShutdown, onFailure);
  }

  /**
   * Configures and starts a server.
   *
   * <p>Without {@code dir}, {@code dbfilename}, {@code save} or {@code appendonly yes} the server
   * keeps its data in memory only: it loads nothing at the start and saves nothing at the end. With
   * one of them, or with a whole configuration, it loads and saves as redis-server does.
   */
  public static final class Builder {
    private Config config = new Config();
    // names of settings that were set explicitly
    private final Set<String> explicitSettings = new HashSet<>();
    boolean freePort;
    boolean freeTlsPort;
    private boolean freeConsolePort;
    Clock clock = Clock.system();
    final List<Path> seeds = new ArrayList<>();
    private HeapLimits heapLimits = HeapLimits.ofHalfTheHeap();
    private @Nullable MiniRedis master;
    private boolean ownConfig = true;
    private boolean hasWholeConfig;
    private Consumer<MiniRedis> onListening = server -> {};
    private Runnable onShutdown = () -> {};
    private Runnable onFailure = () -> {};

    private Builder() {}

    /**
     * The port to listen on; 0 for a free one. In a configuration file, and with {@link
     * #config(String, String...)}, 0 means no port.
     */
    public Builder port(int port) {
      config("port", Integer.toString(port));
      freePort = port == 0;
      return this;
    }

    /** Listens on no TCP port: for {@link MiniRedis#execute(String...)} alone, or a Unix socket. */
    public Builder withoutPort() {
      return config("port", "0").config("tls-port", "0");
    }

    /**
     * The port to listen on for TLS, beside {@link #port}; 0 for a free one. {@code tls-cert-file}
     * and {@code tls-key-file} must be set, too.
     */
    public Builder tlsPort(int port) {
      config("tls-port", Integer.toString(port));
      freeTlsPort = port == 0;
      return this;
    }

    /**
     * Also listens for TLS, on a free port unless {@link #tlsPort} names one. The certificate is
     * made on the spot, for localhost, 127.0.0.1 and ::1; clients need none. They connect to {@link
     * MiniRedis#tlsUri}, with {@link MiniRedis#sslContext}.
     */
    public Builder tls() {
      if (config.integer(Settings.TLS_PORT) == 0) {
        tlsPort(0);
      }
      return config("tls-self-signed", "yes").config("tls-auth-clients", "no");
    }

    /**
     * Serves the console for a browser, on a free port of the loopback address unless {@code
     * console-port} names one. {@link MiniRedis#consoleUri} has its address. The console needs
     * {@code io.miniredis:mini-redis-console} on the class path.
     */
    public Builder console() {
      freeConsolePort = true;
      return this;
    }

    /** Keeps a {@link Journal} of the last 10,000 commands, and at most 8 MiB. */
    public Builder journal() {
      return journal(Journal.DEFAULT_LENGTH);
    }

    /**
     * Keeps a {@link Journal} of so many commands; 0 for none, which is the default. The setting
     * {@code journal-max-bytes} bounds its size.
     */
    public Builder journal(int maxCommands) {
      return config("journal-max-len", Integer.toString(maxCommands));
    }

    /**
     * Reports this version of Redis, and refuses the commands, subcommands and options of later
     * ones. The commands of Redis Stack count as 8.0, unless {@link #stack} is called; the queue's
     * commands stay. Replies keep today's form.
     *
     * @param version a series from 5.0 on, such as {@code 6.2}, or a release such as {@code 6.2.14}
     * @throws ConfigException if the version is unknown
     */
    public Builder version(String version) {
      return config("emulated-version", version);
    }

    /** Keeps JSON, search, time series and probabilistic types in a {@link #version} before 8.0. */
    public Builder stack() {
      return config("emulated-stack", "yes");
    }

    /**
     * Makes random choices (SPOP, RANDOMKEY) and the order of unordered replies (SMEMBERS, KEYS)
     * repeat from run to run, and after each reset. SCAN and its relatives are exempt. These
     * commands then read all elements, so a seed is for tests only.
     */
    public Builder seed(long seed) {
      return config("random-seed", Long.toString(seed));
    }

    /**
     * Sets any setting by its name in redis.conf.
     *
     * @throws io.miniredis.server.settings.ConfigException if the name is unknown or the value
     *     invalid
     */
    public Builder config(String name, String... values) {
      apply(new ConfigDirective("builder", name, List.of(values)));
      return this;
    }

    private void apply(ConfigDirective directive) {
      config.load(List.of(directive));
      explicitSettings.add(directive.name());
      freePort &= !directive.name().equals("port");
      freeTlsPort &= !directive.name().equals("tls-port");
    }

    /**
     * Reads all settings from a redis.conf, replacing those set so far. CONFIG REWRITE writes to
     * this file. As with redis-server, the port is 6379 if the file has none; call {@code port(0)}
     * after this for a free one.
     *
     * @throws io.miniredis.server.settings.ConfigException if the file cannot be read, or a line is
     *     invalid
     */
    public Builder configFile(Path file) {
      Config read = new Config(file.toAbsolutePath());
      read.load(ConfigFile.read(file));
      config(read);
      ownConfig = true;
      return this;
    }

    /**
     * Replaces all settings. The server uses and changes this object, so it must not be shared
     * between servers.
     */
    Builder config(Config config) {
      this.config = config;
      hasWholeConfig = true;
      ownConfig = false;
      freePort = false;
      freeTlsPort = false;
      return this;
    }

    /**
     * Makes the server a read-only replica of another one in this JVM, with that one's password.
     * {@link #build} returns when the replica has the master's data, and {@link MiniRedis#lag}
     * controls its lag. For a master elsewhere, call {@code config("replicaof", host, port)}.
     *
     * @throws IllegalArgumentException if the master has no TCP port without TLS
     */
    public Builder replicaOf(MiniRedis master) {
      if (master.port() == 0) {
        throw new IllegalArgumentException("the master must listen on a TCP port without TLS");
      }
      this.master = master;
      String password = master.engine.config().get(Settings.REQUIREPASS);
      if (!password.isEmpty()) {
        config("masterauth", password);
      }
      return config("replicaof", master.host(), Integer.toString(master.port()));
    }

    /** The password that clients must authenticate with; none if it is empty. */
    public Builder password(String password) {
      return config("requirepass", password);
    }

    /**
     * The addresses to listen on, as {@code bind} in redis.conf: {@code *} is all of IPv4, {@code
     * ::*} all of IPv6; an address with a leading minus may be unavailable.
     */
    public Builder bind(String... addresses) {
      return config("bind", addresses);
    }

    /**
     * The maximum heap that the server takes, in bytes; by default half of the JVM's maximum heap.
     * Data may fill three quarters of it, the rest is for input, replies and persistence. At the
     * limit, commands get {@code -OOM}. The nodes of an {@link EmbeddedCluster} share this limit,
     * in equal parts.
     *
     * @throws IllegalArgumentException if it is less than 4 MiB, or more than this JVM's heap and
     *     garbage collector can hold
     */
    public Builder heapLimit(long bytes) {
      long max = HeapLimits.largestEmbedded();
      if (bytes < HeapLimits.MIN_BYTES || bytes > max) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "heapLimit must be from %d to %d bytes with this JVM's -Xmx, was %d",
                HeapLimits.MIN_BYTES,
                max,
                bytes));
      }
      heapLimits = HeapLimits.ofEmbedded(bytes);
      return this;
    }

    /**
     * Gives the server all the heap that the garbage collector can spare, as the standalone server
     * has it. For a JVM that runs little else.
     */
    public Builder wholeHeap() {
      return heapLimits(HeapLimits.ofWholeHeap());
    }

    Builder heapLimits(HeapLimits limits) {
      heapLimits = limits;
      return this;
    }

    /**
     * A clock of the program as the source of time. The server reads it ten times a second. After
     * moving it by hand, call {@code server.clock().advance(Duration.ZERO)} to see the effects at
     * once.
     */
    public Builder clock(InstantSource clock) {
      this.clock = Clock.of(clock);
      return this;
    }

    /**
     * Loads initial data at the start and after every {@link MiniRedis#reset}. The format is
     * detected by the content: a snapshot (RDB); an append-only file, its manifest or its
     * directory; or text with one command a line in redis-cli's syntax, where {@code #} begins a
     * comment. The file is not changed. Several files are loaded in their order.
     *
     * <p>Only for servers that keep their data in memory: others load their own files.
     */
    public Builder load(Path file) {
      seeds.add(file);
      return this;
    }

    /**
     * An action to run when the server listens, before it loads its files. Clients can write before
     * {@link #build} returns, so a signal handler needs the server now, to {@link
     * MiniRedis#shutDown}.
     */
    public Builder onListening(Consumer<MiniRedis> action) {
      this.onListening = action;
      return this;
    }

    /** An action to run after a client's SHUTDOWN has ended the server. */
    public Builder onShutdown(Runnable action) {
      this.onShutdown = action;
      return this;
    }

    /**
     * An action to run after the server has closed itself because the append-only file cannot be
     * written while {@code appendfsync} is {@code always}.
     */
    public Builder onFailure(Runnable action) {
      this.onFailure = action;
      return this;
    }

    /** A copy of the settings, so that servers of one builder do not share them. */
    Config config() {
      return ownConfig ? config.copy() : config;
    }

    boolean keepsData() {
      return hasWholeConfig
          || explicitSettings.contains("dir")
          || explicitSettings.contains("dbfilename")
          || config.get(Settings.APPENDONLY)
          || explicitSettings.contains("save") && !config.get(Settings.SAVE).isEmpty();
    }

    /**
     * Starts the server. A failed start leaves no threads, ports or locks behind.
     *
     * @throws UncheckedIOException if the server cannot listen, or a file cannot be loaded: the
     *     message names the address or the file, and the line or the byte
     * @throws io.miniredis.server.settings.ConfigException if settings contradict each other
     */
    public MiniRedis build() {
      if (keepsData() && !seeds.isEmpty()) {
        throw new ConfigException(
            "load(...) is for servers that keep their data in memory; with dir, dbfilename, save or"
                + " appendonly a server loads its own files");
      }
      return new MiniRedis(this, null);
    }

    MiniRedis buildNode(EmbeddedCluster cluster) {
      return new MiniRedis(this, cluster);
    }
  }
}
