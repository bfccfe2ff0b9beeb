package io.miniredis.client.internal.queue;

import io.lettuce.core.SslOptions;
import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.JobInterceptor;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.PutInterceptor;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.connection.Connections;
import io.miniredis.client.internal.connection.Seeds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A client: it creates queues, and at its close ends first the workers, then the connections. */
final class DefaultMiniRedisQueues implements MiniRedisQueues {
  /** How long a close waits for the server to take back jobs, after all workers have ended. */
  private static final long RELEASE_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final Connections connections;
  private final ClientState client;
  private final AtomicBoolean closing = new AtomicBoolean();
  private boolean disconnected;

  private DefaultMiniRedisQueues(Connections connections) {
    this.connections = connections;
    this.client = new ClientState(connections);
  }

  /** Creates a client and connects it. A lazy one may find its server later. */
  static MiniRedisQueues open(Seeds seeds, SslOptions tls, boolean lazy) {
    DefaultMiniRedisQueues queues = new DefaultMiniRedisQueues(new Connections(seeds, tls));
    try {
      if (lazy) {
        queues.connections.connectLazily();
      } else {
        queues.connections.connect();
      }
    } catch (QueueConnectionException e) {
      queues.close();
      throw e;
    }
    return queues;
  }

  @Override
  public void interceptPuts(PutInterceptor interceptor) {
    client.interceptors().addForPuts(interceptor);
    if (interceptor instanceof FrameworkHooks framework) {
      client.codecs().useMapperOf(framework::jsonMapper);
    }
  }

  @Override
  public void interceptJobs(JobInterceptor interceptor) {
    client.interceptors().addForJobs(interceptor);
  }

  @Override
  public <T> Queue<T> queue(String name, Codec<T> codec) {
    return new DefaultQueue<>(
        new DefaultAsyncQueue<>(
            client, name, client.codecs().bind(codec), DefaultAsyncQueue.LEASE_OF_QUEUE));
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
    if (first.client() != client) {
      throw new IllegalArgumentException(first + " belongs to another client");
    }
    return first.getFrom(List.copyOf(queues));
  }

  @Override
  public void close() {
    boolean isFirst = !closing.getAndSet(true);
    client.workers().stopAll();
    if (!CurrentTask.exists()) {
      finishClose();
    } else if (isFirst) {
      Thread closer = new Thread(this::finishClose, "mini-redis-close");
      closer.setDaemon(false);
      closer.start();
    }
  }

  private void finishClose() {
    client.workers().awaitAll();
    CurrentTask.runCallback(this::disconnect);
  }

  /** A concurrent call returns only when the first has finished. */
  private synchronized void disconnect() {
    if (disconnected) {
      return;
    }
    disconnected = true;
    Futures.awaitUninterruptibly(
        CompletableFuture.allOf(client.closeGets(), client.workers().whenAnswered()),
        RELEASE_NANOS);
    client.durabilityWarning().awaitAnswer();
    connections.failCommands();
    client.workers().close();
    connections.close();
  }
}
