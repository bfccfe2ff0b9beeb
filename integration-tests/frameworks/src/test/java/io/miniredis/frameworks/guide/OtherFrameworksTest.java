package io.miniredis.frameworks.guide;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.testng.TestListenerAdapter;
import org.testng.TestNG;

/** Runs the example for TestNG of docs/guides/test-runners.md. */
class OtherFrameworksTest {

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
