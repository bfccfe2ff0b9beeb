package io.miniredis.server.net.tls;

import io.miniredis.server.tls.TlsContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSession;

/**
 * The unfinished TLS handshakes of a server. Their cryptography runs on separate threads, not on
 * event loops.
 *
 * <p>At {@value #MAX_HANDSHAKES} handshakes the server stops accepting connections, and evicts
 * handshakes whose peers have been silent for {@value #GRACE_MILLIS} ms, the oldest first. So idle
 * connections can neither exhaust the memory nor block other clients. Thread-safe.
 */
public final class TlsHandshakes implements AutoCloseable {
  static final int MAX_HANDSHAKES = 512;
  static final long GRACE_MILLIS = 1000;
  static final long LIMIT_MILLIS = 10_000; // for the peer's part of one handshake

  private static final long LOOK_MILLIS = 100;
  private static final long IDLE_SECONDS = 10; // after which idle threads end
  private static final long END_SECONDS = 2;

  /** Receives the results of handshakes. */
  public interface Admission {
    /** Accepts a connection with its slot after the handshake; called on its event loop. */
    void admit(Channel channel, SSLSession session);

    /** Releases the slot of a failed handshake; called on any thread. */
    void leave();

    /**
     * Reports the reason of a failure while the channel is still open; called on its event loop.
     */
    void refused(Channel channel, String why);
  }

  private final Admission admission;
  private final ConcurrentSkipListMap<Long, TlsHandshakeHandler> open =
      new ConcurrentSkipListMap<>();
  private final AtomicLong lastNumber = new AtomicLong();
  private final AtomicInteger count = new AtomicInteger();
  private final Set<Channel> pausing = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor workers;

  /** Creates an empty registry; threads start on demand. */
  public TlsHandshakes(Admission admission) {
    this.admission = admission;
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    workers =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), // bounded by the number of handshakes, with one task each
            new DefaultThreadFactory("mini-redis-tls", true));
    workers.allowCoreThreadTimeOut(true);
  }

  /** Whether a handler is one of those that stay in the pipeline after a handshake. */
  public static boolean isOfTls(ChannelHandler handler) {
    return handler instanceof SslHandler
        || handler instanceof TlsHandshakeHandler
        || handler instanceof UnflushedWrites;
  }

  /** The first handler of a connection that has a slot. */
  public ChannelHandler begin(TlsContext context) {
    return new TlsHandshakeHandler(this, lastNumber.incrementAndGet(), context, admission);
  }

  /** The number of unfinished handshakes. */
  public int size() {
    return count.get();
  }

  /**
   * Evicts the oldest handshake whose peer has been silent for {@value #GRACE_MILLIS} ms, and frees
   * its slot.
   *
   * @return whether there was one
   */
  public boolean evictStalled() {
    long grace = TimeUnit.MILLISECONDS.toNanos(GRACE_MILLIS);
    for (TlsHandshakeHandler each : open.values()) {
      if (each.isStalled(grace)) {
        ended(each);
        each.evict();
        return true;
      }
    }
    return false;
  }

  /** Whether a listening socket is paused because of too many handshakes. */
  public boolean hasPaused(Channel accepting) {
    return pausing.contains(accepting);
  }

  void began(TlsHandshakeHandler tlsHandshakeHandler, Channel channel) {
    open.put(tlsHandshakeHandler.number, tlsHandshakeHandler);
    if (count.incrementAndGet() >= MAX_HANDSHAKES && channel.parent() != null) {
      pause(channel.parent());
    }
  }

  void ended(TlsHandshakeHandler tlsHandshakeHandler) {
    if (open.remove(tlsHandshakeHandler.number) != null) {
      count.decrementAndGet();
    }
  }

  /**
   * Pauses accepting. Only the accepting loop changes this, so that a resume cannot undo a later
   * pause.
   */
  private void pause(Channel accepting) {
    if (hasPaused(accepting)) {
      return;
    }
    try {
      accepting
          .eventLoop()
          .execute(
              () -> {
                if (count.get() >= MAX_HANDSHAKES && pausing.add(accepting)) {
                  accepting.config().setAutoRead(false);
                  scheduleResume(accepting);
                }
              });
    } catch (RejectedExecutionException e) {
      // the server is shutting down
    }
  }

  private void scheduleResume(Channel accepting) {
    accepting
        .eventLoop()
        .schedule(() -> resumeAccepting(accepting), LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void resumeAccepting(Channel accepting) {
    while (count.get() > MAX_HANDSHAKES / 2 && evictStalled()) {
      // evicts one after the other
    }
    if (count.get() < MAX_HANDSHAKES || !accepting.isOpen()) {
      pausing.remove(accepting);
      accepting.config().setAutoRead(true);
    } else {
      scheduleResume(accepting);
    }
  }

  void work(Runnable task) {
    workers.execute(task);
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
