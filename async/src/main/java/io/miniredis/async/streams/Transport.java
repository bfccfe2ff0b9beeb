package io.miniredis.async.streams;

import io.miniredis.async.Event;
import io.miniredis.async.EventLoop;
import io.miniredis.async.Future;
import io.miniredis.async.RuntimeError;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Connects a channel with its reader and writer, as the last handler of the channel's pipeline.
 *
 * <p>A connection whose peer has shut down output stays open for writing, except with TLS, which
 * has no half-closed connections. Closing sends the buffered bytes first.
 */
final class Transport extends ChannelInboundHandlerAdapter {
  /** Notified when the connection is open, after the TLS handshake, and when it is closed. */
  interface Listener {
    /** The connection can be used. */
    void connectionMade(Transport transport);

    /** The connection is closed; it may never have been open. */
    void connectionLost(Transport transport);
  }

  final EventLoop loop;
  final Channel channel;
  final StreamReader reader;
  final StreamWriter writer;
  final WriteBuffer out;
  private final Event closed = new Event();
  private final Listener owner;
  private @Nullable SocketAddress peerName;
  private @Nullable SocketAddress ownName;
  private @Nullable Throwable failure;
  private boolean opened;
  private boolean over;
  private boolean closing;
  private boolean aborted;
  private boolean eofWritten;
  private boolean eofSent;
  private boolean lost;

  Transport(EventLoop loop, Channel channel, int limit, Listener owner) {
    this.loop = loop;
    this.channel = channel;
    this.owner = owner;
    this.out = new WriteBuffer(channel, this::emptied);
    this.reader = new StreamReader(loop, limit, this::readFromSocket);
    this.writer = new StreamWriter(this);
  }

  boolean isClosing() {
    return closing;
  }

  boolean isLost() {
    return lost;
  }

  boolean isServerSide() {
    return owner instanceof Server;
  }

  @Nullable SslHandler tls() {
    return channel.pipeline().get(SslHandler.class);
  }

  private void readFromSocket(boolean on) {
    if (!closing && !over) {
      channel.config().setAutoRead(on);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    peerName = channel.remoteAddress();
    ownName = channel.localAddress();
    if (tls() == null) {
      open();
    }
  }

  /** The peer's address, also after the connection was closed. */
  @Nullable SocketAddress peerName() {
    return peerName;
  }

  @Nullable SocketAddress ownName() {
    return ownName;
  }

  private void open() {
    if (!opened) {
      opened = true;
      owner.connectionMade(this);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      if (!closing) {
        reader.feed(bytes);
      }
    } finally {
      bytes.release();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent handshake) {
      if (handshake.isSuccess()) {
        open();
      } else {
        fail(handshake.cause());
      }
    } else if (event instanceof ChannelInputShutdownEvent
        || event instanceof SslCloseCompletionEvent) {
      peerEnded();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (channel.unsafe().recvBufAllocHandle()
            instanceof HalfCloseRecvByteBufAllocator.HalfCloseHandle noting
        && noting.ended()) {
      channel.config().setAutoRead(false);
      over = true;
      peerEnded();
    }
  }

  private void peerEnded() {
    reader.feedEof();
    if (tls() != null) {
      close();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
    fail(problem);
  }

  /** Aborts the connection because of {@code problem}, which later reads and writes throw. */
  void fail(Throwable problem) {
    if (!lost && !aborted) {
      failure = problem;
      closeChannel();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    lose();
  }

  private void lose() {
    if (lost) {
      return;
    }
    lost = true;
    closing = true;
    if (failure == null) {
      reader.feedEof();
    } else {
      reader.fail(failure);
    }
    closed.set();
    out.lose();
    owner.connectionLost(this);
  }

  /** Closes the connection after all written bytes have reached the kernel. */
  void close() {
    if (!closing) {
      closing = true;
      channel.config().setAutoRead(false);
      out.flush();
      closeIfEmpty();
    }
  }

  /** Sends what the socket accepts without waiting, drops the rest, and closes the connection. */
  void abort() {
    closing = true;
    aborted = true;
    out.flush();
    // Bypasses the TLS handler, which would wait for its unsent bytes.
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null) {
      first.close();
    }
  }

  private void closeChannel() {
    if (!aborted) {
      closing = true;
      aborted = true;
      channel.close();
    }
  }

  private void closeIfEmpty() {
    if (out.size() == 0) {
      closeChannel();
    }
  }

  /** Waits until the connection is closed, and throws if it has failed. */
  void waitClosed() throws IOException {
    closed.await();
    reader.check();
  }

  private void emptied() {
    if (closing) {
      closeIfEmpty();
    } else if (eofWritten && !eofSent) {
      eofSent = true;
      ((DuplexChannel) channel).shutdownOutput().addListener(this::outputShutDown);
    }
  }

  private void outputShutDown(io.netty.util.concurrent.Future<?> shutdown) {
    Throwable problem = shutdown.cause();
    if (problem != null) {
      fail(problem);
    }
  }

  void writeEof() {
    if (!closing && !eofWritten) {
      eofWritten = true;
      out.flush();
      if (out.size() == 0) {
        emptied();
      }
    }
  }

  void write(byte[] bytes, int from, int length) {
    if (eofWritten) {
      throw new RuntimeError("cannot write after writeEof(): output is shut down");
    }
    if (!closing) {
      out.write(bytes, from, length);
    }
  }

  /** Closes the channel of a failed or cancelled {@code attempt} to connect or to bind. */
  static void discard(ChannelFuture attempt) {
    // If no socket could be created, Netty returns a placeholder that cannot be closed.
    if (attempt.channel().isRegistered()) {
      attempt.channel().close();
    }
  }

  /** Waits until a channel operation has completed. */
  static void await(EventLoop loop, ChannelFuture future) throws IOException {
    if (!future.isDone()) {
      Future<@Nullable Void> done = loop.createFuture();
      future.addListener(f -> {
        if (!done.done()) {
          done.setResult(null);
        }
      });
      done.await();
    }
    Throwable problem = future.cause();
    if (problem != null) {
      throw ConnectionErrors.of(problem);
    }
  }
}
