package io.miniredis.junit;

import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * The use of a deployment by a test, a class or a run, as a value of its store. JUnit closes the
 * store in any case, whereas it skips the callbacks after a constructor has failed. JUnit 5 closes
 * a CloseableResource, JUnit 6 an AutoCloseable.
 */
record Lease(RunningDeployment running, Runnable release)
    implements ExtensionContext.Store.CloseableResource, AutoCloseable {
  @Override
  public void close() {
    release.run();
  }
}
