package io.miniredis.server.cluster.net;

import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.group.LeaderWatch;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.net.AdmissionControl;
import io.miniredis.server.net.KeepAlive;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.net.OutputLimit;
import io.miniredis.server.net.RejectionLog;
import io.miniredis.server.net.preauth.PreAuthGuard;
import io.miniredis.server.tls.TlsContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the clients of {@code sentinel-port} and {@code leader-port}. Both ports use TLS if the
 * node's port in {@code cluster-nodes} does.
 */
public final class ReplicationGroupPorts {
  private static final int RELAY_BYTES = 4096; // the heap of two channels and their pipelines
  private static final int SENTINEL_BYTES = 4096;
  // The limit per read, so that a flood of input barely delays other clients.
  private static final int SENTINEL_READ_BYTES = 2048;

  private final Engine engine;
  private final Config config;
  private final RelayBuffers relayBuffers;
  private final RelayPorts relayPorts = new RelayPorts();
  private final Supplier<@Nullable ClusterNode> node;
  private final NetworkServer network;
  private final RejectionLog rejections;

  /**
   * Prepares the listeners for {@code sentinel-port} and {@code leader-port}, without opening them.
   *
   * @param node returns null until the server has joined its group
   */
  public ReplicationGroupPorts(
      Engine engine, NetworkServer network, Supplier<@Nullable ClusterNode> node) {
    this.engine = engine;
    this.config = engine.config();
    this.relayBuffers =
        new RelayBuffers(engine.memory(), engine.stats(), OutputLimit.RELAYED.bytes);
    this.node = node;
    this.network = network;
    this.rejections = network.rejectionLog();
  }

