package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import java.util.Arrays;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * The state of a server when a test failed. It is a suppressed exception of the failure, since
 * every IDE and build tool prints those.
 */
final class FailureReport extends Exception {
  private static final long serialVersionUID = 1;

  private final transient Deployment server;

  private FailureReport(Deployment server, String text) {
    super(text, null, false, false);
    this.server = server;
  }

  /** Adds a report to the failure of a test, unless the test has passed or has one already. */
  static void attach(ExtensionContext context, Deployment server) {
    context.getExecutionException().ifPresent(failure -> attach(failure, server));
  }

  static void attach(Throwable failure, Deployment server) {
    if (!(failure instanceof TestAbortedException)
        && Arrays.stream(failure.getSuppressed())
            .noneMatch(
                other -> other instanceof FailureReport report && server.equals(report.server))) {
      failure.addSuppressed(new FailureReport(server, textOf(server)));
    }
  }

  /** The keys and the last commands, with a heading. */
  static String textOf(Deployment deployment) {
    String kind =
        deployment instanceof MiniRedis
            ? "server"
            : deployment instanceof EmbeddedCluster ? "cluster" : "replication group";
    return "the " + kind + " after the failure\n" + deployment.report();
  }
}
