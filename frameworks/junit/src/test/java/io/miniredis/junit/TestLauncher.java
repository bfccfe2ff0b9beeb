package io.miniredis.junit;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.Arrays;
import java.util.List;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Event;

/** Runs test classes with JUnit's launcher. */
final class TestLauncher {
  private TestLauncher() {}

  static EngineExecutionResults inTurn(Class<?>... classes) {
    return jupiter(classes).execute();
  }

  /** Runs classes and methods concurrently, as far as their locks allow it. */
  static EngineExecutionResults concurrently(Class<?>... classes) {
    return jupiter(classes)
        .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
        .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent")
        .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
        .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "8")
        .execute();
  }

  static EngineTestKit.Builder jupiter(Class<?>... classes) {
    return EngineTestKit.engine("junit-jupiter")
        .selectors(Arrays.stream(classes).map(c -> selectClass(c)).toArray(ClassSelector[]::new));
  }

  /** Returns the message of the first failure. */
  static String firstFailure(EngineExecutionResults results) {
    return failures(results).stream().findFirst().orElse("nothing failed");
  }

  /** Returns the messages of all failures. */
  static List<String> failures(EngineExecutionResults results) {
    return results.allEvents().failed().stream().map(TestLauncher::failure).toList();
  }

  private static String failure(Event event) {
    return event
        .getRequiredPayload(org.junit.platform.engine.TestExecutionResult.class)
        .getThrowable()
        .map(Throwable::toString)
        .orElse("no reason");
  }
}
