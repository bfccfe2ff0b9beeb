package io.miniredis.server.queue.value.jobs;

/**
 * Measures how long the flows of a queue have been refused memory without any of them making
 * progress. It serves only warnings and metrics, and is not replicated.
 */
public final class MemoryStall {
  /** A waiting flow retries within this time, so a longer gap between refusals ends the stall. */
  private static final long RETRY_MILLIS = 5000;

  private static final long FIRST_WARNING_MILLIS = 30_000;
  private static final long NEXT_WARNING_MILLIS = 300_000;

  private long since; // 0 without a stall
  private long lastRefusal;
  private long nextWarning;
  private long needed;

  MemoryStall() {}

  /**
   * Records that a flow was refused memory, which starts a stall or continues the current one.
   *
   * @param bytes the free memory that the request needs
   * @param hasWaited whether a flow has been waiting ever since the previous refusal
   */
  public void refused(long bytes, boolean hasWaited, long now) {
    if (since == 0 || (!hasWaited && now - lastRefusal > RETRY_MILLIS)) {
      since = now;
      nextWarning = now + FIRST_WARNING_MILLIS;
      needed = 0;
    }
    lastRefusal = now;
    needed = Math.max(needed, bytes);
  }

  /** Ends the current stall, because a flow has made progress. */
  public void end() {
    since = 0;
  }

  /** How long the current stall has lasted at {@code now}, in milliseconds; 0 if there is none. */
  public long millis(long now) {
    return since == 0 || now - lastRefusal > RETRY_MILLIS ? 0 : Math.max(0, now - since);
  }

  /** The bytes that must be free for the largest of the refused requests. */
  public long needed() {
    return needed;
  }

  /** Returns whether a warning is due, which the caller then logs. */
  public boolean takeWarning(long now) {
    boolean isDue = now >= nextWarning;
    nextWarning = isDue ? now + NEXT_WARNING_MILLIS : nextWarning;
    return isDue;
  }
}
