package io.miniredis.search;

import io.miniredis.testkit.Await;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A time that stands still, and that stops the threads of search where they read it. A build reads
 * it for each key, and a query after each millisecond of work; neither holds a shard there.
 */
public final class GatedTime implements InstantSource {
  private static final Instant START = Instant.ofEpochMilli(1_700_000_000_000L);
  private static final String SEARCH_THREADS = "mini-redis-(search|index)-.*";
  private static final String EVENT_LOOPS = "mini-redis-\\d+-\\d+";

  private final AtomicLong millis = new AtomicLong();
  private final AtomicInteger workerReads = new AtomicInteger();
  private final AtomicInteger stopped = new AtomicInteger();
  private volatile CountDownLatch gate = new CountDownLatch(0);
  private volatile String gatedThreads = "";
  private volatile String gatedMethod = "";
  private volatile boolean isSlow;

  @Override
  public Instant instant() {
    String thread = Thread.currentThread().getName();
    boolean isWorker = thread.startsWith("mini-redis-search-");
    workerReads.addAndGet(isWorker ? 1 : 0);
    CountDownLatch current = gate;
    if (current.getCount() > 0 && thread.matches(gatedThreads) && isIn(gatedMethod)) {
      stopped.incrementAndGet();
      Await.latch(current);
      stopped.decrementAndGet();
    }
    return START.plusMillis(isSlow && isIn("spend") ? millis.addAndGet(60) : millis.get());
  }

  private static boolean isIn(String method) {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().matches(method)));
  }

  /** Stops each query that a worker runs. */
  public void stopQueries() {
    close(SEARCH_THREADS, "spend");
  }

  /** Stops each background build, when it has read a key and has yet to index it. */
  public void stopBuilds() {
    close(SEARCH_THREADS, "analyze");
  }

  /** Stops queries too, after {@link #stopBuilds}. */
  public void alsoStopQueries() {
    gatedMethod += "|spend";
  }

  /** Stops an event loop that is about to run a held command again, before it locks a shard. */
  public void stopResumedCommands() {
    close(EVENT_LOOPS, "resumeExecution");
  }

  private void close(String threads, String method) {
    gatedThreads = threads;
    gatedMethod = method;
    gate = new CountDownLatch(1);
  }

  public void awaitStopped(int threads) {
    Await.patiently(threads + " threads are stopped", () -> stopped.get() == threads);
  }

  public void open() {
    gate.countDown();
  }

  public void advance(Duration duration) {
    millis.addAndGet(duration.toMillis());
  }

  /** Lets each millisecond of a query's work take 60. */
  public void slowQueriesDown() {
    isSlow = true;
  }

  /** The milliseconds that slow queries have taken. */
  public long slowMillis() {
    return millis.get();
  }

  /** The number of reads by workers, which is about the milliseconds of their work. */
  public int workerReads() {
    return workerReads.get();
  }
}
