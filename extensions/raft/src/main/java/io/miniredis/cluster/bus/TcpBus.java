package io.miniredis.cluster.bus;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.miniredis.server.cluster.dns.NodeResolver;
import io.miniredis.server.cluster.spi.BusAccess;
import io.miniredis.server.cluster.spi.ClusterBus;
import io.miniredis.server.cluster.spi.LocalConnectException;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.admission.PreAuthBudget;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.net.AcceptFailureHandler;
import io.miniredis.server.net.BindAddresses;
import io.miniredis.server.net.NettyLoop;
import io.miniredis.server.net.preauth.PreAuthGuard;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster bus (node-to-node messaging) over TCP. One I/O thread, the "bus thread", serves all
 * connections, and runs Raft's handlers and response callbacks. Other messages, such as topology
 * and publish/subscribe, run on a second thread, because they take the server's locks. The bus
 * never blocks on DNS: addresses come from the {@link NodeResolver}.
 */
public final class TcpBus implements ClusterBus {
  private static final Logger LOG = LoggerFactory.getLogger(TcpBus.class);
  private static final int REQUEST_MILLIS = 5000;
  private static final int CONNECT_MILLIS = 2000;
  private static final int EXPIRY_MILLIS = 100;
  private static final int QUIET_EXPIRY_MILLIS = 500;

  private record Route(NodeAddress node, BusService service) {}

  private record Renewal(Route route, OutboundLink link) {}

  final BusSecurity security;
  final ThrottledLog warnings = new ThrottledLog();
  final AtomicLong refused = new AtomicLong();

  /**
   * For each node that refuses our handshakes, the time of its first refusal. Only the bus thread
   * uses it.
   */
  final Map<NodeAddress, Long> refusedNanos = new HashMap<>();

  final NodeAddress self;
  final ChannelGroup channels;
  final NodeResolver resolver = new NodeResolver(Scheduler.system(), this::lookupEnded);
  volatile String group = ""; // the ID of this node's Raft group, once it has one
  private final Config config;
  private final int port;
  private final List<String> bindNames;
  private final EventLoopGroup loop;
  private final ExecutorService nodeThread = Executors.newSingleThreadExecutor(threads("messages"));
  private final Map<BusService, Function<ByteBuffer, CompletableFuture<byte[]>>> handlers =
      new ConcurrentHashMap<>();
  private final Map<Route, OutboundLink> links = new HashMap<>();
  // Links that have been replaced, and stay open until their pending requests have finished.
  private final Set<OutboundLink> draining = new HashSet<>();
  // Limits the memory of connections that have not authenticated yet. share() replaces it with the
  // budget that the server uses for its unauthenticated clients.
  private volatile PreAuthBudget budget = PreAuthBudget.of(0, Ticker.system());
  // The new connection that is being opened to replace one with an outdated certificate, group ID
  // or IP address; null if there is none. Only the bus thread uses it.
  private @Nullable Renewal renewal;

  private volatile Consumer<NodeAddress> disconnectListener = node -> {};
  private volatile boolean quarantined = true;
  private volatile boolean closed;

  /**
   * Creates a bus that does not listen yet.
   *
   * @throws IOException if the TLS settings are insufficient
   */
  public TcpBus(Config config, NodeAddress self) throws IOException {
    this.security = new BusSecurity(config, this::awaitReview);
    this.self = self;
    List<String> names = config.get(Settings.BIND);
    this.bindNames = names.isEmpty() ? List.of("*", "::*") : names;
    this.config = config;
    this.port = listeningPort(config, self);
    this.loop = new MultiThreadIoEventLoopGroup(1, threads("io"), NioIoHandler.newFactory());
    this.channels = new DefaultChannelGroup(loop.next(), true);
    resolver.load(NodeResolver.fileIn(config.get(Settings.DIR)));
    serve(BusService.LOCATE, CompletableFuture::completedFuture);
  }

