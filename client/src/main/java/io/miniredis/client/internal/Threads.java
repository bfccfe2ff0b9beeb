package io.miniredis.client.internal;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/** Makes daemon threads. */
public final class Threads {
  private static final int FIRST_JAVA_WITH_VIRTUAL_THREADS = 21;

  private Threads() {}

  /** The threads of a client's event loops and timers, which run the callbacks of its futures. */
  public static ThreadFactory network(String poolName) {
    ThreadFactory netty = new DefaultThreadFactory(poolName, true);
    return task -> netty.newThread(() -> CurrentTask.runCallback(task));
  }

  /** Whether the calling thread is a client's {@linkplain #network network thread}. */
  static boolean isNetworkThread() {
    return Thread.currentThread() instanceof FastThreadLocalThread && CurrentTask.exists();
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