  /**
   * Opens {@code sentinel-port} and {@code leader-port}, if they are configured.
   *
   * @param freePorts whether port 0 selects a free port; otherwise it disables the port
   * @throws IOException if a socket cannot be opened
   */
  public void open(boolean freePorts) throws IOException {
    if (freePorts || config.integer(Settings.SENTINEL_PORT) != 0) {
      network.listen(Settings.SENTINEL_PORT, accepting(this::acceptSentinelClient));
    }
    if (freePorts || config.integer(Settings.LEADER_PORT) != 0) {
      network.listen(Settings.LEADER_PORT, accepting(this::acceptForLeader));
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

  /**
   * Accepts a Sentinel client. If the server has a password, the client takes its {@code
   * maxclients} slot only with its first command, so that silent connections cannot lock out
   * clients that know the password.
   */
  private void acceptSentinelClient(SocketChannel channel, ClusterNode joined) {
    boolean hasPassword = !config.get(Settings.SENTINEL_PASSWORD).isEmpty();
    if (!mayConnect(channel, joined, hasPassword)) {
      return;
    }
    PreAuthGuard.install(channel, engine.preAuthBudget()).ticket().add(SENTINEL_BYTES / 4);
    channel
        .config()
        .setRecvByteBufAllocator(
            new FixedRecvByteBufAllocator(SENTINEL_READ_BYTES).maxMessagesPerRead(1));
    TlsContext context = joined.endpoints().usesTls() ? network.tlsContext() : null;
    int bytes = SENTINEL_BYTES + (context == null ? 0 : PreAuthGuard.TLS_BYTES);
    Runnable serve =
        () -> {
          var connection =
              new SentinelConnection(
                  channel,
                  joined.sentinel(),
                  rejections,
                  () -> admitSentinelClient(channel, bytes));
          channel.pipeline().addLast(connection);
          if (!hasPassword && !engine.users().needPassword() && !connection.admit()) {
            AdmissionControl.refuse(channel, AdmissionControl.TOO_MANY);
          }
        };
    if (context == null) {
      serve.run();
    } else {
      network.handshakes().begin(channel, context, session -> serve.run());
    }
  }

  private boolean admitSentinelClient(Channel channel, int bytes) {
    if (!AdmissionControl.acquireSlot(engine)) {
      return false;
    }
    Runnable leave = reserveMemory(channel, bytes, engine.sessionRegistry()::leave);
    channel.closeFuture().addListener(closed -> leave.run());
    return true;
  }

  private void acceptForLeader(SocketChannel channel, ClusterNode joined) {
    LeaderWatch watch = joined.leaderWatch();
    boolean usesTls = joined.endpoints().usesTls();
    ChannelHandler serveHere = network.clientHandler(usesTls);
    if (watch.self().equals(watch.leader())) {
      channel.pipeline().addLast(serveHere);
    } else if (mayConnect(channel, joined, false)) {
      // The client's address is checked here, because the leader sees only this node's.
      LeaderRelay relay =
          new LeaderRelay(
              channel,
              engine.scheduler(),
              watch,
              relayBuffers,
              relayPorts,
              config.sourceAddress(),
              serveHere,
              line -> refuse(channel, joined, line));
      relay.onFailure(joined.reachability()::relayFailed);
      if (usesTls || engine.users().needPassword()) {
        PreAuthGuard.install(channel, engine.preAuthBudget()).ticket().add(RELAY_BYTES / 2);
        relay.admitLater(usesTls, () -> admitRelayed(channel, usesTls));
      } else if (AdmissionControl.acquireSlot(engine)) {
        relay.onEnd(reserveMemory(channel, RELAY_BYTES, engine.sessionRegistry()::leave));
      } else {
        close(channel, joined, AdmissionControl.TOO_MANY);
        return;
      }
      channel.pipeline().addLast(relay);
    }
  }

  /**
   * Counts a client that is proxied to the leader against this node's limits, after its login. It
   * is never refused, because the leader may already have run its commands. A TLS client may never
   * authenticate, so it takes no {@code maxclients} slot here; the leader's limits apply to it.
   */
  private Runnable admitRelayed(Channel channel, boolean usesTls) {
    if (usesTls) {
      network.connectionsWithoutSlot().incrementAndGet();
      return reserveMemory(channel, RELAY_BYTES, network.connectionsWithoutSlot()::decrementAndGet);
    }
    engine.sessionRegistry().admit(Long.MAX_VALUE);
    return reserveMemory(channel, RELAY_BYTES, engine.sessionRegistry()::leave);
  }

  /**
   * Accounts for the heap of an admitted connection that has no session. Returns an action that
   * releases the heap and runs {@code leave}.
   */
  private Runnable reserveMemory(Channel channel, int bytes, Runnable leave) {
    PreAuthGuard.release(channel);
    MemoryReservation lease = engine.memory().open(MemoryPurpose.WORKING);
    lease.grow(bytes);
    return () -> {
      lease.close();
      leave.run();
    };
  }

  /**
   * Applies protected mode and {@code maxclients} to a new connection. Returns false if it was
   * refused.
   */
  private boolean mayConnect(Channel channel, ClusterNode joined, boolean hasOwnPassword) {
    String refusal =
        hasOwnPassword
            ? null
            : AdmissionControl.refusal(config, engine.users(), channel.remoteAddress());
    if (refusal != null) {
      refuse(channel, joined, refusal);
      return false;
    }
    if (!AdmissionControl.hasFreeSlot(engine)) {
      close(channel, joined, AdmissionControl.TOO_MANY);
      return false;
    }
    KeepAlive.set(channel, config.integer(Settings.TCP_KEEPALIVE), engine.scheduler());
    return true;
  }

  private void refuse(Channel channel, ClusterNode joined, String line) {
    engine.stats().connectionsRejected.increment();
    close(channel, joined, line);
  }

  /**
   * Closes a connection with an error. With TLS the error is only logged, because sending it would
   * need a handshake.
   */
  private void close(Channel channel, ClusterNode joined, String line) {
    if (joined.endpoints().usesTls()) {
      rejections.log(channel, line.substring(1));
      channel.close();
    } else {
      AdmissionControl.refuse(channel, line);
    }
  }
}
