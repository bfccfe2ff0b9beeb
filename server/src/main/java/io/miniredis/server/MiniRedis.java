package io.miniredis.server;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testserver.ConnectionPolicy;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * A server in this JVM, by itself or as a node of a {@linkplain #cluster cluster} or a {@linkplain
 * #replicationGroup replication group}. It runs from {@link #start()} or {@link Builder#start}
 * until {@link #stop}, which frees everything. Its threads are daemons. {@link #takeDown} and
 * {@link #bringUp} simulate an outage in between.
 *
 * <p>A server that you hold has been started, so there is no {@code server.start()}. This type is
 * an interface so that such a call does not compile to the static method. Thread-safe.
 */
public sealed interface MiniRedis extends Deployment permits EmbeddedServer {
  /** Starts a server on a free port of the loopback address. Its data ends with it. */
  static MiniRedis start() {
    return builder().start();
  }

  /** Configures a server. By default it listens on a free port of the loopback address. */
  static Builder builder() {
    return new Builder(StartOptions.forTests());
  }

  /** Configures a cluster in this JVM, of 1 to 100 masters that share the slots evenly. */
  static EmbeddedCluster.Builder cluster(int masters) {
    return new EmbeddedCluster.Builder(masters);
  }

  /**
   * Configures a replication group in this JVM: one server on 1 to 11 nodes, which survives the
   * loss of a minority. Three nodes are usual.
   */
  static EmbeddedReplicationGroup.Builder replicationGroup(int nodes) {
    return new EmbeddedReplicationGroup.Builder(nodes);
  }

  /** The TCP port that the server listens on; 0 if it listens on none. */
  @Override
  int port();

  /**
   * The server's URI: {@code redis://127.0.0.1:6379}, or {@code redis://:password@127.0.0.1:6379}
   * if {@code requirepass} is set; {@code rediss://} if the only port is the one for TLS.
   *
   * @throws IllegalStateException if the server has neither a port nor a Unix socket
   */
  @Override
  String uri();

  /**
   * The address of the console, for a browser: {@code http://127.0.0.1:41234/}.
   *
   * @throws IllegalStateException if the server has no console
   */
  String consoleUri();

  /** The fate of client connections when the server is {@linkplain #reset reset}. */
  enum Connections {
    /** Connections stay, with their user, database, protocol, subscriptions and cached scripts. */
    KEEP,
    /** Connections stay, but lose their state, as by the command RESET. */
    RESET,
    /** Connections are closed. */
    CLOSE;

    ConnectionPolicy policy() {
      return ConnectionPolicy.valueOf(name());
    }
  }

  /**
   * Resets the server for the next test: it {@linkplain #restore restores} its {@linkplain
   * #setBaseline baseline}. Without one it returns to its initial state: no keys but those of
   * {@link Builder#load}, no functions, the initial users and settings. Statistics and logs begin
   * at 0, the clock shows real time, and there are no faults.
   *
   * <p>Connections that stay lose their transaction and their watched keys; a blocked client gets
   * the reply of its timeout. A connection is closed if its user does not exist afterwards, or if
   * it has sent commands that did not run yet (after a blocking command, held back by CLIENT PAUSE,
   * or still waiting for the server after a second).
   *
   * <p>An append-only file has the new state on disk when this returns; nothing is loaded from
   * files. A running backup is aborted.
   *
   * @throws UncheckedIOException if the append-only file cannot be written. The server has the new
   *     state, and refuses writes until the file has it too
   * @throws IllegalStateException if the server is not running, is a node of a cluster, or an event
   *     loop of it calls this
   */
  @Override
  void reset(Connections connections);

  /**
   * Captures the server's state, for {@link #restore} or {@link #setBaseline}. Commands wait
   * meanwhile, for a time in proportion to the data.
   *
   * @throws IllegalStateException if the server is not running, is a node of a cluster, is busy
   *     with a script, or is a replica that may not serve reads
   */
  @Override
  ServerSnapshot snapshot();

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
  @Override
  void restore(ServerSnapshot snapshot);

  /**
   * Sets the state that {@link #reset()} returns to from now on. With the JUnit module, one that a
   * test sets ends with that test. One from {@code @BeforeAll} also holds for later classes on this
   * server.
   *
   * @throws IllegalArgumentException if {@link #restore} would refuse the snapshot
   * @throws IllegalStateException if the server is a node of a cluster
   */
  @Override
  void setBaseline(ServerSnapshot snapshot);

  /**
   * Begins an outage, until {@link #bringUp}: the server closes its ports and all connections, and
   * nothing falls due. Its clock continues. It keeps its memory, its threads and the locks of its
   * files until {@link #stop}. Has no effect on a server that is down.
   *
   * <p>For a node of a cluster or a replication group this is a crash, which also ends its faults.
   * If it was a master, a replica has taken over when this returns, provided that one can.
   *
   * @throws IllegalStateException if the server has stopped
   */
  void takeDown();

  /** Ends an {@linkplain #takeDown outage}; the data {@linkplain Data#KEEP stays}. */
  default void bringUp() {
    bringUp(Data.KEEP);
  }

  /** The fate of the data when a server is {@linkplain #bringUp(Data) brought up} again. */
  enum Data {
    /** Keys, indexes, functions, users and settings stay, as if they had been saved. */
    KEEP,
    /** The server is in its initial state, with the data of {@link Builder#load} only. */
    DISCARD
  }

  /**
   * Ends an {@linkplain #takeDown outage}: the server listens on the same ports again. As after any
   * restart, it has no cached scripts, and its statistics begin at 0. Clock, faults and baseline
   * stay. A node of a cluster or a replication group gets the data of its shard.
   *
   * @throws UncheckedIOException if a port was taken meanwhile. The server stays down, with its
   *     data
   * @throws IllegalArgumentException if a node is to discard its data
   * @throws IllegalStateException if the server is not down
   */
  void bringUp(Data data);

  /**
   * Whether the server runs: false while it is {@linkplain #takeDown down}, and after {@link
   * #stop}, SHUTDOWN or a fatal failure. After the last two, its ports and files may still be in
   * use; {@link #stop} waits until they are free.
   */
  @Override
  boolean isRunning();

  /**
   * Whether the server has an outage that {@link #bringUp} can end. A node also has one after its
   * own {@link #stop} or SHUTDOWN, until its cluster or replication group stops.
   */
  boolean isDown();

  /**
   * Runs a command without a client, to prepare or inspect data in a test. The command has all
   * permissions and meets no faults. It runs in database 0; {@link #execute(int, String...)} names
   * another one.
   *
   * @param words the command and its arguments
   * @return the reply; nil if there is none, as of SHUTDOWN, which has ended the server then
   * @throws CommandException with the server's error, also for a command that would block
   * @throws IllegalArgumentException if the command is about the state of a connection, which ends
   *     with this call: SELECT, MULTI, WATCH, SUBSCRIBE, AUTH, CLIENT SETNAME and the like
   * @throws IllegalStateException if the server is not running
   */
  @Override
  default Reply execute(String... words) {
    return execute(0, words);
  }

  /**
   * Runs a command in another database: see {@link #execute(String...)}.
   *
   * @param database counted from 0
   * @throws IndexOutOfBoundsException if there is no such database
   */
  Reply execute(int database, String... words);

  /**
   * Controls how far this replica lags behind its master.
   *
   * @throws IllegalStateException if the server was not built with {@link Builder#replicaOf}
   */
  ReplicationLag lag();

  /** The faults to inject into this server. */
  Faults faults();

  /** The number of clients that wait in a blocking command. */
  int blockedClients();

  /** The TCP port that the server listens on for TLS; 0 if it listens on none. */
  int tlsPort();

  /**
   * The URI of the port for TLS: {@code rediss://127.0.0.1:41234}, with the password if there is
   * one.
   *
   * @throws IllegalStateException if the server does not listen for TLS
   */
  String tlsUri();

  /**
   * A client's context that trusts the certificate of {@link Builder#tls} alone, for Jedis and the
   * JDK.
   *
   * @throws IllegalStateException if the server does not use that certificate
   */
  SSLContext sslContext();

  /** As {@link #sslContext}, in the form that Lettuce and Redisson take. */
  TrustManagerFactory trustManagerFactory();

  /** As {@link #sslContext}, but the certificate itself in PEM: for Spring's SSL bundles. */
  String certificatePem();

  /**
   * Stops the server for good and frees everything: it stops listening, closes every connection,
   * saves the data if so configured, and ends its threads. Has no effect on a server that has
   * stopped. For an outage, see {@link #takeDown}.
   *
   * <p>Replicas get a quarter of a second to acknowledge the last writes, so that a paused one does
   * not slow a test down; the command SHUTDOWN waits for {@code shutdown-timeout}.
   *
   * @throws UncheckedIOException if not all data could be saved. The server has stopped
   *     nevertheless; the log has the cause.
   */
  @Override
  default void stop() {
    close();
  }

  /**
   * Configures and starts a server.
   *
   * <p>With {@code dir}, {@code dbfilename} or a whole configuration, the server loads and saves
   * its data as the standalone server does: with snapshots and an append-only file, unless {@code
   * appendonly no} or {@code save ""} is set. Otherwise the data ends with the server, as that of a
   * container without a volume: SAVE, {@code appendonly yes} and the like write to a temporary
   * directory, which is created on first need and deleted at the stop.
   */
  final class Builder extends ServerOptions<Builder> {
    private @Nullable MiniRedis master;
    private boolean withoutPort;
    private boolean tls;

    Builder(StartOptions options) {
      super(options);
    }

    @Override
    Builder self() {
      return this;
    }

    /**
     * The port to listen on; 0, the default, for a free one. The setting {@code port 0} of
     * redis.conf means no port instead, for a server with only TLS or a Unix socket.
     */
    public Builder port(int port) {
      options.port(port);
      return this;
    }

    /** Listens on no TCP port: for {@link MiniRedis#execute(String...)} alone, or a Unix socket. */
    public Builder withoutPort() {
      withoutPort = true;
      return config("port", "0").config("tls-port", "0");
    }

    /**
     * The port to listen on for TLS, beside {@link #port}; 0 for a free one. {@code tls-cert-file}
     * and {@code tls-key-file} must be set, too.
     */
    public Builder tlsPort(int port) {
      options.tlsPort(port);
      return this;
    }

    /**
     * Also listens for TLS, on a free port unless {@link #tlsPort} names one. The certificate is
     * generated at run time, for localhost, 127.0.0.1 and ::1; clients need none. They connect to
     * {@link MiniRedis#tlsUri}, with {@link MiniRedis#sslContext}.
     */
    public Builder tls() {
      tls = true;
      if (!options.hasTlsPort()) {
        tlsPort(0);
      }
      return config("tls-self-signed", "yes").config("tls-auth-clients", "no");
    }

    /**
     * Reads all settings from a redis.conf. The other calls of this builder override the file,
     * whether they come before or after this one. CONFIG REWRITE writes to the file. As with
     * redis-server, the port is 6379 if the file has none; call {@code port(0)} for a free one.
     *
     * @throws ConfigException if the file cannot be read, a line is invalid, or the builder has a
     *     file already
     */
    public Builder configFile(Path file) {
      options.readFile(file);
      return this;
    }

    /**
     * Makes the server a read-only replica of another one in this JVM, with that one's password.
     * {@link #start} returns when the replica has the master's data, and {@link MiniRedis#lag}
     * controls its lag. For a master elsewhere, call {@code config("replicaof", host, port)}.
     *
     * @throws IllegalArgumentException if the master has no TCP port without TLS
     */
    public Builder replicaOf(MiniRedis master) {
      if (master.port() == 0) {
        throw new IllegalArgumentException("the master must listen on a TCP port without TLS");
      }
      this.master = master;
      String password = EmbeddedServer.of(master).engine().config().get(Settings.REQUIREPASS);
      if (!password.isEmpty()) {
        config("masterauth", password);
      }
      return config("replicaof", master.host(), Integer.toString(master.port()));
    }

    /**
     * Gives the server all the heap that the garbage collector can spare, as the standalone server
     * has it. For a JVM that runs little else.
     */
    public Builder wholeHeap() {
      options.heapLimits(HeapLimits.ofWholeHeap());
      return this;
    }

    /**
     * Loads initial data at the start and after every {@link MiniRedis#reset}. The format is
     * detected by the content: a snapshot (RDB); an append-only file, its manifest or its
     * directory; or text with one command a line in redis-cli's syntax, where a line that starts
     * with {@code #} is a comment. The file is not changed. Several files are loaded in their
     * order.
     *
     * <p>Only for servers that keep their data in memory: others load their own files.
     */
    public Builder load(Path file) {
      options.addSeed(Objects.requireNonNull(file, "file"));
      return this;
    }

    /** An action to run after a client's SHUTDOWN has stopped the server. */
    public Builder onShutdown(Runnable action) {
      options.onShutdown(Objects.requireNonNull(action, "action"));
      return this;
    }

    /**
     * An action to run after the server has stopped itself because the append-only file cannot be
     * written while {@code appendfsync} is {@code always}.
     */
    public Builder onFailure(Runnable action) {
      options.onFailure(Objects.requireNonNull(action, "action"));
      return this;
    }

    /**
     * Starts a new server, and returns when it serves clients. A failed start leaves no threads,
     * ports or locks behind. A builder can start any number of servers.
     *
     * @throws UncheckedIOException if the server cannot listen, or a file cannot be loaded: the
     *     message names the address or the file, and the line or the byte
     * @throws ConfigException if options contradict each other
     * @throws IllegalStateException if the master of {@link #replicaOf} is not running
     */
    public MiniRedis start() {
      requireListener();
      StartOptions own = options.copyForEmbedding();
      if (master == null) {
        return new EmbeddedServer(Server.start(own), null);
      }
      if (!master.isRunning()) {
        throw new IllegalStateException("a replica needs a running master, was " + master);
      }
      Server source = EmbeddedServer.of(master);
      own.onLoaded(replica -> new ReplicationLag(replica, source).catchUp());
      Server replica = Server.start(own);
      return new EmbeddedServer(replica, new ReplicationLag(replica, source));
    }

    private void requireListener() {
      if (options.hasTlsPort()) {
        return;
      }
      if (tls) {
        throw new ConfigException(
            "tls() needs a TLS port, but a later call has turned it off: for TLS alone, call"
                + " withoutPort() before tls()");
      }
      if (!options.hasPort()
          && !withoutPort
          && options.config().get(Settings.UNIXSOCKET).isEmpty()) {
        throw new ConfigException(
            "the setting 'port 0' turns the port off, and the server would listen nowhere: call"
                + " port(0) for a free port, or withoutPort() for none");
      }
    }

    @Override
    public String toString() {
      return describe("a server");
    }
  }
}
