package io.miniredis.client;

/**
 * Thrown by {@link Steps#gather} when all children have ended, and one of them is not done, and by
 * {@link Outcome#orElseThrow} of such a child. Unless the handler catches it, the parent is dead at
 * once. {@link QueueAdmin#retry} then repeats only the children that failed; after a later step,
 * {@link QueueAdmin#retryFrom} does.
 *
 * <p><b>Experimental:</b> flows may change in a minor release.
 */
public final class ChildFailedException extends DoNotRetryException {
  private static final long serialVersionUID = 1;

  /** The name of the gather. */
  private final String step;

  /** The queue of the first child that failed. */
  private final String queue;

  /** The ID of the first child that failed. */
  private final String id;

  /** Creates the exception, for example for the test of a handler. */
  public ChildFailedException(String message, String step, String queue, String id) {
    super(message);
    this.step = step;
    this.queue = queue;
    this.id = id;
  }

  /** The name of the gather. */
  public String step() {
    return step;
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
