package io.miniredis.client.internal.connection;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.MaintNotificationsConfig;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.NettyCustomizer;
import io.miniredis.client.QueueCommandException;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.PendingFutures;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Threads;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Opens connections. Lettuce's reconnect and command timeout are off: the first would repeat
 * commands that must not run twice, the second would cut blocking commands. {@link NodeConnection}
 * and {@link BlockingCommand} implement both.
 */
final class Connector implements AutoCloseable {
  private static final int FLUSHES_TOGETHER = 256;
  private static final long SHUTDOWN_SECONDS = 2;

  /**
   * How many connection attempts a topology lookup gets beyond one per address. Few suffice, since
   * lookups are repeated.
   */
  private static final int SPARE_ATTEMPTS = 2;

  private final Seeds seeds;
  private final Addresses addresses = new Addresses();
  private final ClientResources resources;
  private final RedisClient client;
  private final DelayedExecutor delayedExecutor;
  private volatile boolean closing;
  private volatile boolean reached;
  private final Set<Handshake> opening = ConcurrentHashMap.newKeySet();

  private record Handshake(Node node, Consumer<Throwable> fail) {}

  private final Map<StatefulConnection<?, ?>, Node> open = new ConcurrentHashMap<>();

  /** Lettuce's running attempts to connect. They need the event loops until they have ended. */
  private final PendingFutures connecting = new PendingFutures();

  private final Set<Channel> channels = ConcurrentHashMap.newKeySet();

  Connector(Seeds seeds, SslOptions tls) {
    if (isLettuce7() && Channel.class.getResource("IoHandlerFactory.class") == null) {
      throw new QueueConnectionException(
          "cannot connect: Lettuce 7 needs Netty 4.2, but this application has Netty 4.1, as"
              + " Quarkus does. Depend on Lettuce 6.6 (io.lettuce:lettuce-core:6.6.0.RELEASE),"
              + " which works with both",
          null);
    }
    this.seeds = seeds;
    resources =
        ClientResources.builder()
            .threadFactoryProvider(Threads::network)
            .nettyCustomizer(new ChannelSetup())
            .socketAddressResolver(addresses)
            .build();
    client = RedisClient.create(resources);
    client.setOptions(
        options()
            .sslOptions(tls)
            .autoReconnect(false)
            .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
            .timeoutOptions(TimeoutOptions.builder().timeoutCommands(false).build())
            .socketOptions(socketOptions(seeds))
            .build());
    client.addListener(new CloseWhenLost());
    delayedExecutor = new DelayedExecutor(Threads.network("mini-redis-timer"));
  }

  /**
   * Enables TCP keepalive, except for Unix sockets, where Netty would log a warning per connection.
   */
  static SocketOptions socketOptions(Seeds seeds) {
    SocketOptions.Builder options = SocketOptions.builder().connectTimeout(Duration.ofSeconds(10));
    if (seeds.nodes().stream().allMatch(node -> node.port() == 0)) {
      return options.keepAlive(false).build();
    }
    return options
        .keepAlive(
            SocketOptions.KeepAliveOptions.builder()
                .enable()
                .idle(Duration.ofSeconds(10))
                .interval(Duration.ofSeconds(5))
                .count(3)
                .build())
        .build();
  }

  /** Turns off Lettuce 7's maintenance notifications. Lettuce 6 lacks that option. */
  private static ClientOptions.Builder options() {
    ClientOptions.Builder options = ClientOptions.builder();
    if (isLettuce7()) {
      options.maintNotificationsConfig(MaintNotificationsConfig.disabled());
    }
    return options;
  }

  private static boolean isLettuce7() {
    return ClientOptions.class.getResource("MaintNotificationsConfig.class") != null;
  }

  DelayedExecutor delayedExecutor() {
    return delayedExecutor;
  }

  /** The time limit for a reply, in nanoseconds. */
  long replyTimeoutNanos() {
    return seeds.timeout().toNanos();
  }

  /** Whether a connection for commands, as opposed to a topology lookup, has ever been opened. */
  boolean hasConnected() {
    return reached;
  }

