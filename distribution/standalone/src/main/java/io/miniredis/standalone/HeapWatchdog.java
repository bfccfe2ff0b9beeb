package io.miniredis.standalone;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.SoftReference;
import java.util.function.BooleanSupplier;

/**
 * Ends a process whose heap stays exhausted. One failed allocation only fails its command. But a
 * heap without any room cannot even serve a DEL, and a supervisor restarts a process that has
 * ended. The limits of the heap prevent that state, unless their account is wrong.
 *
 * <p>The JVM clears soft references before it throws an {@link OutOfMemoryError}, so one such
 * reference wakes this thread.
 */
final class HeapWatchdog {
  private static final int PROBE_BYTES = 1 << 20;
  private static final int ATTEMPTS = 10;
  private static final long PAUSE_MILLIS = 500;

  private final ReferenceQueue<Object> cleared = new ReferenceQueue<>();
  private volatile byte[] probe = {}; // a field, so that the compiler keeps the allocation

  private HeapWatchdog() {}

  /**
   * @param onExhausted runs on the watchdog's thread, and may find no memory
   */
  static void start(Runnable onExhausted) {
    HeapWatchdog watchdog = new HeapWatchdog();
    Thread.ofPlatform().daemon().name("mini-redis-heap").start(() -> watchdog.run(onExhausted));
  }

  private void run(Runnable onExhausted) {
    BooleanSupplier hasRoom = this::hasRoom;
    try {
      do {
        awaitShortage();
      } while (recovers(hasRoom, PAUSE_MILLIS));
      onExhausted.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void awaitShortage() throws InterruptedException {
    try {
      SoftReference<Object> sentinel = new SoftReference<>(new Object(), cleared);
      try {
        cleared.remove();
      } finally {
        Reference.reachabilityFence(sentinel);
      }
    } catch (OutOfMemoryError e) {
      // the shortage has begun already
    }
  }

  /** Whether the heap has room again within a few attempts. */
  static boolean recovers(BooleanSupplier hasRoom, long pauseMillis) throws InterruptedException {
    for (int i = 0; i < ATTEMPTS; i++) {
      Thread.sleep(pauseMillis); // the failed command ends first
      if (hasRoom.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }

  private boolean hasRoom() {
    byte[] none = probe;
    try {
      probe = new byte[PROBE_BYTES];
      probe = none;
      return true;
    } catch (OutOfMemoryError e) {
      return false;
    }
  }
}
