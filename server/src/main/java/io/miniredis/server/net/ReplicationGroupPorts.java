package io.miniredis.server.net;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.group.LeaderWatch;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.memory.HeapLease;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.tls.TlsContext;
import io.miniredis.server.tls.TlsContextHolder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits the clients of {@code sentinel-port} and {@code leader-port}. Both ports speak TLS if the
 * node's port in {@code cluster-nodes} does.
 */
final class ReplicationGroupPorts {
  private static final int RELAY_BYTES = 4096; // two channels with their pipelines
  private static final int SENTINEL_BYTES = 4096;

  private final Engine engine;
  private final Config config;
  private final RelayBuffers relayBuffers;
  private final Supplier<@Nullable ClusterNode> node;
  private final TlsContextHolder tls;
  private final ChannelHandler plain;
  private final ChannelHandler secure;
  private final RejectionLog rejections;
  private final BooleanSupplier acquireSlot;

  /**
   * @param node null until the server has joined its group
   * @param plain serves a connection as the ordinary port does; {@code secure} as that for TLS
   * @param acquireSlot takes one of the {@code maxclients} slots, or counts a rejection
   */
  ReplicationGroupPorts(
      Engine engine,
      Supplier<@Nullable ClusterNode> node,
      TlsContextHolder tls,
      ChannelHandler plain,
      ChannelHandler secure,
      BooleanSupplier acquireSlot,
      RejectionLog rejections) {
    this.acquireSlot = acquireSlot;
    this.engine = engine;
    this.config = engine.config();
    this.relayBuffers =
        new RelayBuffers(engine.memory(), engine.stats(), ConnectionOutput.MAX_UNREAD / 2);
    this.node = node;
    this.tls = tls;
    this.plain = plain;
    this.secure = secure;
    this.rejections = rejections;
  }

  /**
   * Opens the ports that the settings name.
   *
   * @param freePorts whether port 0 selects a free port; otherwise it disables the port
   */
  void open(Function<ChannelHandler, TcpListener> listeners, boolean freePorts) throws IOException {
    if (freePorts || config.integer(Settings.SENTINEL_PORT) != 0) {
      listen(Settings.SENTINEL_PORT, listeners.apply(accepting(this::acceptSentinelClient)));
    }
    if (freePorts || config.integer(Settings.LEADER_PORT) != 0) {
      listen(Settings.LEADER_PORT, listeners.apply(accepting(this::acceptForLeader)));
    }
  }

  private void listen(Setting<Integer> setting, TcpListener listener) throws IOException {
    int port = listener.listen(config.get(Settings.BIND), config.integer(setting));
    config.put(setting, port); // a free port becomes the setting
    config.onChange(Settings.BIND, names -> bind(listener, names, port));
  }

  private static void bind(TcpListener listener, List<String> names, int port) {
    try {
      listener.listen(names, port);
    } catch (IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()));
    }
  }

  private ChannelHandler accepting(BiConsumer<SocketChannel, ClusterNode> accept) {
    return new ChannelInitializer<SocketChannel>() {
      @Override
      protected void initChannel(SocketChannel channel) {
        ClusterNode joined = node.get();
        if (joined == null) {
          channel.close();
        } else {
          accept.accept(channel, joined);
        }
      }
    };
  }

  private void acceptSentinelClient(SocketChannel channel, ClusterNode joined) {
    boolean hasPassword = !config.get(Settings.SENTINEL_PASSWORD).isEmpty();
    if (!admit(channel, joined, hasPassword)) {
      return;
    }
    channel.closeFuture().addListener(closed -> engine.sessionRegistry().leave());
    countUntilClosed(channel, SENTINEL_BYTES);
    TlsContext context = tls.context();
    if (context != null && joined.endpoints().usesTls()) {
      countUntilClosed(channel, ClientBufferUsage.TLS_BYTES);
      channel.pipeline().addLast(new SslHandler(context.accept()));
    }
    channel.pipeline().addLast(new SentinelConnection(channel, joined.sentinel(), rejections));
  }

  private void acceptForLeader(SocketChannel channel, ClusterNode joined) {
    LeaderWatch watch = joined.leaderWatch();
    ChannelHandler serveHere = joined.endpoints().usesTls() ? secure : plain;
    if (watch.self().equals(watch.leader())) {
      channel.pipeline().addLast(serveHere);
    } else if (admit(channel, joined, false)) { // the leader will see this node's address
      countUntilClosed(channel, RELAY_BYTES);
      channel
          .pipeline()
          .addLast(
              new LeaderRelay(
                  channel,
                  watch,
                  relayBuffers,
                  config.sourceAddress(),
                  serveHere,
                  line -> refuse(channel, joined, line),
                  engine.sessionRegistry()::leave));
    }
  }

  /** Counts the heap of a connection that has no session. */
  private void countUntilClosed(Channel channel, int bytes) {
    HeapLease lease = new HeapLease(engine.memory());
    lease.add(bytes);
    channel.closeFuture().addListener(closed -> lease.close());
  }

  /** Counts a connection, or refuses it by protected mode or {@code maxclients}. */
  private boolean admit(Channel channel, ClusterNode joined, boolean hasOwnPassword) {
    String refusal =
        hasOwnPassword
            ? null
            : AdmissionControl.refusal(config, engine.users(), channel.remoteAddress());
    if (refusal != null) {
      refuse(channel, joined, refusal);
      return false;
    }
    if (!acquireSlot.getAsBoolean()) {
      close(channel, joined, AdmissionControl.TOO_MANY);
      return false;
    }
    KeepAlive.set(channel, config.integer(Settings.TCP_KEEPALIVE));
    return true;
  }

  private void refuse(Channel channel, ClusterNode joined, String line) {
    engine.stats().connectionsRejected.increment();
    close(channel, joined, line);
  }

  /** With TLS the line is logged, since sending it would need a handshake. */
  private void close(Channel channel, ClusterNode joined, String line) {
    if (joined.endpoints().usesTls()) {
      rejections.log(channel, line.substring(1));
      channel.close();
    } else {
      AdmissionControl.refuse(channel, line);
    }
  }
}
