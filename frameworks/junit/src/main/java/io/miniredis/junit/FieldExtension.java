package io.miniredis.junit;

import io.miniredis.server.Deployment;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;

/**
 * An extension in a field, with its deployment. Several classes may use it, also concurrently. The
 * first user starts it; it stops after the last one, or at the end of the test run.
 */
abstract class FieldExtension extends LifecycleCallbacks implements ExecutionCondition {
  private static final Namespace NAMESPACE = Namespace.create(FieldExtension.class);

  private final OfField provider;

  FieldExtension(ExtensionOptions<?> options) {
    provider = new OfField(options.factory(), options.shared);
  }

  /**
   * The URI for clients: {@code redis://127.0.0.1:41234}, with the password if there is one. See
   * {@link MiniRedisAddress} for a cluster and a replication group.
   *
   * @throws IllegalStateException if the extension has not started, or has ended
   */
  public String uri() {
    return deployment().uri();
  }

  /** The IP address in {@code uri()}. */
  public String host() {
    return deployment().host();
  }

  /** The TCP port in {@code uri()}. */
  public int port() {
    return MiniRedisAddress.of(deployment()).port();
  }

  /** Names the extension, and what it is running. */
  @Override
  public String toString() {
    RunningDeployment running = provider.running;
    return getClass().getSimpleName()
        + (running == null ? ", not running" : " with " + running.deployment());
  }

  Deployment deployment() {
    return provider.current().deployment();
  }

  /** Fails before a framework starts its application, which might write to a real Redis. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    context.getTestClass().ifPresent(ApplicationFramework::refuseFieldExtension);
    return ConditionEvaluationResult.enabled(null);
  }

  @Override
  List<Provider> providers(ExtensionContext context) {
    ApplicationFramework.refuseFieldExtension(context.getRequiredTestClass());
    return List.of(provider);
  }

  /** An annotation has priority, since a field has its own methods. */
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return super.supportsParameter(parameter, context)
        && providerOf(parameter, AnnotationExtension.providersOf(contextOf(parameter, context)))
            .isEmpty();
  }

  private static final class OfField implements Provider {
    private final DeploymentFactory factory;
    private final boolean untilTheEnd;
    private final Set<Object> springContexts = Collections.newSetFromMap(new WeakHashMap<>());
    private volatile @Nullable RunningDeployment running;
    private int users;

    OfField(DeploymentFactory factory, boolean untilTheEnd) {
      this.factory = factory;
      this.untilTheEnd = untilTheEnd;
    }

    @Override
    public Class<?> type() {
      return factory.type();
    }

    /**
     * A Spring context outlives its class as a shared server does, so its start becomes part of the
     * first baseline.
     */
    @Override
    public synchronized void beginClass(ExtensionContext testClass) {
      RunningDeployment used = acquire(testClass);
      Baselines baselines = used.baselines();
      if (baselines != null
          && untilTheEnd
          && AnnotationDescriptor.hasSpringContext(testClass.getRequiredTestClass())) {
        if (!ContextServerLookup.isLoaded(testClass)) {
          used.beginClass(testClass); // the context must not start on the data of the last test
        }
        if (springContexts.add(ContextServerLookup.load(testClass))) {
          baselines.retake();
        }
      }
      used.beginClass(testClass);
    }

    @Override
    public void beginTest(ExtensionContext test) {
      acquire(test).beginTest(test);
    }

    @Override
    public RunningDeployment running(ExtensionContext context) {
      return current();
    }

    @Override
    public void endClass(ExtensionContext testClass) {
      RunningDeployment used = running;
      if (used != null) {
        used.endClass(testClass);
      }
    }

    @Override
    public void endTest(ExtensionContext test) {
      RunningDeployment used = running;
      if (used != null) {
        used.recover();
      }
    }

    RunningDeployment current() {
      RunningDeployment used = running;
      if (used == null) {
        throw new IllegalStateException(
            "Mini-Redis is not running. The field needs @RegisterExtension. In a static field it"
                + " starts before the constructor and @BeforeAll, but after the static"
                + " initializers. In an instance field it starts after the constructor and the"
                + " field initializers");
      }
      return used;
    }

    private synchronized RunningDeployment acquire(ExtensionContext user) {
      Lease lease = user.getStore(NAMESPACE).get(this, Lease.class);
      if (lease != null) {
        return lease.running();
      }
      if (user.getTestMethod().isPresent() && (untilTheEnd || !factory.reset())) {
        throw new ExtensionConfigurationException(
            user.getRequiredTestClass().getName()
                + ": "
                + (untilTheEnd ? "shared()" : "reset(false)")
                + " needs a static field. In an instance field, Mini-Redis runs for one test");
      }
      RunningDeployment used = running;
      if (used == null) {
        used = factory.start(user);
        running = used;
        if (untilTheEnd) {
          user.getRoot().getStore(NAMESPACE).put(used, lease(used));
        }
      }
      user.getStore(NAMESPACE).put(this, lease(used));
      return used;
    }

    private Lease lease(RunningDeployment used) {
      users++;
      return new Lease(used, () -> release(used));
    }

    private synchronized void release(RunningDeployment used) {
      users--;
      if (users == 0) {
        running = null;
        springContexts.clear();
        used.close();
      }
    }
  }
}
