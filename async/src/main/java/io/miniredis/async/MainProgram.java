package io.miniredis.async;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Implements {@link Async#runMain}: ends the run before the JVM does. */
final class MainProgram {
  /** Docker waits as long before it kills a container. */
  private static final Duration MAX_SHUTDOWN_TIME = Duration.ofSeconds(10);

  private final Duration gracePeriod;
  private final Thread caller = Thread.currentThread();
  private final Runner runner = new Runner();
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean shuttingDown;

  /**
   * Creates a program whose loop is stopped if it has not ended {@code gracePeriod} after a signal.
   */
  MainProgram(Duration gracePeriod) {
    this.gracePeriod = gracePeriod;
  }

  void run(AsyncRunnable main) {
    Thread hook = new Thread(this::shutDown, "async-shutdown");
    Runtime.getRuntime().addShutdownHook(hook);
    try (runner) {
      runner.run(Coroutine.of(main));
    } catch (Throwable problem) {
      if (!shuttingDown) {
        throw problem;
      }
      // The JVM halts as soon as the hook returns, before it prints an uncaught exception.
      if (!(problem instanceof CancelledError)) {
        runner
            .getLoop()
            .errorReporter
            .log(new Problem("the program failed during shutdown", problem, null));
      }
    } finally {
      ended.countDown();
      if (!shuttingDown) {
        removeHook(hook);
      }
    }
  }

  private static void removeHook(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shutdownHasBegun) {
      // The hook finds that the run has ended.
    }
  }

  private void shutDown() {
    shuttingDown = true;
    if (ended.getCount() == 0 || callsExit(runner.getLoop().scheduler.runningThread())) {
      return;
    }
    ErrorReporter log = runner.getLoop().errorReporter;
    try {
      if (endsAfterInterrupt(gracePeriod)) {
        return;
      }
      log.warn("the program has not exited yet; stopping its event loop");
      if (!endsAfterInterrupt(MAX_SHUTDOWN_TIME.minus(gracePeriod))) {
        log.warn("exiting although coroutines are still running");
      }
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }

  /** The first interrupt cancels main; the second ends a blocking call, or clean-up that hangs. */
  private boolean endsAfterInterrupt(Duration time) throws InterruptedException {
    caller.interrupt();
    return ended.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Whether a coroutine called {@code System.exit}, which never returns: its loop cannot go on. */
  private static boolean callsExit(@Nullable Thread running) {
    return running != null
        && Arrays.stream(running.getStackTrace())
            .anyMatch(call ->
                call.getClassName().equals("java.lang.Runtime")
                    && call.getMethodName().equals("exit"));
  }
}
