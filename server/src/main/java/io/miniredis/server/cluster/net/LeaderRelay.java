package io.miniredis.server.cluster.net;

import io.miniredis.server.cluster.group.LeaderWatch;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.net.AdmissionControl;
import io.miniredis.server.net.KeepAlive;
import io.miniredis.server.net.NettyInternals;
import io.miniredis.server.net.NettyLoop;
import io.miniredis.server.net.preauth.PreAuthGuard;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Proxies one connection of {@code leader-port} to the leader. Transactions, blocking,
 * subscriptions and authentication are state of the connection, so it copies bytes and parses no
 * commands.
 *
 * <p>It connects to the leader's ordinary port, which never relays, so there can be no loop. It
 * waits during an election, and ends when either side closes or the leader changes. Both channels
 * run on the client's event loop.
 *
 * <p>The leader's IP address may have been reassigned to another host, which must not get a
 * client's password. So no byte is copied until the leader has answered on the cluster bus at that
 * address, both before and after the connection was made.
 *
 * <p>A {@link PreAuthGuard} limits the client's traffic until the leader's replies show that it has
 * authenticated. With TLS they show only that the handshake has begun; from then on, the leader's
 * own limits on unauthenticated clients apply.
 */
final class LeaderRelay extends ChannelInboundHandlerAdapter {
  private static final int MAX_WAIT_MILLIS = 5000;
  private static final int CONNECT_MILLIS = 1000;
  private static final int RETRY_MILLIS = 100;
  private static final int LOGIN_BYTES = 8 * 1024;

  /**
   * How long to wait for the last replies of a leader that transfers the leadership. That leader
   * closes the connection itself once it has sent them.
   */
  private static final int GRACE_MILLIS = 500;

  private enum State {
    WAITING,
    CONNECTING,
    RELAYING,
    ENDED
  }

  private final SocketChannel client;
  private final Scheduler scheduler;
  private final LeaderWatch watch;
  private final @Nullable InetSocketAddress configuredSource;
  private final ChannelHandler serveHere;
  private final Consumer<String> refuse;
  private final RelayBuffers buffers;
  private final RelayPorts ports;
  // Input that arrived while reading was paused: epoll reads anyway once the peer closes.
  private final Queue<Object> early = new ArrayDeque<>();
  private Runnable onEnd = () -> {};
  private BiConsumer<NodeAddress, String> onFailure = (leader, reason) -> {};
  private String lastFailure = "it does not answer";
  // Counts the client against this node's connection and memory limits, once it has authenticated;
  // null if that is not pending.
  private @Nullable Supplier<Runnable> admission;
  // Detects the client's login in the leader's replies; null with TLS, which hides them.
  private @Nullable LoginDetector login;
  private Runnable stopListening = () -> {};
  private State state = State.WAITING;
  private @Nullable NodeAddress target;
  private int attempts;
  private @Nullable SocketChannel upstream;
  private boolean inputEnded;
  private long earlyBytes;

  /**
   * Creates the relay for one client.
   *
   * @param configuredSource {@code bind-source-addr}; null if it is not set
   * @param serveHere takes the connection over if this node becomes the leader
   * @param refuse closes the connection with an error line
   */
  LeaderRelay(
      SocketChannel client,
      Scheduler scheduler,
      LeaderWatch watch,
      RelayBuffers buffers,
      RelayPorts ports,
      @Nullable InetSocketAddress configuredSource,
      ChannelHandler serveHere,
      Consumer<String> refuse) {
    this.client = client;
    this.scheduler = scheduler;
    this.watch = watch;
    this.buffers = buffers;
    this.ports = ports;
    this.configuredSource = configuredSource;
    this.serveHere = serveHere;
    this.refuse = refuse;
  }

  /**
   * Sets the action that frees the client's {@code maxclients} slot when the relay closes, or
   * passes the connection to this node.
   */
  void onEnd(Runnable action) {
    onEnd = action;
  }

  /** Sets the listener that is told when the leader cannot be reached, and why. */
  void onFailure(BiConsumer<NodeAddress, String> listener) {
    onFailure = listener;
  }

  /**
   * Defers counting the client against {@code maxclients} until it has authenticated. {@code admit}
   * then counts it, and returns the action that undoes this when the relay ends.
   */
  void admitLater(boolean encrypted, Supplier<Runnable> admit) {
    admission = admit;
    login = encrypted ? null : new LoginDetector();
  }

  private void admitIfAuthenticated(ByteBuf replies) {
    Supplier<Runnable> admit = admission;
    if (admit != null
        && state == State.RELAYING
        && (login == null || login.hasSucceeded(replies))) {
      admission = null;
      onEnd = admit.get();
      readClient();
    }
  }

