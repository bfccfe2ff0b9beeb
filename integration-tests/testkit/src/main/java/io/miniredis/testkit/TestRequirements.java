package io.miniredis.testkit;

import org.opentest4j.TestAbortedException;

/**
 * Checks what a test needs from the machine. If that is missing, the test is skipped; with {@code
 * CI=true} it fails. Such a test has the tag {@code external}, which keeps it out of {@code mvn
 * verify}.
 */
public final class TestRequirements {
  private TestRequirements() {}

  /**
   * Skips or fails the test unless {@code present}.
   *
   * @param message names what is missing, and how to get it
   */
  public static void that(boolean present, String message) {
    if (present) {
      return;
    }
    if ("true".equals(System.getenv("CI"))) {
      throw new AssertionError(message);
    }
    throw new TestAbortedException(message);
  }
}
