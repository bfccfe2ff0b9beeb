package io.miniredis.junit;

import org.junit.jupiter.api.extension.ExtensionContext;

/** Where the deployment of a test comes from: an annotation, a Spring context or a field. */
interface Provider {
  /** The type of the parameter that gets the deployment. */
  Class<?> type();

  /** Prepares the deployment for a class. A second call has no effect. */
  void beginClass(ExtensionContext testClass);

  /** Prepares the deployment for a test. A second call has no effect. */
  void beginTest(ExtensionContext test);

  /** The deployment of a class or a test that has begun. */
  RunningDeployment running(ExtensionContext context);

  void endTest(ExtensionContext test);

  /** Prepares the deployment for {@code @AfterAll}, if it runs. A second call has no effect. */
  void endClass(ExtensionContext testClass);
}
