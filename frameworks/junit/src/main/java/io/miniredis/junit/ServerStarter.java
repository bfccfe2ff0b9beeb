package io.miniredis.junit;

import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts a server, and adds the name of the test class to the exception of a failed start. */
final class ServerStarter {
  private ServerStarter() {}

  static RunningServer start(Supplier<RunningServer> server, ExtensionContext context) {
    try {
      return server.get();
    } catch (RuntimeException e) {
      throw new ExtensionConfigurationException(
          "the Mini-Redis server of "
              + context.getRequiredTestClass().getName()
              + " failed to start: "
              + e.getMessage(),
          e);
    }
  }
}
