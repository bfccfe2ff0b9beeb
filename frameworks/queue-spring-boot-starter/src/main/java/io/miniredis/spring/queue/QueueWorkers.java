package io.miniredis.spring.queue;

import io.miniredis.client.Declaration;
import io.miniredis.client.Worker;
import io.miniredis.client.internal.Futures;
import io.miniredis.client.internal.queue.FrameworkSupport;
import io.miniredis.client.internal.queue.WorkerRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.SmartLifecycle;

/**
 * The workers of all {@link QueueListener} methods. It is a bean. The workers start after the other
 * beans and stop before them, so a running job can still use the database.
 */
public final class QueueWorkers implements SmartLifecycle, SmartInitializingSingleton {
  private static final long DECLARE_SECONDS = 10;

  private final ListenerFinder finder;
  private final @Nullable QueueMeters meters;
  private List<Listener> listeners = List.of();
  private volatile Map<String, Running> started = Map.of();
  private volatile boolean running;

  /** The workers that have been told to stop. Some may have ended. */
  private volatile List<Worker> stopping = List.of();

  /** A listener that was started. */
  record Running(Worker worker, Declaration declaration) {}

  QueueWorkers(ListenerFinder finder, @Nullable QueueMeters meters) {
    this.finder = finder;
    this.meters = meters;
  }

  @Override
  public synchronized void afterSingletonsInstantiated() {
    listeners = finder.find();
    if (meters != null) {
      listeners.forEach(meters::register);
    }
  }

  /** False with {@code mini-redis.queue.auto-startup=false}; then {@link #start} starts them. */
  @Override
  public boolean isAutoStartup() {
    return QueueSettings.get(finder.environment(), "auto-startup", Boolean.class, true);
  }

  /**
   * Sends the options and schedules of the queues to the server, and starts the workers. If no
   * server answers, that happens as soon as one does.
   *
   * @throws IllegalStateException with the name of the method, if the server refuses one; no worker
   *     runs then
   */
  @Override
  public synchronized void start() {
    if (running) {
      return;
    }
    List<Declaration> declarations = declare();
    Map<String, Running> workers = new LinkedHashMap<>();
    for (int i = 0; i < listeners.size(); i++) {
      Listener listener = listeners.get(i);
      workers.put(
          listener.queue().name(), new Running(listener.worker().start(), declarations.get(i)));
    }
    started = workers;
    running = true;
  }

  private List<Declaration> declare() {
    List<Declaration> declarations = new ArrayList<>();
    try {
      for (Listener listener : listeners) {
        try {
          declarations.add(listener.declare(Schedule.prefix(finder.environment())));
        } catch (RuntimeException e) {
          throw Listener.failure(listener.method(), e);
        }
      }
      if (listeners.stream().anyMatch(each -> FrameworkSupport.of(each.queue()).hasConnected())) {
        awaitAnswers(declarations);
      }
      return declarations;
    } catch (RuntimeException e) {
      declarations.forEach(Declaration::close);
      throw e;
    }
  }

  /**
   * Fails if the server refuses one. If it has gone silent, the declarations wait by themselves.
   */
  private void awaitAnswers(List<Declaration> declarations) {
    for (int i = 0; i < declarations.size(); i++) {
      try {
        Futures.joinOrTimeOut(
            declarations.get(i).applied().copy(), TimeUnit.SECONDS.toNanos(DECLARE_SECONDS));
      } catch (CompletionException e) {
        if (e.getCause() instanceof TimeoutException) {
          return;
        }
        throw Listener.failure(
            listeners.get(i).method(), Objects.requireNonNullElse(e.getCause(), e));
      }
    }
  }

  /**
   * Takes no more jobs, and waits for the running ones until their grace period ends. The health
   * check is down until the next {@link #start}.
   *
   * <p>Called from a listener, it does not wait, and the listener's job ends as usual. An interrupt
   * of any other caller ends the grace period.
   */
  @Override
  public void stop() {
    stopWorkers().forEach(Worker::close);
  }

  /** Runs the callback when all workers have ended, including those of an earlier stop. */
  @Override
  public void stop(Runnable callback) {
    CompletableFuture.allOf(
            stopWorkers().stream().map(Worker::terminated).toArray(CompletableFuture<?>[]::new))
        .thenRun(callback);
  }

  /**
   * Interrupts the listeners that are still running, and gives their jobs back. {@link
   * ShutdownPhaseTimeout} calls it. It is also the destroy method, for a context that has failed to
   * start.
   */
  void destroy() {
    stopWorkers().forEach(worker -> ((WorkerRegistry.Running) worker).stopWithin(Duration.ZERO));
    stop();
  }

  /**
   * Stops all at once, so that none takes jobs while another finishes its own. Returns those that
   * may not have ended.
   */
  private synchronized List<Worker> stopWorkers() {
    if (running) {
      stopping =
          Stream.concat(
                  stopping.stream().filter(QueueWorkers::isAlive),
                  started.values().stream().map(Running::worker))
              .toList();
      running = false;
      started.values().forEach(listener -> listener.declaration().close());
      started.values().forEach(listener -> listener.worker().stopAsync());
    }
    return stopping;
  }

  private static boolean isAlive(Worker worker) {
    return !worker.terminated().isDone();
  }

  /** True from {@link #start} until the workers have ended, so also while they are stopping. */
  @Override
  public boolean isRunning() {
    return running || stopping.stream().anyMatch(QueueWorkers::isAlive);
  }

  /** Whether the workers were started, and no stop has begun since. */
  boolean takesJobs() {
    return running;
  }

  /**
   * The workers of the last {@link #start}, by the names of their queues. They may have stopped.
   */
  Map<String, Running> workers() {
    return started;
  }
}
