package io.miniredis.client.internal.worker;

import io.miniredis.client.internal.LogText;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs warnings, at most ten in ten seconds. Further ones are logged at level debug, and counted in
 * the next warning. All text is {@linkplain LogText escaped}.
 */
final class RateLimitedLog {
  private static final int MAX_LINES = 10;
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Logger log;
  private final ReentrantLock lock = new ReentrantLock();
  private long start = System.nanoTime();
  private int logged;
  private long omitted;

  RateLimitedLog(Logger log) {
    this.log = log;
  }

  /** Logs a warning, with the stack trace of {@code failure} if there is one. */
  void warn(String text, @Nullable Throwable failure) {
    String message = LogText.escape(text);
    Throwable thrown = LogText.escapeMessages(failure);
    long before = admit(true);
    if (before < 0) {
      log.debug(message, thrown);
    } else if (before == 0) {
      log.warn(message, thrown);
    } else {
      log.warn("{} ({} earlier warnings were suppressed)", message, before, thrown);
    }
  }

  /** Logs a warning in any case. Only the stack trace of {@code thrown} is subject to the limit. */
  void alwaysWarn(String message, @Nullable Throwable thrown) {
    boolean withTrace = thrown != null && admit(false) >= 0;
    log.warn(LogText.escape(message), withTrace ? LogText.escapeMessages(thrown) : null);
  }

  /**
   * Applies the rate limit to one warning. Returns -1 if it is over the limit, or else the number
   * of warnings omitted before it.
   *
   * @param counted whether to update the count of omitted warnings
   */
  private long admit(boolean counted) {
    lock.lock();
    try {
      long now = System.nanoTime();
      if (now - start >= PERIOD_NANOS) {
        start = now;
        logged = 0;
      }
      if (logged == MAX_LINES) {
        omitted += counted ? 1 : 0;
        return -1;
      }
      logged++;
      long before = omitted;
      omitted = counted ? 0 : omitted;
      return before;
    } finally {
      lock.unlock();
    }
  }
}
