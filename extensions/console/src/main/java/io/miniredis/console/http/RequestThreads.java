package io.miniredis.console.http;

import io.miniredis.server.http.HttpExchange;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The threads of HTTP requests. A request that is overdue is interrupted, which closes its
 * connection.
 *
 * <p>Every request is anonymous at first. Anonymous requests have a small share of the threads, and
 * never wait for their peer: they get a thread when their input has arrived, and their response is
 * buffered.
 *
 * <p>A request with a valid token leaves the share. It may take any time while it makes progress,
 * so live views stay open.
 */
public final class RequestThreads implements AutoCloseable {
  private static final int MAX_ANONYMOUS = 16;
  private static final int MAX_THREADS = 128;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final long ANONYMOUS_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long CHECK_MILLIS = 100;

  private final SequencedSet<HttpExchange> waiting = new LinkedHashSet<>();
  private final Map<Thread, Long> anonymousSince = new HashMap<>();
  private final Map<Thread, Long> lastProgress = new HashMap<>();
  private int starting;
  private final LongSupplier nanos;
  private final Consumer<HttpExchange> handler;
  private final ExecutorService pool =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("mini-redis-console").factory());
  private final ScheduledExecutorService watchdog =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("mini-redis-console-watchdog").factory());

  public RequestThreads(LongSupplier nanos, Consumer<HttpExchange> handler) {
    this.handler = handler;
    this.nanos = nanos;
    var unused =
        watchdog.scheduleWithFixedDelay(
            this::interruptOverdue, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Runs a request as soon as there is a thread for it. */
  public synchronized void execute(HttpExchange request) {
    request.onDisconnect(() -> cancel(request));
    waiting.add(request);
    startWaiting();
  }

  private synchronized void cancel(HttpExchange request) {
    waiting.remove(request);
  }

  private void startWaiting() {
    while (!waiting.isEmpty()
        && !pool.isShutdown()
        && starting + anonymousSince.size() < MAX_ANONYMOUS
        && starting + anonymousSince.size() + lastProgress.size() < MAX_THREADS) {
      HttpExchange request = waiting.removeFirst();
      pool.execute(() -> run(request));
      starting++;
    }
  }

  private void run(HttpExchange request) {
    begin();
    try {
      handler.accept(request);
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
    interruptBefore(now - ANONYMOUS_NANOS, anonymousSince);
    interruptBefore(now - TIMEOUT_NANOS, lastProgress);
  }

  private static void interruptBefore(long deadline, Map<Thread, Long> times) {
    times.forEach((thread, since) -> {
      if (since - deadline < 0) {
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
