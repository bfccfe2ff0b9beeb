package io.miniredis.junit;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.BootstrapUtils;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Finds the server in the test's Spring context. */
final class ContextServerLookup {
  private ContextServerLookup() {}

  /**
   * Returns the server that {@link MiniRedisContextCustomizer} added to the context of this test.
   */
  static RunningDeployment of(ExtensionContext context) {
    return SpringExtension.getApplicationContext(context).getBean(RunningDeployment.class);
  }

  /**
   * Returns the context's server for the start of a test.
   *
   * @throws IllegalStateException if an earlier test has closed the server. It cannot be replaced,
   *     because the context's beans refer to it
   */
  static RunningDeployment running(ExtensionContext context) {
    RunningDeployment running = of(context);
    if (running.hasEnded()) {
      throw new IllegalStateException(
          "an earlier test closed the server of this Spring context, which its tests share: that test"
              + " needs @DirtiesContext");
    }
    return running;
  }

  /** Whether Spring injects this parameter, for example with {@code @Autowired}. */
  static boolean isInjectedBySpring(ParameterContext parameter, ExtensionContext context) {
    return new SpringExtension().supportsParameter(parameter, context);
  }

  /** Returns the baselines of the context's server or nodes; null if it is not reset. */
  static @Nullable Baselines baselines(ExtensionContext context) {
    ApplicationContext application = SpringExtension.getApplicationContext(context);
    RunningDeployment running =
        application.getBeanProvider(RunningDeployment.class).getIfAvailable();
    return running == null || running.hasEnded() ? null : running.baselines();
  }

  /** Whether Spring has the context of this test in its cache. It is not loaded by this. */
  static boolean isLoaded(ExtensionContext context) {
    return context
        .getStore(ExtensionContext.Namespace.create(ContextServerLookup.class))
        .getOrComputeIfAbsent(
            context.getRequiredTestClass(),
            testClass -> new TestContextManager(testClass).getTestContext(),
            TestContext.class)
        .hasApplicationContext();
  }

  /**
   * Returns a text that is equal for classes that may share a cached context, or a parent of one.
   * It loads no context. Without an answer it is empty, so that such classes run one at a time.
   */
  static String cacheKey(Class<?> testClass) {
    try {
      MergedContextConfiguration root =
          BootstrapUtils.resolveTestContextBootstrapper(testClass)
              .buildMergedContextConfiguration();
      while (root.getParent() != null) {
        root = root.getParent();
      }
      return " in context " + root.hashCode();
    } catch (RuntimeException | LinkageError e) {
      return ""; // an invalid configuration fails its own class later
    }
  }

  /** Loads the context of this test, and returns an object that stands for it. */
  static Object load(ExtensionContext context) {
    return SpringExtension.getApplicationContext(context);
  }

  /** Returns a check of whether the current context of this test is still open. */
  static BooleanSupplier isOpen(ExtensionContext context) {
    return ((ConfigurableApplicationContext) load(context))::isActive;
  }
}
