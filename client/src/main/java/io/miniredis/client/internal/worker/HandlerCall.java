package io.miniredis.client.internal.worker;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A running call of a handler. Its thread is interrupted once all of its jobs are {@linkplain
 * LeasedJob#abort aborted}, so that one cancelled job does not disturb the rest of a batch.
 */
final class HandlerCall {
  private final List<LeasedJob> jobs;
  private final Thread thread = Thread.currentThread();
  private boolean left;
  private int aborted; // at least the jobs before this index

  private HandlerCall(List<LeasedJob> jobs) {
    this.jobs = jobs;
  }

  /** Registers a call in this thread, and interrupts it at once if its jobs are already aborted. */
  static HandlerCall enter(List<LeasedJob> jobs) {
    HandlerCall call = new HandlerCall(jobs);
    for (LeasedJob job : jobs) {
      job.call = call;
    }
    if (jobs.get(0).isAborted()) {
      call.interruptIfAborted();
    }
    return call;
  }

  synchronized void interruptIfAborted() {
    while (aborted < jobs.size() && jobs.get(aborted).isAborted()) {
      aborted++;
    }
    if (aborted == jobs.size() && !left) {
      thread.interrupt();
    }
  }

  /**
   * Returns the current stack trace of the handler's thread. Of consecutive JDK frames only the
   * first and the last are kept, so that the application's frames fit into the job's error.
   */
  StackTraceElement[] stackTrace() {
    StackTraceElement[] frames = thread.getStackTrace();
    return IntStream.range(0, frames.length)
        .filter(i -> !(isJdk(frames, i - 1) && isJdk(frames, i) && isJdk(frames, i + 1)))
        .mapToObj(i -> frames[i])
        .toArray(StackTraceElement[]::new);
  }

  private static boolean isJdk(StackTraceElement[] frames, int index) {
    String module = index < 0 || index == frames.length ? null : frames[index].getModuleName();
    return module != null && module.startsWith("java.");
  }

  /**
   * Ends the call and clears the interrupt flag, so that no interrupt reaches the thread's next
   * job.
   */
  synchronized void leave() {
    left = true;
    if (Thread.currentThread().isInterrupted()) { // clearing is slow in a virtual thread
      Thread.interrupted();
    }
  }
}
