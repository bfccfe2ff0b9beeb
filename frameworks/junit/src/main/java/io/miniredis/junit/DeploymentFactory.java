package io.miniredis.junit;

import io.miniredis.server.Deployment;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * How to start a deployment for tests.
 *
 * @param type the type of the parameter that gets it
 * @param starter finds its initial data in the given files. The result starts it, each time on the
 *     same ports
 * @param reset whether it is reset before each test
 * @param systemProperties set while it runs
 */
record DeploymentFactory(
    Class<?> type,
    Function<DataFiles, Supplier<Deployment>> starter,
    boolean reset,
    Map<String, Function<Deployment, String>> systemProperties) {

  /** Starts it for the class or the test of the context, whose name a failed start reports. */
  RunningDeployment start(ExtensionContext context) {
    try {
      return new RunningDeployment(this, context.getTestMethod().isPresent());
    } catch (RuntimeException e) {
      throw new ExtensionConfigurationException(
          "Mini-Redis failed to start for "
              + context.getRequiredTestClass().getName()
              + ": "
              + e.getMessage(),
          e);
    }
  }

  /** Starts it for a Spring context. */
  RunningDeployment start() {
    return new RunningDeployment(this, false);
  }
}
