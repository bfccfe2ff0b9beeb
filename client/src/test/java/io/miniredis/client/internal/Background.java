package io.miniredis.client.internal;

import java.util.concurrent.ThreadFactory;

/** The threads of tests, which are virtual where the JVM has them. */
public final class Background {
  public static final ThreadFactory THREADS = Threads.virtual("test-");

  private Background() {}

  public static Thread start(Runnable task) {
    Thread thread = THREADS.newThread(task);
    thread.start();
    return thread;
  }
}
