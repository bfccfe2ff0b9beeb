package io.miniredis.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntSupplier;

/**
 * Pauses a listening socket after each batch of new connections, until an event loop has set up the
 * last of them. Accepting is faster than that setup, so a storm of connections would otherwise fill
 * the task queues and starve the connected clients. The others wait in the kernel's backlog. An
 * event loop that accepts its own connections sets them up at once, and needs no pause.
 */
final class AcceptBackpressure extends ChannelInboundHandlerAdapter {
  private final IntSupplier batchSize;
  private int accepted;

  AcceptBackpressure(IntSupplier batchSize) {
    this.batchSize = batchSize;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object connection) {
    ctx.fireChannelRead(connection); // assigns its event loop, and queues its setup there
    EventLoop loop = ((Channel) connection).eventLoop();
    if (loop != ctx.executor() && ++accepted >= batchSize.getAsInt()) {
      accepted = 0;
      ctx.channel().config().setAutoRead(false);
      loop.execute(() -> resume(ctx.channel()));
    }
  }

  private void resume(Channel listener) {
    try {
      listener
          .eventLoop()
          .execute(() -> {
            if (listener.isOpen()) {
              listener.config().setAutoRead(true);
            }
          });
    } catch (RejectedExecutionException e) {
      // the server is shutting down
    }
  }
}
