package io.miniredis.junit;

import java.util.Arrays;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * The state of a server when a test failed. It is a suppressed exception of the failure, since
 * every IDE and build tool prints those.
 */
final class FailureReport extends Exception {
  private static final long serialVersionUID = 1;

  private final transient Object server;

  private FailureReport(Object server, String text) {
    super(text, null, false, false);
    this.server = server;
  }

  /** Adds a report to the failure of a test, unless the test has passed or has one already. */
  static void attach(ExtensionContext context, Object server, Supplier<String> text) {
    context.getExecutionException().ifPresent(failure -> attach(failure, server, text));
  }

  static void attach(Throwable failure, Object server, Supplier<String> text) {
    if (!(failure instanceof TestAbortedException)
        && Arrays.stream(failure.getSuppressed())
            .noneMatch(
                other -> other instanceof FailureReport report && server.equals(report.server))) {
      failure.addSuppressed(new FailureReport(server, text.get()));
    }
  }
}
