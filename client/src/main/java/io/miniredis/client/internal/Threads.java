package io.miniredis.client.internal;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullUnmarked;

/** Makes daemon threads, and knows which threads must not wait for a worker or a client to end. */
public final class Threads {
  private static final int FIRST_JAVA_WITH_VIRTUAL_THREADS = 21;

  private static final ThreadLocal<Boolean> IN_CALLBACK = ThreadLocal.withInitial(() -> false);

  private Threads() {}

  /**
   * Runs code that may call the application, and that the end of a worker or a client waits for. A
   * stop or a close from within it does not wait, since it would wait for itself.
   */
  public static void runCallback(Runnable task) {
    boolean outer = IN_CALLBACK.get();
    IN_CALLBACK.set(true);
    try {
      task.run();
    } finally {
      IN_CALLBACK.set(outer);
    }
  }

  /** Like {@link #runCallback}, for code with a result. */
  @NullUnmarked
  public static <T> T callAsCallback(Callable<T> task) throws Exception {
    boolean outer = IN_CALLBACK.get();
    IN_CALLBACK.set(true);
    try {
      return task.call();
    } finally {
      IN_CALLBACK.set(outer);
    }
  }

  /** Whether this thread is within {@link #runCallback}, of any client. */
  public static boolean isInCallback() {
    return IN_CALLBACK.get();
  }

  /** The threads of a client's event loops and timers, which run the callbacks of its futures. */
  public static ThreadFactory network(String poolName) {
    ThreadFactory netty = new DefaultThreadFactory(poolName, true);
    return task -> netty.newThread(() -> runCallback(task));
  }

  /** Numbered platform threads, with the context class loader of the calling thread. */
  public static ThreadFactory platform(String prefix) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return named(
        prefix,
        task -> {
          Thread thread = new Thread(null, task, prefix, 0, false);
          thread.setDaemon(true);
          thread.setContextClassLoader(loader);
          return thread;
        });
  }

  public static boolean hasVirtual() {
    return Runtime.version().feature() >= FIRST_JAVA_WITH_VIRTUAL_THREADS;
  }

  /** Virtual threads where the JVM has them, else platform threads. */
  public static ThreadFactory virtual(String prefix) {
    return hasVirtual() ? named(prefix, ofVirtual()) : platform(prefix);
  }

  private static ThreadFactory named(String prefix, ThreadFactory unnamed) {
    AtomicLong created = new AtomicLong();
    return task -> {
      Thread thread = unnamed.newThread(task);
      thread.setName(prefix + created.getAndIncrement());
      return thread;
    };
  }

  /**
   * Calls {@code Thread.ofVirtual().factory()} by reflection, since this code is compiled for Java
   * 17.
   */
  private static ThreadFactory ofVirtual() {
    try {
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      return (ThreadFactory)
          Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("no virtual threads on Java " + Runtime.version(), e);
    }
  }
}
