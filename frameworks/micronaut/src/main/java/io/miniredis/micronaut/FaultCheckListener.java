package io.miniredis.micronaut;

import io.micronaut.context.ApplicationContext;
import io.micronaut.context.RuntimeBeanDefinition;
import io.micronaut.test.context.TestContext;
import io.micronaut.test.context.TestExecutionListener;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.faults.FaultCheck;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fails a test whose fault never fired, if the test has no annotation of mini-redis-junit. Those
 * annotations do the check themselves.
 */
final class FaultCheckListener implements TestExecutionListener {
  private final MiniRedis server;
  private final Map<Object, FaultCheck> open = new ConcurrentHashMap<>();

  private FaultCheckListener(MiniRedis server) {
    this.server = server;
  }

  /** Adds a listener to a context. Needs Micronaut Test on the class path. */
  static void register(ApplicationContext context, MiniRedis server) {
    TestExecutionListener listener = new FaultCheckListener(server);
    context.registerBeanDefinition(
        RuntimeBeanDefinition.builder(TestExecutionListener.class, () -> listener).build());
  }

  @Override
  public void beforeTestMethod(TestContext test) {
    open.computeIfAbsent(keyOf(test), key -> server.checkFaults());
  }

  @Override
  public void afterTestMethod(TestContext test) {
    FaultCheck check = open.remove(keyOf(test));
    if (check == null) {
      return;
    }
    try {
      check.close();
    } catch (AssertionError unfired) {
      Throwable outcome = test.getTestException();
      if (outcome == null) {
        throw new AssertionError(unfired.getMessage() + "\n" + server.report(), unfired.getCause());
      }
      outcome.addSuppressed(unfired); // a test that has failed or was skipped stays so
    }
  }

  /** Each callback gets a new {@code TestContext}, and tests may run in parallel. */
  private static Object keyOf(TestContext test) {
    return Arrays.asList(test.getTestMethod(), test.getTestName());
  }
}
