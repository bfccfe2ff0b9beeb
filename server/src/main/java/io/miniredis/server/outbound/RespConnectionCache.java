package io.miniredis.server.outbound;

import io.miniredis.server.config.type.IpNetwork;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.TimerQueue;
import io.miniredis.server.engine.clock.TimerQueue.TimerHandle;
import io.miniredis.server.tls.TlsException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one idle connection to each server for ten seconds, as Redis does, so that many MIGRATEs in
 * a row take a single connection. Safe for use by several threads.
 */
public final class RespConnectionCache {
  private static final long IDLE_NANOS = 10_000_000_000L;
  private static final long MIN_LOOKUP_MILLIS = 1000;

  private record CachedConnection(RespConnection connection, TimerHandle expiry) {}

  private final TimerQueue timerQueue;
  private final Clock clock;
  private final Executor lookups;
  private final ConcurrentHashMap<RemoteServer, CachedConnection> idle = new ConcurrentHashMap<>();
  private volatile boolean closed;

  public RespConnectionCache(TimerQueue timerQueue, Clock clock, Scheduler scheduler) {
    this.lookups = scheduler.background("mini-redis-lookup");
    this.timerQueue = timerQueue;
    this.clock = clock;
  }

  /**
   * Waits for the address of a host. The system's resolver has no timeout, so another thread asks
   * it.
   *
   * @return null if the host is unknown, or the answer is overdue
   */
  public @Nullable InetAddress lookUp(String host, long timeoutMillis) {
    InetAddress literal = IpNetwork.address(host);
    if (literal != null) {
      return literal;
    }
    FutureTask<InetAddress> lookup = new FutureTask<>(() -> InetAddress.getByName(host));
    lookups.execute(lookup);
    try {
      return lookup.get(Math.max(MIN_LOOKUP_MILLIS, timeoutMillis), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    } catch (ExecutionException | TimeoutException e) {
      return null;
    }
  }

  /**
   * Returns a connection for the caller alone, which closes it or {@linkplain #release releases}
   * it.
   *
   * @param timeoutMillis the maximum time of each wait, more than 0
   * @throws TlsException if the settings for TLS are invalid, or the server has an unexpected name
   */
  public RespConnection open(RemoteServer server, InetAddress address, long timeoutMillis)
      throws IOException, TlsException {
    CachedConnection found = idle.remove(server);
    if (found != null) {
      timerQueue.remove(found.expiry);
      try {
        found.connection.reuse(server, timeoutMillis);
        return found.connection;
      } catch (TlsException outdated) {
        found.connection.close(); // the server may have a new certificate by now
      }
    }
    return new RespConnection(server, address, timeoutMillis);
  }

  /** Caches a connection over which every reply has come. */
  public void release(RemoteServer server, RespConnection connection) {
    TimerHandle expiry =
        timerQueue.add(clock.nanos() + IDLE_NANOS, () -> expire(server, connection));
    CachedConnection before = idle.put(server, new CachedConnection(connection, expiry));
    if (before != null) {
      close(before);
    }
    if (closed) {
      close();
    }
  }

  /** The number of cached connections. */
  public int size() {
    return idle.size();
  }

  private void expire(RemoteServer server, RespConnection connection) {
    CachedConnection found = idle.get(server);
    if (found != null && found.connection == connection && idle.remove(server, found)) {
      close(found);
    }
  }

  private void close(CachedConnection cached) {
    timerQueue.remove(cached.expiry);
    cached.connection.close();
  }

  /** Closes the cached connections, and those that are released later. */
  public void close() {
    closed = true;
    for (RemoteServer server : idle.keySet()) {
      CachedConnection found = idle.remove(server);
      if (found != null) {
        close(found);
      }
    }
  }
}