  /**
   * Pauses reading from a client that has not authenticated yet. A large command may follow AUTH,
   * and must not exceed the input limit for unauthenticated clients before AUTH is answered.
   */
  private void throttleLogin() {
    PreAuthGuard guard = admission == null ? null : PreAuthGuard.of(client);
    if (guard != null && guard.traffic() >= LOGIN_BYTES && client.config().isAutoRead()) {
      client.config().setAutoRead(false);
      after(RETRY_MILLIS, this::readClient);
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    client.config().setAutoRead(false).setAllowHalfClosure(true);
    stopListening = watch.listen(() -> execute(this::advance));
    after(MAX_WAIT_MILLIS, this::endWait);
    execute(this::advance);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    state = State.ENDED;
    stopListening.run();
    early.forEach(ReferenceCountUtil::release);
    early.clear();
    if (upstream != null) {
      upstream.close();
    }
    count();
    onEnd.run();
  }

  /**
   * Reacts to the current leader: connects to it, serves the client locally, or closes a connection
   * to a former leader.
   */
  private void advance() {
    NodeAddress leader = watch.leader();
    if (state == State.CONNECTING && !isTarget(leader)) {
      state = State.WAITING;
    }
    if (state == State.WAITING) {
      if (watch.self().equals(leader)) {
        handOver();
      } else if (leader != null) {
        connect(leader);
      } else if (watch.isDown()) {
        endWait();
      }
    } else if (state == State.RELAYING && !isTarget(leader)) {
      after(GRACE_MILLIS, this::closeIfDeposed);
    }
  }

  private boolean isTarget(@Nullable NodeAddress leader) {
    return leader != null && leader.equals(target);
  }

  private void closeIfDeposed() {
    if (upstream != null && !isTarget(watch.leader())) {
      upstream.close();
    }
  }

  private void endWait() {
    if (state == State.WAITING || state == State.CONNECTING) {
      state = State.ENDED;
      NodeAddress leader = watch.leader();
      if (leader != null) {
        onFailure.accept(leader, lastFailure);
      }
      refuse.accept(
          leader == null
              ? "-" + watch.refusal()
              : "-MASTERDOWN This node cannot connect to the master " + leader.endpoint());
    }
  }

  private void handOver() {
    Queue<Object> input = new ArrayDeque<>(early);
    early.clear();
    client.pipeline().remove(this).addLast(serveHere);
    readClient();
    input.forEach(client.pipeline()::fireChannelRead);
    if (inputEnded) {
      client.pipeline().fireChannelReadComplete();
      client.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }
  }

  private void connect(NodeAddress leader) {
    state = State.CONNECTING;
    target = leader;
    new Upstream(leader, ++attempts).begin();
  }

  /**
   * Chooses the source address of the connection to the leader. A remote client must not appear to
   * the leader as a local one, which protected mode and {@code enable-debug-command local} trust.
   */
  private @Nullable InetSocketAddress source(InetSocketAddress leader) {
    return AdmissionControl.isThisMachine(leader)
            && !AdmissionControl.isThisMachine(client.remoteAddress())
        ? new InetSocketAddress(client.localAddress().getAddress(), 0)
        : configuredSource;
  }

  private @Nullable InetSocketAddress source(InetSocketAddress leader, int port) {
    InetSocketAddress source = source(leader);
    if (port == RelayPorts.ANY) {
      return source;
    }
    return source == null
        ? new InetSocketAddress(port)
        : new InetSocketAddress(source.getAddress(), port);
  }

  private void relay(SocketChannel leader) {
    state = State.RELAYING;
    upstream = leader;
    KeepAlive.setForMember(leader, scheduler);
    leader.closeFuture().addListener(closed -> afterWrites(client, ChannelFutureListener.CLOSE));
    earlyBytes = 0;
    while (!early.isEmpty()) {
      leader.writeAndFlush(early.remove()).addListener(written -> execute(this::count));
    }
    leader.config().setAutoRead(true);
    readClient();
    passEndOfInput();
  }

  /**
   * Resumes reading from the client, unless its input has ended: epoll has then deregistered the
   * socket, and would fail.
   */
  private void readClient() {
    if (!inputEnded && client.isOpen()) {
      client.config().setAutoRead(true);
    }
  }

  /** Passes a client's half-close on to the leader, so that the client still gets its replies. */
  private void passEndOfInput() {
    SocketChannel leader = upstream;
    if (inputEnded && leader != null) {
      afterWrites(leader, written -> leader.shutdownOutput());
    }
  }

  private static void afterWrites(Channel channel, ChannelFutureListener action) {
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(action);
  }

  /** Copies bytes to the other side, and pauses reading while that side is not writable. */
  private void copy(Object bytes, Channel from, Channel to) {
    ChannelFuture write = to.writeAndFlush(bytes);
    if (!to.isWritable()) {
      from.config().setAutoRead(false);
    }
    if (!write.isDone()) {
      count();
      // Count the buffered bytes again after the write. That needs a later task, because Netty
      // still includes the written bytes while the listeners run.
      write.addListener(written -> execute(this::count));
    }
  }

  private void count() {
    boolean counts = state != State.ENDED && client.isOpen() && admission == null;
    buffers.update(client, !counts ? 0 : earlyBytes + unsent(client) + unsent(upstream));
  }

  private static long unsent(@Nullable Channel channel) {
    return channel == null ? 0 : NettyInternals.queuedBytes(channel);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object bytes) {
    if (upstream == null) {
      early.add(bytes);
      earlyBytes += ((ByteBuf) bytes).capacity();
      count();
    } else {
      copy(bytes, client, upstream);
      throttleLogin();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (upstream != null && client.isWritable()) {
      upstream.config().setAutoRead(true);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      inputEnded = true;
      passEndOfInput();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    client.close();
  }

  private void execute(Runnable task) {
    NettyLoop.executeIfOpen(client.eventLoop(), task);
  }

  private void after(int millis, Runnable task) {
    NettyLoop.of(scheduler, client.eventLoop()).schedule(task, millis);
  }

  /**
   * One attempt to connect to the leader. After a success, it handles the leader's side of the
   * relay.
   */
  private final class Upstream extends ChannelInboundHandlerAdapter {
    private final NodeAddress leader;
    private final int attempt;
    // What the leader sent before the cluster bus confirmed that this IP address is still the
    // leader's, which is at most an error that refuses the connection.
    private final Queue<ByteBuf> unverified = new ArrayDeque<>();

    Upstream(NodeAddress leader, int attempt) {
      this.leader = leader;
      this.attempt = attempt;
    }

    void begin() {
      locate(address -> {
        if (address != null && isWanted()) {
          connect(address, ports.take());
        } else {
          retry();
        }
      });
    }

    /**
     * Passes the leader's IP address and port to {@code next} once the leader has answered on the
     * cluster bus at that address, or null if it does not answer.
     */
    private void locate(Consumer<@Nullable InetSocketAddress> next) {
      var unused =
          watch
              .locate(leader)
              .whenComplete((address, error) ->
                  execute(() -> {
                    if (error != null) {
                      recordFailure(error);
                    }
                    next.accept(address);
                  }));
    }

    private void recordFailure(Throwable error) {
      Throwable cause = error.getCause();
      if (cause == null) {
        lastFailure = Objects.requireNonNullElse(error.getMessage(), error.toString());
      } else {
        recordFailure(cause);
      }
    }

    private void connect(InetSocketAddress address, int sourcePort) {
      ChannelFuture connecting =
          new Bootstrap()
              .group(client.eventLoop())
              .channel(client.getClass())
              .disableResolver()
              .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
              .option(ChannelOption.AUTO_READ, false)
              .option(ChannelOption.SO_REUSEADDR, true)
              .handler(this)
              .connect(address, source(address, sourcePort));
      connecting.addListener(done -> {
        if (done.isSuccess()) {
          connected((SocketChannel) connecting.channel(), address);
        } else { // if no socket could be opened, Netty calls this on another thread
          execute(() -> connectFailed(address, sourcePort, done.cause()));
        }
      });
    }

    private void connected(SocketChannel channel, InetSocketAddress address) {
      InetSocketAddress local = channel.localAddress();
      if (local != null) {
        channel.closeFuture().addListener(closed -> ports.release(local.getPort()));
      }
      locate(now -> finish(channel, address.equals(now)));
    }

    private void connectFailed(InetSocketAddress address, int sourcePort, Throwable cause) {
      if (sourcePort != RelayPorts.ANY && isWanted()) {
        new Upstream(leader, attempt).connect(address, RelayPorts.ANY);
      } else {
        recordFailure(cause);
        retry();
      }
    }

    private void finish(SocketChannel channel, boolean isVerified) {
      if (isVerified && isWanted()) {
        unverified.forEach(client::writeAndFlush);
        relay(channel);
      } else {
        channel.close();
        unverified.forEach(ByteBuf::release);
        retry();
      }
      unverified.clear();
    }

    private boolean isWanted() {
      return state == State.CONNECTING && attempt == attempts && isTarget(watch.leader());
    }

    private void retry() {
      if (state == State.CONNECTING && attempt == attempts) {
        state = State.WAITING;
        after(isTarget(watch.leader()) ? RETRY_MILLIS : 0, LeaderRelay.this::advance);
      }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
      if (ctx.channel() != upstream) {
        unverified.add((ByteBuf) bytes);
        return;
      }
      admitIfAuthenticated((ByteBuf) bytes);
      copy(bytes, ctx.channel(), client);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
      if (ctx.channel().isWritable()) {
        readClient();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      if (login == null && !client.isWritable()) {
        // The leader has reset the connection of a client that does not read, so reset it here too.
        PreAuthGuard.resetOnClose(client);
        client.close();
      }
      ctx.close();
    }
  }
}