  /**
   * Returns the port to listen on. An announced bus port is the external port of a NAT, so in that
   * case the default is Redis's: the client port plus 10000.
   */
  private static int listeningPort(Config config, NodeAddress self) throws IOException {
    int configured = config.integer(Settings.CLUSTER_PORT);
    if (configured != 0 || config.integer(Settings.CLUSTER_ANNOUNCE_BUS_PORT) == 0) {
      return configured == 0 ? self.busPort() : configured;
    }
    int clientPort =
        config.integer(ClusterLayout.prefersTls(config) ? Settings.TLS_PORT : Settings.PORT);
    try {
      return new NodeAddress(self.host(), clientPort).busPort();
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "The port "
              + clientPort
              + " is too high for a cluster bus at port + 10000: set cluster-port",
          e);
    }
  }

  static DefaultThreadFactory threads(String name) {
    return new DefaultThreadFactory("mini-redis-bus-" + name, true);
  }

  @Override
  public void share(PreAuthBudget serversBudget) {
    budget = serversBudget;
  }

  @Override
  public void start(Function<byte[], CompletableFuture<byte[]>> handler) throws IOException {
    serve(
        BusService.NODE,
        message ->
            CompletableFuture.completedFuture(message).thenComposeAsync(handler, nodeThread));
    InetSocketAddress address = listeningAddress();
    BindAddresses served =
        address.getAddress() != null && !address.getAddress().isAnyLocalAddress()
            ? new BindAddresses(List.of(address.getAddress()))
            : BindAddresses.of(bindNames);
    ChannelFactory<ServerChannel> sockets = served::newSocket;
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(sockets)
            .handler(new AcceptFailureHandler(Scheduler.system()))
            .childHandler(pipeline(this::accept))
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(
          "The cluster bus cannot listen on "
              + address.getHostString()
              + ":"
              + port
              + ": "
              + reason(bound.cause()));
    }
    channels.add(bound.channel());
    resolver.listensOn(self, address.getAddress());
    loop.execute(this::expireAndRepeat);
    LOG.info("The cluster bus listens on {}:{}", address.getHostString(), port);
    if (!security.authenticates() && !address.getAddress().isLoopbackAddress()) {
      LOG.warn(
          "The cluster bus has no authentication: any process on"
              + " the host of a node can connect. Set cluster-secret");
    }
  }

  /**
   * Returns the address to listen on: the node's own address if this machine has it, else the first
   * address of {@code bind}. With {@code bind *}, a node with a host name listens on all
   * interfaces, in the address families of {@code bind}, because the name's address may change, or
   * be a loopback address on this machine only.
   */
  private InetSocketAddress listeningAddress() {
    String bind = bindNames.get(0).replaceFirst("^-", "");
    if (self.hasName() && bind.endsWith("*")) {
      return new InetSocketAddress("0.0.0.0", port);
    }
    InetAddress own = resolver.ownAddress(self);
    if (own != null) {
      return new InetSocketAddress(own, port);
    }
    return new InetSocketAddress(bind.endsWith("*") ? "0.0.0.0" : bind, port);
  }

  /**
   * Creates the link for an accepted connection. Its TLS handshake starts at once, because Raft
   * must not queue behind the handshakes of clients.
   */
  private Link accept(NioSocketChannel channel) {
    PreAuthGuard guard = PreAuthGuard.install(channel, budget);
    if (security.tlsContext() != null) {
      guard.ticket().add(PreAuthGuard.HANDSHAKE_BYTES);
    }
    return new InboundLink(this, channel.remoteAddress().getAddress());
  }

  private ChannelInitializer<NioSocketChannel> pipeline(Function<NioSocketChannel, Link> link) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(NioSocketChannel channel) {
        channels.add(channel);
        Link end = link.apply(channel);
        end.certificates = security.tlsContext();
        security.addTls(channel, channel.parent() != null);
        channel
            .pipeline()
            .addLast(
                new FlushConsolidationHandler(
                    FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true),
                end);
      }
    };
  }

  /**
   * Sets the handler for one kind of incoming request. The bus's I/O thread calls it with each
   * sender's requests in order.
   */
  public void serve(BusService service, Function<byte[], CompletableFuture<byte[]>> handler) {
    serveInPlace(service, message -> handler.apply(Link.copyOf(message)));
  }

  /**
   * Sets the handler for one kind of incoming request. Unlike {@link #serve}, it does not copy
   * requests, so their bytes are valid only until the handler returns.
   */
  public void serveInPlace(
      BusService service, Function<ByteBuffer, CompletableFuture<byte[]>> handler) {
    handlers.put(service, handler);
  }

  CompletableFuture<byte[]> handle(BusService service, ByteBuffer message) {
    var handler = handlers.get(service);
    return handler == null || (service == BusService.NODE && quarantined)
        ? CompletableFuture.failedFuture(new IOException("the node is starting"))
        : CompletableFuture.completedFuture(message).thenCompose(handler);
  }

  /**
   * Starts to accept and send non-Raft messages, such as topology and publish/subscribe. They are
   * refused until this node is known to belong to its Raft group, because a node with another
   * cluster's data would spread that cluster's slots and ACL users.
   */
  public void endQuarantine() {
    quarantined = false;
  }

  /** Sets the ID of this node's Raft group, which it reports to peers in each handshake. */
  public void joined(String groupId) {
    group = groupId;
  }

  public NodeResolver resolver() {
    return resolver;
  }

  public boolean isQuarantined() {
    return quarantined;
  }

  /** Sets the listener that is called when an established connection to a node is lost. */
  public void onDisconnect(Consumer<NodeAddress> listener) {
    disconnectListener = listener;
  }

  void disconnected(NodeAddress node) {
    if (!closed) {
      disconnectListener.accept(node);
    }
  }

  @Override
  public CompletableFuture<byte[]> request(NodeAddress node, byte[] message) {
    return request(node, message, /* byAnyName= */ false);
  }

  @Override
  public CompletableFuture<byte[]> requestByAnyName(NodeAddress address, byte[] message) {
    return request(address, message, /* byAnyName= */ true);
  }

  private CompletableFuture<byte[]> request(NodeAddress node, byte[] message, boolean byAnyName) {
    if (quarantined) {
      return CompletableFuture.failedFuture(
          new IOException("this node has not joined the other members yet"));
    }
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    onLink(
        new Route(node, BusService.NODE),
        response,
        link -> link.request(Payload.of(message), byAnyName, REQUEST_MILLIS, response));
    return response.whenCompleteAsync((result, error) -> {}, nodeThread);
  }

  @Override
  public CompletableFuture<InetAddress> locate(NodeAddress member) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    AtomicReference<OutboundLink> used = new AtomicReference<>();
    onLink(
        new Route(member, BusService.LOCATE),
        response,
        link -> {
          used.set(link);
          link.request(Payload.of(new byte[0]), /* byAnyName= */ false, REQUEST_MILLIS, response);
        });
    return response.thenApply(empty -> requireNonNull(requireNonNull(used.get()).address()));
  }

  @Override
  public CompletableFuture<Boolean> probe(NodeAddress node) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    send(node, BusService.STATUS, new byte[0], REQUEST_MILLIS, response);
    return response.handle((status, error) -> error == null);
  }

  @Override
  public CompletableFuture<Boolean> probeClientPort(NodeAddress member) {
    return locate(member)
        .thenCompose(address ->
            ClientPortProbe.run(
                loop, new InetSocketAddress(address, member.port()), config.sourceAddress()))
        .exceptionallyCompose(failure ->
            isLocalFailure(failure)
                ? CompletableFuture.failedFuture(new LocalConnectException(reason(failure)))
                : CompletableFuture.completedFuture(false));
  }

  /**
   * Sends a request, without retries. The bus thread completes {@code response}; if the bus is
   * closed, it fails at once.
   */
  public void send(
      NodeAddress node,
      BusService service,
      byte[] message,
      long timeoutMillis,
      CompletableFuture<byte[]> response) {
    send(node, service, Payload.of(message), timeoutMillis, response);
  }

  /**
   * Sends a request that is serialized later, on the bus thread. The message must not change until
   * the response has completed.
   */
  public void send(
      NodeAddress node,
      BusService service,
      Payload message,
      long timeoutMillis,
      CompletableFuture<byte[]> response) {
    onLink(
        new Route(node, service),
        response,
        link -> link.request(message, /* byAnyName= */ false, timeoutMillis, response));
  }

  private void onLink(Route route, CompletableFuture<?> response, Consumer<OutboundLink> action) {
    try {
      loop.execute(() -> action.accept(link(route)));
    } catch (RejectedExecutionException e) {
      response.completeExceptionally(e);
    }
  }

  /** Returns the executor of the bus thread, which must be used only for short tasks. */
  public ScheduledExecutorService executor() {
    return loop;
  }

  @Override
  public boolean hasPeerAt(InetAddress address) {
    return security.hasPeerAt(address);
  }

  @Override
  public BusAccess access() {
    return security;
  }

  /** Adds the {@code cluster_bus_*} fields of CLUSTER INFO to {@code fields}. */
  public void addStatistics(Map<String, Long> fields) {
    fields.put("cluster_bus_refused_connections", refusedConnections());
    fields.put("cluster_bus_unresolved_names", resolver.failingNames());
    security.addStatistics(fields);
    fields.put(
        "cluster_bus_previous_certificate_connections",
        channels.stream().filter(this::hasOldCertificates).count());
  }

  /** The number of connections that failed the handshake. */
  public long refusedConnections() {
    return refused.get();
  }

  private OutboundLink link(Route route) {
    OutboundLink existing = links.get(route);
    if (existing != null && !existing.needsReconnect()) {
      return existing;
    }
    OutboundLink link = open(route);
    links.put(route, link);
    return link;
  }

  private OutboundLink open(Route route) {
    OutboundLink link = new OutboundLink(this, self, route.node, route.service);
    if (closed) {
      link.close("this node is shutting down");
    } else {
      link.follow();
    }
    return link;
  }

  private void lookupEnded() {
    try {
      loop.execute(this::followAddresses);
    } catch (RejectedExecutionException e) {
      LOG.debug("A DNS lookup has outlasted the cluster bus", e);
    }
  }

  private void followAddresses() {
    links.values().forEach(OutboundLink::follow);
    if (renewal != null) {
      renewal.link.follow();
    }
  }

  void connect(InetSocketAddress address, OutboundLink link) {
    security.addKnownHost(address.getAddress());
    InetSocketAddress source = config.sourceAddress();
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channel(NioSocketChannel.class)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
            .handler(pipeline(channel -> link))
            .connect(address, source);
    connecting.addListener(done -> {
      if (done.isSuccess()) {
        link.connected(connecting.channel());
      } else {
        // If no socket could be opened, Netty calls this listener on another thread.
        NettyLoop.executeIfOpen(loop.next(), () -> connectFailed(link, source, done.cause()));
      }
    });
  }

  private void connectFailed(
      OutboundLink link, @Nullable InetSocketAddress source, Throwable cause) {
    if (isLocalFailure(cause)) {
      String from = source == null ? "this machine" : "bind-source-addr " + source.getHostString();
      warnings.warn("The cluster bus cannot connect from " + from + ": " + reason(cause));
      link.close(new LocalConnectException(reason(cause)));
    } else {
      link.close(reason(cause));
    }
  }

  /** Whether a connection has failed on this machine, before a packet was sent to the peer. */
  public static boolean isLocalFailure(@Nullable Throwable error) {
    return error != null
        && (error instanceof LocalConnectException
            || error instanceof BindException // no free port, or no source address
            || error instanceof ChannelException // no socket could be opened
            || isLocalFailure(error.getCause()));
  }

  private void expireAndRepeat() {
    expire();
    boolean isQuiet =
        renewal == null
            && draining.isEmpty()
            && links.values().stream().allMatch(OutboundLink::isQuiet);
    loop.schedule(
        this::expireAndRepeat, isQuiet ? QUIET_EXPIRY_MILLIS : EXPIRY_MILLIS, MILLISECONDS);
  }

  private void expire() {
    long now = System.nanoTime();
    security.reloadTlsIfDue(now);
    reviewLinks();
    followAddresses();
    links.values().forEach(link -> link.expire(now));
    links.values().removeIf(OutboundLink::needsReconnect);
    draining.forEach(link -> link.expire(now));
    draining.removeIf(OutboundLink::needsReconnect);
    renewNext(now);
  }

  /**
   * Replaces outgoing connections after a change of a certificate, a Raft group ID or the peer's IP
   * address. It replaces one at a time, because handshakes delay heartbeats. The old connection
   * stays in use until the new one is ready, and is kept if the peer refuses the new one.
   */
  private void renewNext(long now) {
    Renewal current = renewal;
    if (current == null) {
      links.entrySet().stream()
          .filter(each -> each.getValue().takeRenewal(now))
          .findFirst()
          .ifPresent(each -> renewal = new Renewal(each.getKey(), open(each.getKey())));
    } else if (current.link.needsReconnect()) {
      renewal = null;
    } else if (current.link.authenticated) {
      OutboundLink old = links.put(current.route, current.link);
      if (old != null) {
        draining.add(old);
        old.drain();
      }
      renewal = null;
    }
  }

  /**
   * Checks all open connections against the changed cluster secrets and waits until that is done,
   * so that a revoked secret no longer works when CONFIG SET replies.
   */
  private void awaitReview() {
    if (!closed) {
      loop.submit(this::reviewLinks).awaitUninterruptibly(REQUEST_MILLIS);
    }
  }

  /**
   * Closes the connections of peers whose secret or certificate is no longer accepted. Connections
   * that predate a change of this node's certificates or Raft group ID are replaced, so that, for
   * example, removing the old CA later does not cut them.
   */
  private void reviewLinks() {
    for (Channel channel : channels) {
      Link link = channel.pipeline().get(Link.class);
      if (link != null && link.authenticated) {
        link.review(channel);
        if (!link.isAskedToRenew && (hasOldCertificates(channel) || link.hasOldIdentity())) {
          link.isAskedToRenew = true;
          link.renew(channel);
        }
      }
    }
  }

  private boolean hasOldCertificates(Channel channel) {
    Link link = channel.pipeline().get(Link.class);
    return link != null
        && channel.isActive()
        && !Objects.equals(link.certificates, security.tlsContext());
  }

  static String reason(Throwable error) {
    Throwable cause = error.getCause();
    return cause != null
        ? reason(cause)
        : Objects.requireNonNullElse(error.getMessage(), error.toString());
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    loop.submit(() -> links.values().forEach(link -> link.close("this node is shutting down")))
        .awaitUninterruptibly(REQUEST_MILLIS);
    channels.close().awaitUninterruptibly(REQUEST_MILLIS);
    loop.shutdownGracefully(0, 1, SECONDS).awaitUninterruptibly(REQUEST_MILLIS);
    nodeThread.shutdown();
    security.close();
  }
}
