package io.miniredis.junit;

import io.miniredis.server.Deployment;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Fails a class that has asked for a deployment to which no client has connected, if all of its
 * tests have run and passed. After a selection of them, another one might have been the client.
 *
 * <p>A class that merely inherits a deployment which outlives it is exempt: that serves other
 * classes too, and the outcome would depend on their order.
 *
 * <p>It is a value of the class's store, since an extension in an instance field has no callback
 * after the class: see {@link Lease}.
 */
final class UsageCheck implements ExtensionContext.Store.CloseableResource, AutoCloseable {
  private record TestMethod(Class<?> testClass, Method method) {}

  private final Class<?> testClass;
  private final Set<TestMethod> passed = new HashSet<>();
  private final Map<Object, Set<Deployment>> requests = new LinkedHashMap<>();
  private boolean isOver;

  private UsageCheck(Class<?> testClass) {
    this.testClass = testClass;
  }

  static UsageCheck of(ExtensionContext testClass) {
    return testClass
        .getStore(Namespace.create(UsageCheck.class))
        .getOrComputeIfAbsent(
            testClass.getUniqueId(),
            id -> new UsageCheck(testClass.getRequiredTestClass()),
            UsageCheck.class);
  }

  /** Tells the outcome of a test to its class and the enclosing ones. */
  static void record(ExtensionContext test, boolean hasPassed) {
    TestMethod method = new TestMethod(test.getRequiredTestClass(), test.getRequiredTestMethod());
    Baselines.classesOf(test).forEach(testClass -> of(testClass).add(method, hasPassed));
  }

  private synchronized void add(TestMethod test, boolean hasPassed) {
    if (hasPassed) {
      passed.add(test);
    } else {
      isOver = true;
    }
  }

  /**
   * Requires a client for one of the deployments of a request, which may start one for each test.
   *
   * @param request stands for the annotation or the field
   */
  synchronized void require(Object request, Deployment deployment) {
    Set<Deployment> candidates = requests.computeIfAbsent(request, key -> new HashSet<>());
    if (candidates.isEmpty() || failureOf(candidates) != null) {
      candidates.add(deployment);
    }
  }

  private static @Nullable AssertionError failureOf(Set<Deployment> candidates) {
    AssertionError failure = null;
    for (Deployment deployment : candidates) {
      try {
        deployment.assertUsed();
        return null;
      } catch (AssertionError e) {
        failure = e;
      }
    }
    return failure;
  }

  /** Ends the check. A second call has no effect. */
  @Override
  public synchronized void close() {
    if (isOver) {
      return;
    }
    isOver = true;
    for (Set<Deployment> candidates : requests.values()) {
      AssertionError failure = failureOf(candidates);
      if (failure != null && hasPassedAll(testClass)) {
        throw failure;
      }
    }
  }

  private boolean hasPassedAll(Class<?> type) {
    return AnnotationSupport.findAnnotatedMethods(
                type, Testable.class, HierarchyTraversalMode.TOP_DOWN)
            .stream()
            .filter(method -> !AnnotationSupport.isAnnotated(method, Disabled.class))
            .allMatch(method -> passed.contains(new TestMethod(type, method)))
        && ReflectionSupport.findNestedClasses(type, UsageCheck::isEnabledNested).stream()
            .allMatch(this::hasPassedAll);
  }

  private static boolean isEnabledNested(Class<?> type) {
    return AnnotationSupport.isAnnotated(type, Nested.class)
        && !AnnotationSupport.isAnnotated(type, Disabled.class);
  }
}
