package io.miniredis.server;

import io.miniredis.server.faults.FaultCheck;
import io.miniredis.server.faults.Faults;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A node of an {@link EmbeddedCluster}. An outage ends its server, and a new one takes its place; a
 * test keeps this object throughout.
 */
final class EmbeddedNode implements MiniRedis {
  private final EmbeddedCluster cluster;
  private final Set<String> runIds = ConcurrentHashMap.newKeySet(); // of all its servers
  private volatile EmbeddedServer server;

  EmbeddedNode(EmbeddedCluster cluster, EmbeddedServer server) {
    this.cluster = cluster;
    this.server = server;
    runIds.add(server.engine().identity().runId());
  }

  EmbeddedServer server() {
    return server;
  }

  void replaceServer(EmbeddedServer successor) {
    runIds.add(successor.engine().identity().runId());
    server = successor;
  }

  @Override
  public void takeDown() {
    cluster.takeDown(this);
  }

  @Override
  public void bringUp(Data data) {
    if (Objects.requireNonNull(data, "data") == Data.DISCARD) {
      throw new IllegalArgumentException(
          "a node gets the data of its shard, and cannot discard it: call bringUp(), or reset() for"
              + " all nodes");
    }
    cluster.bringUp(this);
  }

  @Override
  public boolean isDown() {
    return !isRunning() && !cluster.isClosed();
  }

  private EmbeddedServer notDown() {
    if (isDown()) {
      throw new IllegalStateException(EmbeddedServer.DOWN);
    }
    return server;
  }

  @Override
  public int port() {
    return server.port();
  }

  @Override
  public String host() {
    return server.host();
  }

  @Override
  public String uri() {
    return server.uri();
  }

  @Override
  public String consoleUri() {
    return server.consoleUri();
  }

  @Override
  public void reset(Connections connections) {
    server.reset(connections);
  }

  @Override
  public ServerSnapshot snapshot() {
    return server.snapshot();
  }

  @Override
  public void restore(ServerSnapshot snapshot) {
    server.restore(snapshot);
  }

  @Override
  public void setBaseline(ServerSnapshot snapshot) {
    server.setBaseline(snapshot);
  }

  @Override
  public Optional<ServerSnapshot> baseline() {
    return server.baseline();
  }

  @Override
  public boolean isRunning() {
    return server.isRunning();
  }

  @Override
  public Reply execute(int database, String... words) {
    return notDown().execute(database, words);
  }

  @Override
  public Reply execute(byte[]... words) {
    return notDown().execute(words);
  }

  @Override
  public ServerClock clock() {
    return server.clock();
  }

  @Override
  public ReplicationLag lag() {
    return server.lag();
  }

  @Override
  public Faults faults() {
    return notDown().faults();
  }

  @Override
  public FaultCheck checkFaults() {
    return server.checkFaults();
  }

  @Override
  public void assertUsed() {
    server.assertUsed();
  }

  @Override
  public Journal journal() {
    return cluster.journal().node(runIds::contains);
  }

  @Override
  public String report() {
    return server.report();
  }

  @Override
  public int blockedClients() {
    return server.blockedClients();
  }

  @Override
  public int tlsPort() {
    return server.tlsPort();
  }

  @Override
  public String tlsUri() {
    return server.tlsUri();
  }

  @Override
  public SSLContext sslContext() {
    return server.sslContext();
  }

  @Override
  public TrustManagerFactory trustManagerFactory() {
    return server.trustManagerFactory();
  }

  @Override
  public String certificatePem() {
    return server.certificatePem();
  }

  @Override
  public void close() {
    cluster.stopNode(this);
  }

  @Override
  public String toString() {
    return server.describe(isDown());
  }
}
