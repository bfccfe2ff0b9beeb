package io.miniredis.client.internal;

import java.util.concurrent.ThreadFactory;

/** The virtual threads of tests. */
public final class Background {
  public static final ThreadFactory THREADS = Thread.ofVirtual().name("test-", 0).factory();

  private Background() {}

  public static Thread start(Runnable task) {
    Thread thread = THREADS.newThread(task);
    thread.start();
    return thread;
  }
}
