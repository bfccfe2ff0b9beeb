package io.miniredis.console.http;

import io.miniredis.backport.Threads;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The threads of HTTP requests. A request that is overdue is interrupted, which closes its
 * connection.
 *
 * <p>The JDK's server reads a request on its thread, so every request is anonymous at first.
 * Anonymous requests have a small share of the threads, and a short deadline. While others wait for
 * that share, the deadline shrinks with their number. So a stranger who sends slowly delays a user
 * by a moment, and cannot keep the user out.
 *
 * <p>A request with a valid token leaves the share. It may take any time while it makes progress,
 * so live views stay open.
 */
public final class RequestThreads implements Executor, AutoCloseable {
  static final int MAX_ANONYMOUS = 32;
  private static final int MAX_THREADS = 128;
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final long ANONYMOUS_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long CONTENDED_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long CHECK_MILLIS = 100;

  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final Map<Thread, Long> anonymousSince = new LinkedHashMap<>(); // the oldest is first
  private final Map<Thread, Long> lastProgress = new HashMap<>();
  private int starting;
  private final LongSupplier nanos;
  private final ExecutorService pool =
      Executors.newCachedThreadPool(Threads.daemons("mini-redis-console"));
  private final ScheduledExecutorService watchdog =
      Executors.newSingleThreadScheduledExecutor(Threads.daemons("mini-redis-console-watchdog"));

  public RequestThreads(LongSupplier nanos) {
    this.nanos = nanos;
    var unused =
        watchdog.scheduleWithFixedDelay(
            this::interruptOverdue, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Runs a request as soon as there is a thread for it. */
  @Override
  public synchronized void execute(Runnable request) {
    waiting.add(request);
    startWaiting();
  }

  private void startWaiting() {
    while (!waiting.isEmpty()
        && !pool.isShutdown()
        && starting + anonymousSince.size() < MAX_ANONYMOUS
        && starting + anonymousSince.size() + lastProgress.size() < MAX_THREADS) {
      Runnable request = waiting.remove();
      pool.execute(() -> run(request));
      starting++;
    }
  }

  private void run(Runnable request) {
    begin();
    try {
      request.run();
    } finally {
      end();
    }
  }

  private synchronized void begin() {
    starting--;
    anonymousSince.put(Thread.currentThread(), nanos.getAsLong());
  }

  private synchronized void end() {
    anonymousSince.remove(Thread.currentThread());
    lastProgress.remove(Thread.currentThread());
    startWaiting();
  }

  /** Takes the request of the current thread out of the share of anonymous ones. */
  synchronized void authenticated() {
    anonymousSince.remove(Thread.currentThread());
    lastProgress.put(Thread.currentThread(), nanos.getAsLong());
    startWaiting();
  }

  /** Gives the request of the current thread more time, unless it is anonymous. */
  synchronized void progress() {
    lastProgress.replace(Thread.currentThread(), nanos.getAsLong());
  }

  private synchronized void interruptOverdue() {
    long now = nanos.getAsLong();
    long contended = CONTENDED_NANOS / (1 + 2 * waiting.size() / MAX_ANONYMOUS);
    int wanted = waiting.size();
    for (Map.Entry<Thread, Long> request : anonymousSince.entrySet()) {
      if (now - request.getValue() > (wanted-- > 0 ? contended : ANONYMOUS_NANOS)) {
        request.getKey().interrupt();
      }
    }
    lastProgress.forEach(
        (thread, since) -> {
          if (now - since > PATIENCE_NANOS) {
            thread.interrupt();
          }
        });
  }

  @Override
  public synchronized void close() {
    watchdog.shutdownNow();
    pool.shutdownNow();
  }
}
