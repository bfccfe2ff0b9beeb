package io.miniredis.frameworks.guide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.runner.JUnitCore;
import org.junit.runner.Result;
import org.testng.TestListenerAdapter;
import org.testng.TestNG;

/** Runs the examples of docs/guides/junit4-testng.md. */
class OtherFrameworksTest {
  @Test
  void junit4RunsItsExample() {
    Result result = JUnitCore.runClasses(CartWithJUnit4.class);

    assertThat(result.getFailures()).isEmpty();
    assertThat(result.getRunCount()).isEqualTo(2);
  }

  @Test
  void testNgRunsItsExample() {
    TestListenerAdapter results = new TestListenerAdapter();
    TestNG testNg = new TestNG(false);
    testNg.setVerbose(0);
    testNg.setTestClasses(new Class<?>[] {CartWithTestNg.class});
    testNg.addListener(results);

    testNg.run();

    assertThat(testNg.getStatus()).isZero();
    assertThat(results.getPassedTests()).hasSize(2);
  }
}
