package io.miniredis.spring.boot;

import java.util.Arrays;
import java.util.List;

/**
 * Detects whether a test framework is running in this JVM. Its classes prove nothing, since a test
 * library may have leaked into an application, so this looks for its runner on the stack of any
 * thread. That needs no hook in the framework, and works across class loaders.
 */
final class TestFrameworks {
  private static final List<String> RUNNERS =
      List.of(
          "org.springframework.test.context.",
          "org.junit.platform.launcher.",
          "org.junit.platform.engine.",
          "org.junit.runner.",
          "org.junit.runners.",
          "junit.framework.TestResult",
          "org.testng.TestNG",
          // Between two classes of JUnit 4, only the build tool is on the stack.
          "org.apache.maven.surefire.booter.",
          "org.gradle.api.internal.tasks.testing.");

  private TestFrameworks() {}

  static boolean isAnyRunning() {
    return hasRunner(new Throwable().getStackTrace()) // it may be a virtual thread
        || Thread.getAllStackTraces().values().stream().anyMatch(TestFrameworks::hasRunner);
  }

  private static boolean hasRunner(StackTraceElement[] stack) {
    return Arrays.stream(stack)
        .anyMatch(frame -> RUNNERS.stream().anyMatch(frame.getClassName()::startsWith));
  }
}
