package io.miniredis.server.net;

import io.miniredis.server.engine.admission.PreAuthBudget;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.http.HttpExchange;
import io.miniredis.server.http.HttpListener;
import io.miniredis.server.net.preauth.PreAuthGuard;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The port of the metrics or of the console. It has its own thread, so it answers while commands
 * block the event loops.
 *
 * <p>The JDK's HTTP server cannot share the {@link PreAuthBudget}: it hides its connections, and
 * gives a thread to each request from its first byte. Netty's HTTP codec would replace only the
 * grammar: it keeps objects for each header, which the budget cannot see, and its frequent
 * advisories would be flagged in the shaded jar, whose users cannot update it.
 */
final class HttpPort implements HttpListener {
  private static final int MIN_READ = 1024;
  private static final int MAX_READ = 16 * 1024;
  private static final int END_SECONDS = 2;

  private final EventLoopGroup loop;
  private final int port;

  /**
   * Starts the port's thread, and listens on the given address.
   *
   * @param bind {@code *} is both address families; {@code 0.0.0.0} and {@code ::} are one each
   * @param transport prepares a new connection, and then runs the given action to start serving
   *     HTTP on it
   */
  HttpPort(
      String bind,
      int port,
      PreAuthBudget budget,
      Scheduler scheduler,
      BiConsumer<Channel, Runnable> transport,
      Consumer<HttpExchange> handler)
      throws IOException {
    var address =
        new InetSocketAddress(bind.equals("*") ? null : InetAddress.getByName(bind), port);
    ChannelFactory<ServerChannel> sockets =
        bind.equals("*")
            ? NioServerSocketChannel::new
            : new BindAddresses(List.of(address.getAddress()))::newSocket;
    loop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("mini-redis-http", true), NioIoHandler.newFactory());
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channelFactory(sockets)
            .handler(new AcceptFailureHandler(scheduler))
            // No pool: it would keep direct memory that a small server needs for its clients.
            .childOption(ChannelOption.ALLOCATOR, new UnpooledByteBufAllocator(false))
            .childOption(
                ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(MIN_READ, MIN_READ, MAX_READ))
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    PreAuthGuard.installForHttp(channel, budget);
                    transport.accept(
                        channel,
                        () ->
                            channel
                                .pipeline()
                                .addLast(new HttpConnection(channel, budget, scheduler, handler)));
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      throw new IOException(bound.cause().getMessage(), bound.cause());
    }
    this.port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    NettyThreadLocals.remove();
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(END_SECONDS, TimeUnit.SECONDS);
    NettyThreadLocals.remove();
  }
}
