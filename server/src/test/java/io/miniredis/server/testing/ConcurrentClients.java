package io.miniredis.server.testing;

import io.miniredis.testkit.TestClient;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs threads that use a server concurrently, each with its own connection and random numbers.
 * Prints the seed. All threads start together, and end when one fails or the workers are done. If
 * no worker advances for a minute, this reports a deadlock with all stack traces.
 */
public final class ConcurrentClients {
  private static final int DEADLINE_SECONDS = 60;

  /** The work of one thread, with its own connection. */
  @FunctionalInterface
  public interface Task {
    void run(TestClient client, Random random) throws Exception;
  }

  private final TestServer server;
  private final long seed = Long.getLong("seed", 1);
  private final List<Thread> workers = new ArrayList<>();
  private final List<Thread> watchers = new ArrayList<>();
  private final CountDownLatch begin = new CountDownLatch(1);
  private volatile long progressNanos;
  private final AtomicBoolean over = new AtomicBoolean();
  private final AtomicReference<Throwable> failure = new AtomicReference<>();

  public ConcurrentClients(TestServer server) {
    this.server = server;
    System.out.println("seed " + seed + ": " + caller());
  }

  private static String caller() {
    return StackWalker.getInstance()
        .walk(frames -> frames.skip(2).findFirst())
        .map(StackWalker.StackFrame::toString)
        .orElse("");
  }

  /** Adds threads that run a task {@code times} times. */
  public ConcurrentClients work(int threads, int times, Task task) {
    for (int i = 0; i < threads; i++) {
      workers.add(
          thread((client, random) -> {
            for (int n = 0; n < times && !over.get(); n++) {
              task.run(client, random);
              progressNanos = System.nanoTime();
            }
          }));
    }
    return this;
  }

  /** Adds threads that run a task as long as the others work. */
  public ConcurrentClients watch(int threads, Task task) {
    for (int i = 0; i < threads; i++) {
      watchers.add(
          thread((client, random) -> {
            do {
              task.run(client, random);
            } while (!over.get());
          }));
    }
    return this;
  }

  private Thread thread(Task task) {
    TestClient client = server.client();
    Random random = new Random(seed + workers.size() * 1000L + watchers.size());
    return new Thread(
        () -> {
          try {
            begin.await();
            task.run(client, random);
          } catch (Throwable e) {
            // an assertion error is more useful than its consequences in other threads
            failure.updateAndGet(f -> f == null || e instanceof AssertionError ? e : f);
            over.set(true);
          }
        },
        "crew");
  }

  /** Starts all threads and waits for their end. */
  public void run() {
    progressNanos = System.nanoTime();
    workers.forEach(Thread::start);
    watchers.forEach(Thread::start);
    begin.countDown();
    workers.forEach(this::join);
    over.set(true);
    watchers.forEach(this::join);
    Throwable e = failure.get();
    if (e != null) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
  }

  private void join(Thread thread) {
    try {
      while (thread.isAlive()
          && System.nanoTime() - progressNanos < TimeUnit.SECONDS.toNanos(DEADLINE_SECONDS)) {
        thread.join(1000);
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    if (thread.isAlive()) {
      StringBuilder dump = new StringBuilder("no progress for " + DEADLINE_SECONDS + " s:\n");
      for (ThreadInfo info : ManagementFactory.getThreadMXBean().dumpAllThreads(true, true)) {
        dump.append(info);
      }
      throw new AssertionError(dump.toString());
    }
  }
}
