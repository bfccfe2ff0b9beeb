package io.miniredis.server.net.tls;

import io.miniredis.server.admission.PreAuthBudget;
import io.miniredis.server.net.preauth.PreAuthGuard;
import io.miniredis.server.tls.TlsContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;

/**
 * Runs the TLS handshakes of a server's ports. Their cryptography runs on separate threads, not on
 * event loops, and the {@link PreAuthBudget} limits their number. Thread-safe.
 */
public final class TlsHandshakes implements AutoCloseable {
  private static final long IDLE_SECONDS = 10; // after which idle threads end
  private static final long END_SECONDS = 2;

  /** Receives the reasons of failed handshakes. */
  public interface Failures {
    /** Called on the event loop of the channel, while that is still open. */
    void log(Channel channel, String why);
  }

  final Failures failures;
  private final PreAuthBudget budget;
  private final ThreadPoolExecutor workers;

  /** Threads start on demand. */
  public TlsHandshakes(PreAuthBudget budget, Failures failures) {
    this.budget = budget;
    this.failures = failures;
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    workers =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), // a handshake has one task at most, and removes it at its
            // end
            new DefaultThreadFactory("mini-redis-tls", true));
    workers.allowCoreThreadTimeOut(true);
  }

  /** Whether a handler is one of those that stay in the pipeline after a handshake. */
  public static boolean isOfTls(ChannelHandler handler) {
    return handler instanceof SslHandler
        || handler instanceof TlsHandshakeHandler
        || handler instanceof UnflushedWrites;
  }

  /**
   * Expects a handshake on a new connection, which gets a {@link PreAuthGuard}.
   *
   * @param secured runs on its event loop after the handshake, and adds the next handler
   */
  public void begin(Channel channel, TlsContext context, Consumer<SSLSession> secured) {
    PreAuthGuard guard = PreAuthGuard.install(channel, budget);
    channel.pipeline().addLast(new TlsHandshakeHandler(this, guard, context, secured));
  }

  void work(Runnable task) {
    workers.execute(task);
  }

  void cancel(Runnable task) {
    workers.remove(task);
  }

  /** Ends the threads. All connections must be closed. */
  @Override
  public void close() {
    workers.shutdownNow();
    try {
      workers.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
