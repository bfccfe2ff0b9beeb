package io.miniredis.client.internal.connection;

import io.lettuce.core.SslOptions;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.internal.ErrorText;
import io.miniredis.client.internal.Futures;
import java.security.cert.CertificateException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes the network connections that all queues and workers of a client share. */
public final class Connections {
  private static final Logger LOG = LoggerFactory.getLogger(MiniRedisQueues.class);
  private static final int OPEN_SECONDS = 5;

  final Topology topology;
  final BlockingConnectionPool pool;
  private final Seeds seeds;
  private final Connector connector;
  private final RequestRouter router;

  public Connections(Seeds seeds, SslOptions tls) {
    this.seeds = seeds;
    connector = new Connector(seeds, tls);
    topology = new Topology(connector, seeds);
    router = new RequestRouter(connector, topology, this::closeSilent);
    pool = new BlockingConnectionPool(connector, router);
  }

  private void closeSilent(Node node) {
    pool.closeSilent(node);
  }

  /** Waits until a seed has answered, or throws a {@link QueueConnectionException}. */
  public void connect() {
    try {
      topology.open().join();
    } catch (RuntimeException e) {
      throw Connector.cannotConnect(Futures.cause(e));
    }
  }

  /** Like {@link #connect}, but waits briefly, and throws only if a retry cannot help. */
  public void connectLazily() {
    try {
      Futures.joinOrTimeOut(topology.open().copy(), TimeUnit.SECONDS.toNanos(OPEN_SECONDS));
    } catch (CompletionException e) {
      Throwable cause = Futures.cause(e);
      if (Connector.isRejection(cause) || isAboutCertificate(cause)) {
        throw Connector.cannotConnect(cause);
      }
      LOG.warn(
          "cannot connect to {} yet, retrying: {}",
          seeds.nodes(),
          cause instanceof TimeoutException ? "no answer" : Connector.describe(cause));
    }
  }

  /**
   * Whether a connection has failed because of a certificate. A server's rejection of ours is a TLS
   * alert, which can be recognized only by its message.
   */
  private static boolean isAboutCertificate(Throwable problem) {
    return ErrorText.chain(problem).stream()
        .anyMatch(each ->
            each instanceof CertificateException
                || (each instanceof SSLException
                    && String.valueOf(each.getMessage()).matches(".*(certificate|unknown_ca).*")));
  }

  /** Sends the commands that do not block. */
  public RequestRouter router() {
    return router;
  }

  /** Runs timeouts, retries and heartbeats. */
  public DelayedExecutor timer() {
    return connector.delayedExecutor();
  }

  /** Whether a server has ever answered. */
  public boolean hasConnected() {
    return topology.hasConnected();
  }

  public boolean isClosed() {
    return pool.isClosed();
  }

  /** Fails the commands that wait, and all later ones. */
  public void failCommands() {
    connector.markClosing();
    pool.close();
    router.close();
  }

  /** Closes the connections and ends their threads, after {@link #failCommands}. */
  public void close() {
    connector.close();
  }
}
