package io.miniredis.client;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;

/** Virtual threads where the JVM has them, else daemon threads of the platform. */
final class Threads {
  private static final int FIRST_JAVA_WITH_VIRTUAL_THREADS = 21;

  private static final ThreadFactory UNNAMED =
      Runtime.version().feature() >= FIRST_JAVA_WITH_VIRTUAL_THREADS
          ? virtual()
          : Threads::daemon;

  private Threads() {}

  /** Makes threads whose names are the prefix with a number, from 0. */
  static ThreadFactory named(String prefix) {
    AtomicLong made = new AtomicLong();
    return task -> {
      Thread thread = UNNAMED.newThread(task);
      thread.setName(prefix + made.getAndIncrement());
      return thread;
    };
  }

  /** {@code Thread.ofVirtual().factory()}, which code for Java 17 cannot name. */
  private static ThreadFactory virtual() {
    try {
      Object builder = Thread.class.getMethod("ofVirtual").invoke(null);
      return (ThreadFactory)
          Class.forName("java.lang.Thread$Builder").getMethod("factory").invoke(builder);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("no virtual threads on Java " + Runtime.version(), e);
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    return thread;
  }
}
