package io.miniredis.testkit;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.opentest4j.TestAbortedException;

/**
 * Checks what a test needs from the machine. If that is missing, the test is skipped; with {@code
 * CI=true} it fails. Such a test has the tag {@code external}, which keeps it out of {@code mvn
 * verify}.
 */
public final class TestRequirements {
  /** The build's console. {@code System.err} goes to a file, and Surefire shows no reasons. */
  private static final PrintStream CONSOLE =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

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
    if (REPORTED.add(message)) {
      CONSOLE.println("Skipping tests: " + message);
    }
    throw new TestAbortedException(message);
  }
}
