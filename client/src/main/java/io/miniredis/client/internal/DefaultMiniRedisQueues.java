package io.miniredis.client.internal;

import io.lettuce.core.SslOptions;
import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.JobInterceptor;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.PutInterceptor;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueConnectionException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the connections of a client. */
final class DefaultMiniRedisQueues implements MiniRedisQueues {
  private static final Logger LOG = LoggerFactory.getLogger(MiniRedisQueues.class);
  private static final int OPEN_SECONDS = 5;

  /** How long a close waits for the server to take back jobs, after all workers have ended. */
  private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Connector connector;
  private final Topology topology;
  private final SharedConnection link;
  private final BlockingConnectionPool pool;
  private final PendingCalls pendingCalls;
  private final AtomicBoolean closing = new AtomicBoolean();
  private boolean disconnected;

  private DefaultMiniRedisQueues(Seeds seeds, SslOptions tls) {
    connector = new Connector(seeds, tls);
    topology = new Topology(connector, seeds);
    link = new SharedConnection(connector, topology, this::closeSilent);
    pool = new BlockingConnectionPool(connector, link);
    pendingCalls =
        new PendingCalls(new ClientContext(link, pool, connector.delayedExecutor(), topology));
  }

  private void closeSilent(Node node) {
    pool.closeSilent(node);
  }

  static MiniRedisQueues connect(Seeds seeds, SslOptions tls) {
    DefaultMiniRedisQueues queues = new DefaultMiniRedisQueues(seeds, tls);
    try {
      queues.topology.open().join();
      return queues;
    } catch (RuntimeException e) {
      throw queues.closeAfter(Futures.cause(e));
    }
  }

  static MiniRedisQueues open(Seeds seeds, SslOptions tls) {
    DefaultMiniRedisQueues queues = new DefaultMiniRedisQueues(seeds, tls);
    try {
      queues.topology.open().copy().orTimeout(OPEN_SECONDS, TimeUnit.SECONDS).join();
    } catch (CompletionException e) {
      Throwable cause = Futures.cause(e);
      if (Connector.isRejection(cause) || isAboutCertificate(cause)) {
        throw queues.closeAfter(cause);
      }
      LOG.warn(
          "cannot connect to {} yet, retrying: {}",
          seeds.nodes(),
          cause instanceof TimeoutException ? "no answer" : Connector.describe(cause));
    }
    return queues;
  }

  /**
   * Whether a connection has failed because of a certificate. A server's rejection of ours is a TLS
   * alert, which can be recognized only by its message.
   */
  private static boolean isAboutCertificate(Throwable problem) {
    return ErrorText.chain(problem).stream()
        .anyMatch(
            each ->
                each instanceof CertificateException
                    || (each instanceof SSLException
                        && String.valueOf(each.getMessage())
                            .matches(".*(certificate|unknown_ca).*")));
  }

  private QueueConnectionException closeAfter(Throwable problem) {
    close();
    return new QueueConnectionException("cannot connect: " + Connector.describe(problem), problem);
  }

  @Override
  public void interceptPuts(PutInterceptor interceptor) {
    pendingCalls.interceptors().addForPuts(interceptor);
    if (interceptor instanceof Framework framework) {
      pendingCalls.codecs().framework = framework;
    }
  }

  @Override
  public void interceptJobs(JobInterceptor interceptor) {
    pendingCalls.interceptors().addForJobs(interceptor);
  }

  @Override
  public <T> Queue<T> queue(String name, Codec<T> codec) {
    return new DefaultQueue<>(
        new DefaultAsyncQueue<>(
            pendingCalls,
            name,
            pendingCalls.codecs().bind(codec),
            DefaultAsyncQueue.LEASE_OF_QUEUE));
  }

  @Override
  public <T> Job<T> getFrom(List<Queue<T>> queues) throws InterruptedException {
    return Futures.awaitInterruptibly(getFromAsync(queues));
  }

  @Override
  public <T> CompletableFuture<Job<T>> getFromAsync(List<Queue<T>> queues) {
    if (queues.isEmpty()) {
      throw new IllegalArgumentException("at least one queue is needed");
    }
    DefaultAsyncQueue<T> first = DefaultAsyncQueue.of(queues.get(0));
    if (first.pendingCalls() != pendingCalls) {
      throw new IllegalArgumentException(first + " belongs to another client");
    }
    return first.getFrom(List.copyOf(queues));
  }

  @Override
  public void close() {
    boolean isFirst = !closing.getAndSet(true);
    pendingCalls.workers().stopAll();
    if (!Threads.isInCallback()) {
      pendingCalls.workers().awaitAll();
      Threads.runCallback(this::disconnect);
    } else if (isFirst) {
      Thread closer = new Thread(this::finishClose, "mini-redis-close");
      closer.setDaemon(false);
      closer.start();
    }
  }

  private void finishClose() {
    pendingCalls.workers().finishClose();
    Threads.runCallback(this::disconnect);
  }

  /** A concurrent call returns only when the first has finished. */
  private synchronized void disconnect() {
    if (disconnected) {
      return;
    }
    disconnected = true;
    Futures.awaitUninterruptibly(
        CompletableFuture.allOf(pendingCalls.closeGets(), pendingCalls.workers().whenAnswered()),
        RELEASE_NANOS);
    pendingCalls.durabilityWarning().awaitAnswer();
    connector.closing();
    pool.close();
    link.close();
    pendingCalls.workers().close();
    connector.close();
  }
}
