package io.miniredis.junit;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;

/**
 * Implements {@link MiniRedisTest}, {@link MiniRedisCluster} and {@link MiniRedisReplicationGroup}.
 */
final class AnnotationExtension extends LifecycleCallbacks
    implements ExecutionCondition, BeforeTestExecutionCallback {
  private static final Namespace NAMESPACE = Namespace.create(AnnotationExtension.class);
  private static final Namespace CONNECTED = Namespace.create(ApplicationServer.class);

  /**
   * Conditions precede all callbacks, whatever the order of the annotations. So a test that is set
   * up wrongly fails before its application starts, which might write to a real Redis.
   */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    enter(context);
    return ConditionEvaluationResult.enabled(null);
  }

  /** With {@code PER_CLASS}, the constructor even precedes the conditions. */
  @Override
  public void preConstructTestInstance(
      TestInstanceFactoryContext instance, ExtensionContext context) {
    enter(context);
    super.preConstructTestInstance(instance, context);
  }

  private static void enter(ExtensionContext context) {
    CurrentTest.enter(context);
    if (ApplicationFramework.of(context.getRequiredTestClass()) != null) {
      providersOf(context);
    }
  }

  /** Quarkus may have started its application after our {@code beforeAll}. */
  @Override
  public void interceptBeforeAllMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    beforeAll(context);
    invocation.proceed();
  }

  /** Fails a test whose application has not started on its server. */
  @Override
  public void beforeTestExecution(ExtensionContext test) {
    ApplicationFramework framework = ApplicationFramework.of(test.getRequiredTestClass());
    if (framework != null) {
      for (Provider provider : providersOf(test)) {
        provider.running(test);
        if (provider instanceof OfAnnotation own && !own.isConnected()) {
          throw framework.notConnected(own.descriptor);
        }
      }
    }
  }

  /** In a Micronaut context the deployment is a bean, and JUnit refuses two resolvers. */
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> testClass = context.getRequiredTestClass();
    return super.supportsParameter(parameter, context)
        && !(ApplicationFramework.of(testClass) == ApplicationFramework.MICRONAUT
            && parameter.getParameter().getType() != MiniRedisAddress.class
            && declared(context).stream().anyMatch(OfAnnotation::isConnected)
            && ApplicationFramework.isInjectedByMicronaut(parameter, testClass));
  }

  /** Prepares the deployment of the nearest annotation for an application that is starting. */
  static Optional<ApplicationServer> connect(ExtensionContext context) {
    if (providersOf(context).stream().findFirst().orElse(null) instanceof OfAnnotation own) {
      if (context.getTestMethod().isPresent()) {
        own.beginTest(context);
      } else {
        own.beginClass(context);
      }
      own.owner.getStore(CONNECTED).put(own, true);
      return Optional.of(new ApplicationServer(own.descriptor, own.running(context)));
    }
    return Optional.empty();
  }

  /** The annotations that apply to a class or a test, the nearest first. */
  static List<AnnotationDescriptor> annotationsOf(ExtensionContext context) {
    return declared(context).stream().map(OfAnnotation::descriptor).toList();
  }

  @Override
  List<Provider> providers(ExtensionContext context) {
    return providersOf(context);
  }

  /**
   * The nearest annotation of each kind, the nearest first. It searches the classes that run, not
   * those that enclose in the source: a nested class may be inherited.
   */
  private static List<OfAnnotation> declared(ExtensionContext context) {
    List<OfAnnotation> found = new ArrayList<>();
    Class<?> previous = null;
    for (ExtensionContext owner : Baselines.classesOf(context)) {
      if (owner.getRequiredTestClass() == previous) {
        continue; // an invocation of a parameterized class
      }
      previous = owner.getRequiredTestClass();
      int position = 0;
      for (AnnotationDescriptor descriptor : AnnotationDescriptor.declaredBy(previous)) {
        found.removeIf(outer -> outer.type() == descriptor.type());
        found.add(position++, new OfAnnotation(descriptor, owner));
      }
    }
    return found;
  }

  static List<Provider> providersOf(ExtensionContext context) {
    List<Provider> found = List.copyOf(declared(context));
    Class<?> testClass = context.getRequiredTestClass();
    ApplicationFramework framework = ApplicationFramework.of(testClass);
    if (framework != null && !found.isEmpty()) {
      List<AnnotationDescriptor> annotations = annotationsOf(context);
      framework.validate(annotations, testClass);
      if (framework == ApplicationFramework.QUARKUS) {
        return List.of(new ApplicationServer.OfSharedApplication(framework, annotations.get(0)));
      }
    }
    if (found.isEmpty() || !AnnotationDescriptor.hasSpringContext(testClass)) {
      return found;
    }
    AnnotationDescriptor descriptor = AnnotationDescriptor.ofSpringContext(testClass);
    if (descriptor == null) {
      throw new ExtensionConfigurationException(
          "Spring configures "
              + testClass.getName()
              + " by the class that declares it, and misses the annotation of Mini-Redis on a"
              + " subclass of that. Move the annotation to "
              + testClass.getEnclosingClass());
    }
    return List.of(new OfSpringContext(descriptor.type(), context));
  }

  /** A deployment in the store of the annotated class, or in that of each test. */
  private record OfAnnotation(AnnotationDescriptor descriptor, ExtensionContext owner)
      implements Provider {
    /** Whether an application has started on the deployment. */
    boolean isConnected() {
      return owner.getStore(CONNECTED).get(this) != null;
    }

    @Override
    public Class<?> type() {
      return descriptor.type();
    }

    @Override
    public void beginClass(ExtensionContext testClass) {
      descriptor.validate(false);
      if (descriptor.scope() == Scope.CLASS) {
        running(testClass).beginClass(testClass);
      }
    }

    @Override
    public void beginTest(ExtensionContext test) {
      running(test).beginTest(test);
    }

    @Override
    public RunningDeployment running(ExtensionContext context) {
      ExtensionContext user = descriptor.scope() == Scope.CLASS ? owner : context;
      if (descriptor.scope() == Scope.METHOD && context.getTestMethod().isEmpty()) {
        throw new ParameterResolutionException(
            "a server with scope METHOD is not running yet: tests, @BeforeEach and @AfterEach can"
                + " take it as a parameter. A constructor can with JUnit 5.12 or newer, unless the"
                + " life cycle is PER_CLASS");
      }
      Lease lease = user.getStore(NAMESPACE).get(this, Lease.class);
      if (lease == null) {
        RunningDeployment running = descriptor.factory().start(user);
        lease = new Lease(running, running::close);
        user.getStore(NAMESPACE).put(this, lease);
      }
      return lease.running();
    }

    @Override
    public void endClass(ExtensionContext testClass) {
      Lease lease = owner.getStore(NAMESPACE).get(this, Lease.class);
      if (lease != null) {
        lease.running().endClass(testClass);
      }
    }

    @Override
    public void endTest(ExtensionContext test) {
      if (descriptor.scope() == Scope.CLASS) {
        running(test).recover();
      }
    }
  }

  /** A deployment that is a bean. {@link ContextBaselineExtension} resets it for a class. */
  private record OfSpringContext(Class<?> type, ExtensionContext user) implements Provider {
    @Override
    public void beginClass(ExtensionContext testClass) {}

    @Override
    public void beginTest(ExtensionContext test) {
      ContextServerLookup.running(test).beginTest(test);
    }

    @Override
    public RunningDeployment running(ExtensionContext context) {
      return ContextServerLookup.of(user);
    }

    @Override
    public void endClass(ExtensionContext testClass) {
      if (ContextServerLookup.isLoaded(testClass)) {
        running(testClass).endClass(testClass);
      }
    }

    @Override
    public void endTest(ExtensionContext test) {
      if (ContextServerLookup.isLoaded(test)) { // Spring may have closed a dirty one already
        running(test).broughtUp();
      }
    }
  }
}
