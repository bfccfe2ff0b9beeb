package io.miniredis.client;

import java.util.concurrent.ThreadFactory;

/** The threads of tests, which are of the same kind as those of a worker. */
final class Background {
  static final ThreadFactory THREADS = Threads.named("test-");

  private Background() {}

  static Thread start(Runnable task) {
    Thread thread = THREADS.newThread(task);
    thread.start();
    return thread;
  }
}
