package io.miniredis.server.faults;

/**
 * An active fault. It applies until it is closed, its number of times is reached, or all are
 * {@linkplain Faults#clear cleared}.
 */
public interface Fault extends AutoCloseable {
  /**
   * The number of times that the fault has fired. Once a test has read it, a {@link FaultCheck}
   * accepts any number.
   */
  long hits();

  /** Whether it was closed explicitly; a fault that has reached its number of times was not. */
  boolean isClosed();

  /**
   * Ends the fault and undoes its effects where possible: delayed commands run now, slow replies
   * are sent at once, and silent connections are closed, so that their clients need not wait for a
   * timeout.
   */
  @Override
  void close();
}
