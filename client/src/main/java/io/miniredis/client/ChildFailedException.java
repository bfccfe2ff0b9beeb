package io.miniredis.client;

/**
 * Thrown by {@link Steps#gather} when all children have ended, and one of them is not done, or at
 * its timeout. Unless the handler catches it, the parent is dead at once. {@link QueueAdmin#retry}
 * then repeats only the children that failed; after a later step, {@link QueueAdmin#retryFrom}
 * does.
 */
public final class ChildFailedException extends DoNotRetryException {
  private static final long serialVersionUID = 1;

  /** The name of the gather. */
  private final String step;

  /** Whether its timeout has ended it. */
  private final boolean timedOut;

  /** The queue of the first child that failed. */
  private final String queue;

  /** The ID of the first child that failed. */
  private final String id;

  ChildFailedException(
      String step, boolean timedOut, ChildOutcome<?> first, long failed, long all) {
    super(
        failed
            + " of "
            + all
            + " children failed in step "
            + step
            + (timedOut ? ", which has reached its timeout" : "")
            + "; in queue "
            + first.queue()
            + ", "
            + first);
    this.step = step;
    this.timedOut = timedOut;
    this.queue = first.queue();
    this.id = first.id();
  }

  /** The name of the gather. */
  public String step() {
    return step;
  }

  /** Whether the timeout has ended the gather, and cancelled the unfinished children. */
  public boolean timedOut() {
    return timedOut;
  }

  /** The queue of the first child that failed. */
  public String queue() {
    return queue;
  }

  /** The ID of the first child that failed. */
  public String id() {
    return id;
  }
}
