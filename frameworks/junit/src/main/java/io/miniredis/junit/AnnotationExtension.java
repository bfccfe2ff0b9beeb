package io.miniredis.junit;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterResolutionException;

/**
 * Implements {@link MiniRedisTest}, {@link MiniRedisCluster} and {@link MiniRedisReplicationGroup}.
 */
final class AnnotationExtension extends LifecycleCallbacks {
  private static final Namespace NAMESPACE = Namespace.create(AnnotationExtension.class);

  @Override
  List<Provider> providers(ExtensionContext context) {
    return providersOf(context);
  }

  /**
   * The nearest annotation of each kind, the nearest first. It searches the classes that run, not
   * those that enclose in the source: a nested class may be inherited.
   */
  static List<Provider> providersOf(ExtensionContext context) {
    List<Provider> found = new ArrayList<>();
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
    Class<?> testClass = context.getRequiredTestClass();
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
    public void endTest(ExtensionContext test) {
      if (ContextServerLookup.isLoaded(test)) { // Spring may have closed a dirty one already
        running(test).broughtUp();
      }
    }
  }
}
