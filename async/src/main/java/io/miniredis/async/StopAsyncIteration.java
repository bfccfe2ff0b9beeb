package io.miniredis.async;

/** Signals the end of an {@link AsyncIterator}. It is not a failure and has no stack trace. */
public final class StopAsyncIteration extends Exception {
  private static final long serialVersionUID = 1;

  /** Creates the signal. */
  public StopAsyncIteration() {
    super("the iteration is over", null, false, false);
  }
}