  /** Opens a connection for commands. Cancelling the future ends the attempts. */
  CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connect(Node node) {
    return node.equals(Node.UNKNOWN)
        ? CompletableFuture.failedFuture(
            new RedisConnectionException(
                "none of the Sentinels " + seeds.nodes() + " has named it"))
        : connect(seeds.dataUri(node), false);
  }

  /** Opens a connection for a topology lookup, with a limited number of attempts. */
  CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connectForLookup(RedisURI uri) {
    return connect(uri, true);
  }

  private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> connect(
      RedisURI uri, boolean forLookup) {
    Node node = Node.of(uri);
    CompletableFuture<StatefulRedisConnection<byte[], byte[]>> result = new CompletableFuture<>();
    Handshake handshake = new Handshake(node, result::completeExceptionally);
    opening.add(handshake);
    Runnable stopTimer =
        delayedExecutor.after(
            replyTimeoutNanos(),
            () -> handshake.fail.accept(new RedisConnectionException(node + " does not answer")));
    result.whenComplete((connection, problem) -> {
      opening.remove(handshake);
      stopTimer.run();
    });
    try {
      addresses
          .of(uri, seeds)
          .thenAccept(all ->
              new ConnectionRace<>(
                      result,
                      delayedExecutor,
                      all.size(),
                      forLookup ? all.size() + SPARE_ATTEMPTS : Integer.MAX_VALUE,
                      attempts(uri, all, forLookup),
                      this::close)
                  .startNext())
          .exceptionally(problem -> {
            result.completeExceptionally(Futures.cause(problem));
            return null;
          });
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
    return result;
  }

  /**
   * Returns the function that starts the nth attempt of a {@code ConnectionRace}. The first attempt
   * uses the addresses in {@code first}. Later ones resolve the host name again, since an
   * unresponsive machine may return with another address.
   */
  private IntFunction<CompletableFuture<StatefulRedisConnection<byte[], byte[]>>> attempts(
      RedisURI uri, List<RedisURI> first, boolean forLookup) {
    Addresses.Rotation rotation = new Addresses.Rotation();
    return number ->
        (number == 0 ? CompletableFuture.completedFuture(first) : addresses.of(uri, seeds))
            .exceptionally(unresolved -> first)
            .thenCompose(current -> attempt(rotation.next(current), forLookup));
  }

  private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> attempt(
      RedisURI address, boolean forLookup) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    connecting.add(ended); // first, so that close() either sees this attempt or prevents it
    return startAttempt(address, forLookup)
        .whenComplete((connection, problem) -> ended.complete(null));
  }

