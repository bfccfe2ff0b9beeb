package io.miniredis.server.net.tls;

import io.miniredis.server.tls.TlsContext;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS handshake of one connection. It allocates nothing for a peer that has not begun a
 * handshake. After the handshake it adds the connection to the pipeline, and stays there to handle
 * TLS errors.
 *
 * <p>Only the peer's time counts for the time limit: its timer stands still while the handshake
 * waits for a worker, or runs there.
 */
final class TlsHandshakeHandler extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(TlsHandshakeHandler.class);
  private static final long CLOSE_MILLIS = 500; // for the peer to read our last record

  final long number; // in the order of their start

  private final TlsHandshakes all;
  private final TlsContext context;
  private final TlsHandshakes.Admission admission;
  private final AtomicBoolean hasPlace = new AtomicBoolean(true);
  private volatile @Nullable ChannelHandlerContext ctx;
  private volatile long silentSince = System.nanoTime(); // since when the server waits for the peer
  private volatile int tasks; // that workers have; changed by the event loop
  private volatile boolean abandoned;
  private long nanosLeft = TimeUnit.MILLISECONDS.toNanos(TlsHandshakes.LIMIT_MILLIS);
  private @Nullable ScheduledFuture<?> limit;
  private @Nullable SslHandler tls;
  private boolean done;

  /** Begins with a connection that has a {@code maxclients} slot. */
  TlsHandshakeHandler(
      TlsHandshakes all, long number, TlsContext context, TlsHandshakes.Admission admission) {
    this.all = all;
    this.number = number;
    this.context = context;
    this.admission = admission;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    this.ctx = ctx;
    startTimer(ctx);
    all.began(this, ctx.channel());
  }

  private void startTimer(ChannelHandlerContext ctx) {
    limit =
        ctx.executor()
            .schedule(() -> refuse("the handshake timed out"), nanosLeft, TimeUnit.NANOSECONDS);
  }

  private void stopTimer() {
    if (limit != null) {
      nanosLeft = limit.getDelay(TimeUnit.NANOSECONDS);
      limit.cancel(false);
      limit = null;
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (tls != null) {
      ctx.fireChannelRead(message);
      return;
    }
    ByteBuf in = (ByteBuf) message;
    if (!TlsDetector.mayBegin(in)) {
      in.release();
      refuse("plaintext connection on the TLS port");
      return;
    }
    SslHandler handler = new SslHandler(context.accept(), task -> work(ctx, task));
    handler.setHandshakeTimeoutMillis(0); // TlsHandshakes has its own time limit
    handler.setCloseNotifyFlushTimeoutMillis(CLOSE_MILLIS);
    tls = handler;
    ctx.pipeline().addFirst(handler, new UnflushedWrites());
    ctx.pipeline().fireChannelRead(message);
  }

  /** Gives a task to a worker, which drops it if the connection has ended meanwhile. */
  void work(ChannelHandlerContext ctx, Runnable task) {
    tasks = tasks + 1;
    stopTimer();
    all.work(
        () -> {
          if (abandoned) {
            return;
          }
          try {
            task.run();
          } finally {
            afterWork(ctx);
          }
        });
  }

  private void afterWork(ChannelHandlerContext ctx) {
    try {
      ctx.executor()
          .execute(
              () -> {
                silentSince = System.nanoTime();
                tasks = tasks - 1;
                if (tasks == 0 && !done) {
                  startTimer(ctx);
                }
              });
    } catch (RejectedExecutionException e) {
      // the server is shutting down
    }
  }

  /** Whether the server has waited longer than that for the peer. */
  boolean isStalled(long nanos) {
    return tasks == 0 && System.nanoTime() - silentSince > nanos;
  }

  /** Closes the connection, and frees its slot at once. */
  void evict() {
    releaseSlot();
    ChannelHandlerContext c = ctx;
    if (c != null) {
      c.executor().execute(() -> refuse("too many pending handshakes"));
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof SslHandshakeCompletionEvent completion) {
      if (completion.isSuccess()) {
        succeeded(ctx);
      } else {
        refuse(reason(completion.cause()));
      }
    } else if (event instanceof SslCloseCompletionEvent) {
      ctx.executor().execute(() -> endInput(ctx)); // after the commands that came with it
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  /** A connection closes itself, when it has sent its last replies. */
  private void endInput(ChannelHandlerContext ctx) {
    if (ctx.pipeline().last() == this) {
      ctx.close();
    } else if (ctx.channel().isActive()) {
      ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }
  }

  private void succeeded(ChannelHandlerContext ctx) {
    SslHandler handler = tls;
    if (done || handler == null || !hasPlace.compareAndSet(true, false)) {
      return; // it has been evicted
    }
    end();
    if (!context.resumes()) {
      handler.engine().getSession().invalidate();
    }
    admission.admit(ctx.channel(), handler.engine().getSession());
  }

  private void refuse(String why) {
    ChannelHandlerContext c = ctx;
    if (done || c == null) {
      return;
    }
    end();
    abandoned = true;
    if (c.channel().isActive()) {
      admission.refused(c.channel(), why);
    }
    c.close();
  }

  private static String reason(@Nullable Throwable cause) {
    if (cause == null) {
      return "the handshake failed";
    }
    Throwable first = cause;
    while (first.getCause() != null && isVague(first)) {
      first = first.getCause();
    }
    Throwable last = first;
    while (last.getCause() != null) {
      last = last.getCause();
    }
    String text = String.valueOf(first.getMessage());
    String more = String.valueOf(last.getMessage());
    return text.contains(more) ? text : text + ": " + more;
  }

  private static boolean isVague(Throwable cause) {
    String text = cause.getMessage();
    return text == null || text.equals("Unexpected exception");
  }

  private void end() {
    done = true;
    stopTimer();
    all.ended(this);
  }

  private void releaseSlot() {
    if (hasPlace.compareAndSet(true, false)) {
      admission.leave();
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    abandoned = true;
    if (!done) {
      end();
    }
    releaseSlot();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    Throwable within = cause instanceof DecoderException ? cause.getCause() : cause;
    if (within instanceof SSLException) {
      LOG.debug("TLS error on the connection from {}", ctx.channel().remoteAddress(), within);
      refuse(reason(within));
      ctx.close();
    } else if (done) {
      ctx.fireExceptionCaught(cause);
    } else {
      refuse(String.valueOf(cause.getMessage()));
    }
  }
}
