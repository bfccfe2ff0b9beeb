package io.miniredis.cluster.bus;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a node accepts clients: it connects to the client port, shuts down its own output,
 * and waits for the server to close the connection. The kernel completes a connection by itself, so
 * only the close proves that the server has accepted it. No byte is sent, so the probe needs
 * neither TLS nor a password.
 */
final class ClientPortProbe extends ChannelInboundHandlerAdapter {
  private static final int TIMEOUT_MILLIS = 1500;

  private final CompletableFuture<Boolean> result = new CompletableFuture<>();

  private ClientPortProbe() {}

  /**
   * Connects to a node's client port. The future tells whether the server process has accepted the
   * connection in time, and fails if no TCP connection can be made.
   */
  static CompletableFuture<Boolean> run(
      EventLoopGroup loop, InetSocketAddress port, @Nullable InetSocketAddress source) {
    ClientPortProbe probe = new ClientPortProbe();
    new Bootstrap()
        .group(loop)
        .channel(NioSocketChannel.class)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS)
        .handler(probe)
        .connect(port, source)
        .addListener(done -> {
          if (!done.isSuccess()) {
            probe.result.completeExceptionally(done.cause());
          }
        });
    return probe.result;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    Runnable giveUp =
        () -> {
          result.complete(false);
          ctx.close();
        };
    var timeout = ctx.executor().schedule(giveUp, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    ctx.channel()
        .closeFuture()
        .addListener(closed -> {
          timeout.cancel(false);
          result.complete(true);
        });
    ((NioSocketChannel) ctx.channel()).shutdownOutput();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object refusal) {
    ReferenceCountUtil.release(refusal);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ctx.close();
  }
}