  private CompletableFuture<StatefulRedisConnection<byte[], byte[]>> startAttempt(
      RedisURI address, boolean forLookup) {
    if (closing) {
      return CompletableFuture.failedFuture(new RedisConnectionException("the client is closed"));
    }
    try {
      return client
          .connectAsync(ByteArrayCodec.INSTANCE, address)
          .toCompletableFuture()
          .exceptionallyCompose(problem -> CompletableFuture.failedFuture(withoutPassword(problem)))
          .thenApply(connection -> {
            open.put(connection, Node.of(address));
            addresses.onConnected(address);
            if (!forLookup) {
              reached = true;
            }
            return connection;
          });
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Removes the password from a handshake error. A server on which AUTH is renamed quotes it. */
  private static Throwable withoutPassword(Throwable problem) {
    String error = String.valueOf(rootOf(problem).getMessage());
    String harmless = Replies.withoutArguments(error);
    return harmless.equals(error)
        ? problem
        : new RedisConnectionException(
            "the handshake failed", new RedisCommandExecutionException(harmless));
  }

  /** Makes the next connection to a node prefer another of its addresses. */
  void avoidAddress(Node node) {
    addresses.avoid(node);
  }

  /** Whether a server has rejected a connection for a lasting reason, such as a wrong password. */
  static boolean isRejection(Throwable problem) {
    Throwable reply = rootOf(problem);
    if (!(reply instanceof QueueCommandException
        || reply instanceof RedisCommandExecutionException)) {
      return false;
    }
    String error = String.valueOf(reply.getMessage());
    return RetryableError.of(error, true) == null && !error.contains("max number of clients");
  }

  /** Closes a connection; its running commands fail as lost. A second call does nothing. */
  void close(StatefulConnection<?, ?> connection) {
    if (open.remove(connection) != null && !closing) {
      connection.closeAsync();
    }
  }

  /** Closes all connections to a node, also those whose handshake it has not answered. */
  void closeAll(Node node) {
    for (Handshake handshake : opening) {
      if (handshake.node.equals(node)) {
        handshake.fail.accept(new RedisConnectionException(node + " is not a master"));
      }
    }
    open.forEach((connection, to) -> {
      if (to.equals(node)) {
        close(connection);
      }
    });
  }

  boolean isClosing() {
    return closing;
  }

  /**
   * Returns a message for a connection failure that includes the underlying reason, which Lettuce
   * reports only in the exception's cause.
   */
  static String describe(Throwable problem) {
    Throwable root = rootOf(problem);
    String reason = root.getMessage() == null ? root.toString() : root.getMessage();
    return root == problem ? reason : problem.getMessage() + ": " + reason;
  }

  static QueueConnectionException cannotConnect(Throwable problem) {
    return new QueueConnectionException("cannot connect: " + describe(problem), problem);
  }

  private static Throwable rootOf(Throwable problem) {
    return ErrorText.chain(problem).getLast();
  }

  /** Marks the client as closing: {@link #close} will close all connections together. */
  void markClosing() {
    closing = true;
  }

  /** Closes all connections, and ends the threads. An interrupt does not cut that short. */
  @Override
  public void close() {
    opening.forEach(each -> each.fail.accept(new RedisConnectionException("the client is closed")));
    addresses.close();
    delayedExecutor.close();
    channels.forEach(Channel::close);
    long limit = TimeUnit.SECONDS.toNanos(SHUTDOWN_SECONDS);
    Futures.awaitUninterruptibly(connecting.whenDone(), limit);
    Futures.awaitUninterruptibly(
        client.shutdownAsync(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS), 2 * limit);
    Futures.awaitUninterruptibly(
        resources.shutdown(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS), 2 * limit);
    Futures.awaitUninterruptibly(delayedExecutor.shutDown(), limit);
  }

  /** Closes lost connections, because Lettuce returns their pending commands only then. */
  private final class CloseWhenLost implements RedisConnectionStateListener {
    @Override
    public void onRedisDisconnected(RedisChannelHandler<?, ?> connection) {
      if (connection instanceof StatefulConnection<?, ?> lost) {
        close(lost);
      }
    }
  }

  /**
   * Allocates heap buffers by default, and direct buffers only for socket I/O. Lettuce parses
   * replies byte by byte, which is slow in direct memory where Netty does not use {@code Unsafe},
   * as on Java 25.
   */
  private static final class HeapAllocator extends AbstractByteBufAllocator {
    @Override
    protected ByteBuf newHeapBuffer(int capacity, int max) {
      return Unpooled.buffer(capacity, max);
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int max) {
      return DEFAULT.directBuffer(capacity, max);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return DEFAULT.isDirectBufferPooled();
    }
  }

  private final class ChannelSetup implements NettyCustomizer {
    @Override
    public void afterBootstrapInitialized(Bootstrap bootstrap) {
      bootstrap.option(ChannelOption.ALLOCATOR, new HeapAllocator());
    }

    /**
     * Combines the writes of concurrent threads to one socket write. Also registers the channel,
     * since closing it is the only way to end its handshake.
     */
    @Override
    public void afterChannelInitialized(Channel channel) {
      channel.pipeline().addFirst(new FlushConsolidationHandler(FLUSHES_TOGETHER, true));
      channels.add(channel);
      channel.closeFuture().addListener(closed -> channels.remove(channel));
      if (closing) {
        channel.eventLoop().execute(channel::close); // after Lettuce has set it up
      }
    }
  }
}
