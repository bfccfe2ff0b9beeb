package io.miniredis.client.internal.connection;

import java.util.concurrent.TimeUnit;

/**
 * The unit in which a client waits for replies. It counts the runs of a periodic timer rather than
 * read the clock, so that a pause of this JVM is not taken for a silent server.
 */
final class Ticks {
  private static final long MILLIS = 250;
  private static final long UPLOAD_BYTES_PER_TICK = 128 * 1024;

  static final long NANOS = TimeUnit.MILLISECONDS.toNanos(MILLIS);

  private Ticks() {}

  /** Converts milliseconds to ticks, rounding up. */
  static int of(long millis) {
    return (int) ((millis + MILLIS - 1) / MILLIS);
  }

  static long millis(int ticks) {
    return ticks * MILLIS;
  }

  /** Returns the number of timer ticks to allow for sending {@code bytes} over a slow network. */
  static int forUpload(long bytes) {
    return (int) (Math.max(0, bytes) / UPLOAD_BYTES_PER_TICK);
  }
}
