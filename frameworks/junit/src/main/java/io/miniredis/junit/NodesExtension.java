package io.miniredis.junit;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Implements {@link MiniRedisCluster} and {@link MiniRedisReplicationGroup}. */
final class NodesExtension
    implements BeforeAllCallback,
        AfterAllCallback,
        BeforeEachCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        ParameterResolver {

  /** Nodes with the system properties that they have replaced. */
  private record Running(RunningNodes nodes, Map<String, @Nullable String> replaced) {}

  @Override
  public void beforeAll(ExtensionContext context) {
    if (!hasSpring(context)) {
      baselines(context).ifPresent(baselines -> baselines.beginClass(context));
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (!hasSpring(context)) {
      baselines(context).ifPresent(baselines -> baselines.beginTest(context));
    }
  }

  /** Reports the nodes of a failed test before {@code @AfterEach} methods clean up. */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    reportFailure(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    reportFailure(context);
  }

  private static void reportFailure(ExtensionContext context) {
    if (context.getExecutionException().isEmpty()) {
      return;
    }
    RunningNodes running;
    try {
      running = nodes(context);
    } catch (RuntimeException e) {
      return; // the failure is that the Spring context has not started
    }
    FailureReport.attach(context, running.nodes(), running.report());
  }

  @Override
  public void afterAll(ExtensionContext context) {
    Running running = store(context).remove(context.getRequiredTestClass(), Running.class);
    if (running != null) {
      RunningServer.restore(running.replaced);
      running.nodes.stop().run();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == descriptor(context).type()
        && !(hasSpring(context) && ContextServerLookup.isInjectedBySpring(parameter, context));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return nodes(context).nodes();
  }

  private static RunningNodes nodes(ExtensionContext context) {
    return hasSpring(context) ? ContextServerLookup.nodes(context) : running(context).nodes;
  }

  private static Optional<Baselines> baselines(ExtensionContext context) {
    Baselines baselines = running(context).nodes.baselines();
    return descriptor(context).resets() ? Optional.of(baselines) : Optional.empty();
  }

  /** Starts the nodes on first use: a constructor may run before {@link #beforeAll}. */
  private static Running running(ExtensionContext context) {
    Class<?> testClass = context.getRequiredTestClass();
    if (NodesDescriptor.declaredBy(testClass) == null) {
      return running(context.getParent().orElseThrow());
    }
    Running running = store(context).get(testClass, Running.class);
    if (running == null) {
      running = start(descriptor(context));
      store(context).put(testClass, running);
    }
    return running;
  }

  private static Running start(NodesDescriptor descriptor) {
    RunningNodes nodes = descriptor.start();
    Map<String, @Nullable String> replaced = new HashMap<>();
    nodes
        .properties()
        .forEach((name, value) -> replaced.put(name, System.setProperty(name, value)));
    return new Running(nodes, replaced);
  }

  private static NodesDescriptor descriptor(ExtensionContext context) {
    return requireNonNull(NodesDescriptor.of(context.getRequiredTestClass()));
  }

  private static boolean hasSpring(ExtensionContext context) {
    return AnnotationDescriptor.hasSpringContext(context.getRequiredTestClass());
  }

  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(NodesExtension.class));
  }
}
