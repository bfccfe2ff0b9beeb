package io.miniredis.cluster.bus;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.spi.BusAccess;
import io.miniredis.server.cluster.spi.BusSecrets;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.tls.TlsContext;
import io.miniredis.server.tls.TlsContextHolder;
import io.miniredis.server.tls.TlsException;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the nodes of the cluster: by certificate if the server has TLS, and by a shared
 * secret if one is set. With neither, it accepts connections only from hosts to which this node
 * itself connects. {@link PeerTrust} applies these rules to one connection.
 */
final class BusSecurity implements BusAccess {
  private static final Logger LOG = LoggerFactory.getLogger(BusSecurity.class);
  private static final int MAX_WAITING_HANDSHAKES = 16;
  private static final int IDLE_SECONDS = 1;

  /**
   * Runs TLS key exchanges off the bus thread, so that they do not delay heartbeats. The bus thread
   * runs one itself only if the queue is full.
   */
  private final ThreadPoolExecutor handshakes =
      new ThreadPoolExecutor(
          0,
          1,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_WAITING_HANDSHAKES),
          TcpBus.threads("tls"),
          new ThreadPoolExecutor.CallerRunsPolicy());

  private final @Nullable TlsContextHolder tls;
  private final Runnable reviewLinks;
  private final Set<InetAddress> knownHosts = ConcurrentHashMap.newKeySet();
  private final Set<PeerTrust> peers = ConcurrentHashMap.newKeySet();
  private final Map<InetAddress, Integer> connectionsByHost = new ConcurrentHashMap<>();
  private volatile BusSecrets secrets;
  private volatile BooleanSupplier refusesOpenPeers = () -> false;

  /**
   * Loads the cluster secrets and the TLS settings from the server's configuration.
   *
   * @param reviewLinks checks the open connections again after the secrets have changed
   */
  BusSecurity(Config config, Runnable reviewLinks) throws IOException {
    this.reviewLinks = reviewLinks;
    secrets = BusSecrets.of(config);
    boolean hasTls =
        config.isOn(Settings.TLS_CLUSTER)
            || config.isOn(Settings.TLS_REPLICATION)
            || config.integer(Settings.TLS_PORT) != 0;
    tls = hasTls ? loadTls(config) : null;
    config.onChange(
        Settings.TLS_REPLICATION,
        on -> {
          if (on && !hasTls) {
            throw new ConfigException(
                "the cluster bus has started without TLS: set it in the files, and restart all nodes");
          }
        });
  }

  private static TlsContextHolder loadTls(Config config) throws IOException {
    if (config.get(Settings.TLS_CA_CERT_FILE).isEmpty()
        && config.get(Settings.TLS_CA_CERT_DIR).isEmpty()) {
      throw new IOException(
          "TLS on the cluster bus needs tls-ca-cert-file or tls-ca-cert-dir to verify the other nodes");
    }
    TlsContextHolder holder = new TlsContextHolder(config);
    try {
      holder.prepare();
    } catch (TlsException e) {
      throw new IOException(e.getMessage(), e);
    }
    return holder;
  }

  void reloadTlsIfDue(long nanos) {
    if (tls != null) {
      tls.reloadIfDue(nanos, Scheduler.system());
    }
  }

  boolean authenticates() {
    return tls != null || !secrets.isOpen();
  }

  void addKnownHost(InetAddress host) {
    knownHosts.add(host);
  }

  boolean admitsWithoutSecret(InetAddress host) {
    return tls != null || host.isLoopbackAddress() || knownHosts.contains(host);
  }

  void addTls(Channel channel, boolean inbound) {
    if (tls != null) {
      TlsContext context = requireNonNull(tls.context());
      SSLEngine engine = inbound ? context.accept() : context.initiate();
      engine.setNeedClientAuth(true);
      channel.pipeline().addLast(new SslHandler(engine, handshakes), new TlsPacer());
    }
  }

  /** Returns the TLS context for new connections, or null without TLS. */
  @Nullable TlsContext tlsContext() {
    return tls == null ? null : tls.context();
  }

  BusSecrets secrets() {
    return secrets;
  }

  @Override
  public void accept(BusSecrets next) {
    secrets = next;
    LOG.info("The secrets of the cluster bus have changed: it accepts {}", describe(next));
    reviewLinks.run();
  }

  private static String describe(BusSecrets secrets) {
    if (secrets.isOpen()) {
      return "peers without a secret";
    }
    return secrets.accepted().size() == 1
        ? "cluster-secret only"
        : "cluster-secret and cluster-previous-secret";
  }

  @Override
  public void refuseOpenPeersWhile(BooleanSupplier condition) {
    refusesOpenPeers = condition;
  }

  boolean refusesOpenPeers() {
    return refusesOpenPeers.getAsBoolean();
  }

  /** Tracks an authenticated bus connection and its peer's host, until the connection closes. */
  void add(PeerTrust peer, Channel channel) {
    peers.add(peer);
    InetAddress host = ((InetSocketAddress) channel.remoteAddress()).getAddress();
    connectionsByHost.merge(host, 1, Integer::sum);
    channel
        .closeFuture()
        .addListener(closed -> {
          peers.remove(peer);
          connectionsByHost.computeIfPresent(host, (key, count) -> count == 1 ? null : count - 1);
        });
  }

  boolean hasPeerAt(InetAddress host) {
    return connectionsByHost.containsKey(host);
  }

  @Override
  public List<String> openPeers() {
    return peers.stream()
        .filter(PeerTrust::peerIsOpen)
        .map(PeerTrust::peer)
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Adds the CLUSTER INFO fields that show which secrets the cluster bus accepts and still uses.
   */
  void addStatistics(Map<String, Long> fields) {
    BusSecrets current = secrets;
    fields.put("cluster_bus_open", current.isOpen() ? 1L : 0L);
    fields.put("cluster_bus_previous_secret", current.accepted().size() - 1L);
    fields.put(
        "cluster_bus_previous_secret_connections",
        peers.stream().filter(PeerTrust::needsPreviousSecret).count());
  }

  void close() {
    handshakes.shutdownNow();
  }
}
