package io.miniredis.spring.boot;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.faults.FaultCheck;
import io.miniredis.spring.RedisPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/**
 * Fails a test whose fault never fired, with any test framework that Spring supports. An annotation
 * of mini-redis-junit does that itself.
 */
final class FaultCheckListener implements TestExecutionListener {
  private static final String ATTRIBUTE = FaultCheckListener.class.getName();

  private record Open(MiniRedis server, FaultCheck check) {}

  @Override
  public void beforeTestMethod(TestContext test) {
    if (test.hasApplicationContext()
        && test.getApplicationContext() instanceof ConfigurableApplicationContext context
        && !context.getEnvironment().getPropertySources().contains(RedisPropertySource.NAME)) {
      MiniRedis server = Redirection.startedServer(context.getBeanFactory());
      if (server != null) {
        test.setAttribute(ATTRIBUTE, new Open(server, server.checkFaults()));
      }
    }
  }

  @Override
  public void afterTestMethod(TestContext test) {
    if (test.removeAttribute(ATTRIBUTE) instanceof Open open) {
      try {
        open.check.close();
      } catch (AssertionError unfired) {
        Throwable outcome = test.getTestException();
        if (outcome == null) {
          throw new AssertionError(
              unfired.getMessage() + "\n" + open.server.report(), unfired.getCause());
        }
        outcome.addSuppressed(unfired); // a test that has failed or was skipped stays so
      }
    }
  }
}
