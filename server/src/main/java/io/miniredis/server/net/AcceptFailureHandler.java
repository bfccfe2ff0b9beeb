package io.miniredis.server.net;

import io.miniredis.server.engine.clock.Scheduler;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses a listening socket whose accept has failed, usually for lack of descriptors. The
 * connection stays in the kernel's backlog, so trying again at once would spin. A series of
 * failures is logged once.
 */
public final class AcceptFailureHandler extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(AcceptFailureHandler.class);
  private static final long PAUSE_MILLIS = 100;
  private static final long QUIET_SECONDS = 60; // after a line

  private final Scheduler scheduler;
  private boolean quiet;

  public AcceptFailureHandler(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    Channel listener = ctx.channel();
    listener.config().setAutoRead(false);
    Scheduler.Loop loop = NettyLoop.of(scheduler, ctx.executor());
    loop.schedule(() -> resume(listener), PAUSE_MILLIS);
    if (!quiet) {
      quiet = true;
      loop.schedule(() -> quiet = false, QUIET_SECONDS, TimeUnit.SECONDS);
      LOG.warn(
          "Cannot accept connections on {}: {}. They wait until it works again. If the process lacks"
              + " file descriptors, raise 'ulimit -n' or lower maxclients",
          listener.localAddress(),
          cause.getMessage());
    }
  }

  private void resume(Channel listener) {
    if (listener.isOpen()) {
      listener.config().setAutoRead(true);
    }
  }
}
