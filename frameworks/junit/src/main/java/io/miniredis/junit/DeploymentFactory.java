package io.miniredis.junit;

import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * How to start a deployment for tests.
 *
 * @param type the type of the parameter that gets it
 * @param starter starts it, and finds its initial data in the given files
 * @param reset whether it is reset before each test
 * @param systemProperties set while it runs
 */
record DeploymentFactory(
    Class<?> type,
    Function<DataFiles, Deployment> starter,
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
