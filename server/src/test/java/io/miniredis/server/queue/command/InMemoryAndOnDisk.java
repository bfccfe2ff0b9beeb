package io.miniredis.server.queue.command;

import io.miniredis.testkit.Sample;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Runs a {@link QueueTestBase} a second time, with every eligible job moved to disk after each
 * command. The short form does that for a {@link Sample} of the classes.
 */
final class InMemoryAndOnDisk implements ClassTemplateInvocationContextProvider {
  private record Run(boolean isOnDisk)
      implements ClassTemplateInvocationContext, BeforeTestExecutionCallback {
    @Override
    public String getDisplayName(int index) {
      return isOnDisk ? "on disk" : "in memory";
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return isOnDisk ? List.of(this) : List.of();
    }

    @Override
    public void beforeTestExecution(ExtensionContext context) {
      QueueTestBase test =
          context.getRequiredTestInstances().findInstance(QueueTestBase.class).orElseThrow();
      test.server.engine().memory().backlog().moveEverything(true);
    }
  }

  @Override
  public boolean supportsClassTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<Run> provideClassTemplateInvocationContexts(ExtensionContext context) {
    return Sample.includes(context.getRequiredTestClass().getName())
        ? Stream.of(new Run(false), new Run(true))
        : Stream.of(new Run(false));
  }
}
