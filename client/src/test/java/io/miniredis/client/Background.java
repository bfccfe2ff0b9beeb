package io.miniredis.client;

import java.util.concurrent.ThreadFactory;

/** The threads of tests, which are virtual where the JVM has them. */
final class Background {
  static final ThreadFactory THREADS = Threads.virtual("test-");

  private Background() {}

  static Thread start(Runnable task) {
    Thread thread = THREADS.newThread(task);
    thread.start();
    return thread;
  }
}
