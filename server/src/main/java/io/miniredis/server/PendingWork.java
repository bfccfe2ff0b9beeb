package io.miniredis.server;

/**
 * Work that a client has accepted from a test, and sends to the server in the background, as the
 * outbox of the Spring Boot starter does. Unless it is {@linkplain Deployment#attach attached}, a
 * delayed job may arrive after the clock has advanced, and the job of one test in the next.
 *
 * <p>Both methods are called in the thread of the test.
 *
 * <p><b>Experimental:</b> it may change in a minor release.
 */
public interface PendingWork {
  /**
   * Waits for a limited time until the work has arrived. Called before the clock is moved, before a
   * snapshot, before a reset, and while a test waits for idle queues.
   */
  void flush();

  /** Drops the work that has not arrived. Called before a reset, after {@link #flush}. */
  void discard();
}
