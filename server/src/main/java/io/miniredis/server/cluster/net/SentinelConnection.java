package io.miniredis.server.cluster.net;

import io.miniredis.server.cluster.sentinel.Sentinel;
import io.miniredis.server.cluster.sentinel.SentinelSession;
import io.miniredis.server.net.NettyLoop;
import io.miniredis.server.net.RejectionLog;
import io.miniredis.server.net.SocketAddresses;
import io.miniredis.server.net.preauth.PreAuthGuard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/**
 * The Netty handler that connects one client of the Sentinel port to its {@link SentinelSession}.
 * It runs on the connection's event loop.
 */
final class SentinelConnection extends ChannelInboundHandlerAdapter
    implements SentinelSession.Transport {
  /**
   * A small send buffer: replies are short, and no memory budget covers those of a client that
   * needs no password.
   */
  private static final int SEND_BUFFER_BYTES = 16 * 1024;

  private final Channel channel;
  private final RejectionLog rejections;
  private final SentinelSession session;
  private final BooleanSupplier admission;
  private boolean admitted;

  /**
   * Opens a Sentinel session for the channel.
   *
   * @param admission takes a {@code maxclients} slot for the connection
   */
  SentinelConnection(
      Channel channel, Sentinel sentinel, RejectionLog rejections, BooleanSupplier admission) {
    this.admission = admission;
    channel.config().setOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES);
    channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    channel
        .config()
        .setWriteBufferWaterMark(
            new WriteBufferWaterMark(SEND_BUFFER_BYTES / 2, SEND_BUFFER_BYTES));
    this.channel = channel;
    this.rejections = rejections;
    session = sentinel.open(this);
    channel.closeFuture().addListener(closed -> session.close());
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      session.receive(ByteBufUtil.getBytes(in));
    } finally {
      in.release();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      session.endInput();
    }
  }

  @Override
  public boolean admit() {
    admitted = admitted || admission.getAsBoolean();
    return admitted;
  }

  @Override
  public String remoteAddress() {
    return SocketAddresses.peer(channel);
  }

  @Override
  public String localAddress() {
    return SocketAddresses.own(channel);
  }

  @Override
  public void execute(Runnable task) {
    NettyLoop.executeIfOpen(channel.eventLoop(), task);
  }

  @Override
  public void send(byte[] bytes, boolean last) {
    if (!channel.isWritable()) { // it is closed, or the client's unread replies have piled up
      if (channel.isOpen()) {
        rejections.log(channel, "on the Sentinel port: it does not read its replies");
        PreAuthGuard.resetOnClose(channel);
        channel.close();
      }
      return;
    }
    ChannelFuture sent = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
    boolean floods = !admitted && bytes.length > SentinelSession.MAX_UNSENT_BYTES;
    if (floods) {
      PreAuthGuard.logLongPipeline(channel);
    }
    if (last || floods) {
      sent.addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException)) {
      rejections.log(channel, "on the Sentinel port: " + cause.getClass().getSimpleName());
    }
    channel.close();
  }
}
