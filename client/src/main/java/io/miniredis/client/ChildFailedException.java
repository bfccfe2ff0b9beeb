package io.miniredis.client;

/**
 * Thrown by {@link Steps#gather} when all children have ended, and one of them is not done. Unless
 * the handler catches it, the parent is dead at once. {@link QueueAdmin#retry} then repeats only
 * the children that failed.
 */
public final class ChildFailedException extends DoNotRetryException {
  private static final long serialVersionUID = 1;

  /** The queue of the children. */
  private final String queue;

  /** The ID of the first child that failed. */
  private final String id;

  ChildFailedException(String step, String queue, ChildOutcome<?> first, long failed, long all) {
    super(
        failed
            + " of "
            + all
            + " children failed in step "
            + step
            + "; in queue "
            + queue
            + ", "
            + first);
    this.queue = queue;
    this.id = first.id();
  }

  /** The queue of the children. */
  public String queue() {
    return queue;
  }

  /** The ID of the first child that failed. */
  public String id() {
    return id;
  }
}
