package io.miniredis.junit;

import io.miniredis.server.Deployment;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/**
 * Connects {@link Provider}s to JUnit's life cycle.
 *
 * <p>A class or a test begins before its instance is constructed, since constructors and field
 * initializers create clients. With {@code PER_CLASS} that is before {@code beforeAll}, and
 * otherwise before {@code beforeEach}. These two callbacks remain for an extension in an instance
 * field, and for JUnit before 5.12, which does not pass the test to a constructor's callback.
 */
abstract class LifecycleCallbacks
    implements TestInstancePreConstructCallback,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        InvocationInterceptor,
        ParameterResolver {

  /** The providers for a class or a test. A parameter comes from the first one that fits. */
  abstract List<Provider> providers(ExtensionContext context);

  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public void preConstructTestInstance(
      TestInstanceFactoryContext instance, ExtensionContext context) {
    if (context.getTestMethod().isPresent()) {
      if (!AnnotationDescriptor.hasSpringContext(context.getRequiredTestClass())) {
        beforeEach(context); // with Spring, the baseline waits for the context's start
      }
    } else if (context.getTestInstanceLifecycle().orElse(null)
        == TestInstance.Lifecycle.PER_CLASS) {
      beforeAll(context);
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    providers(context).forEach(provider -> provider.beginClass(context));
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    providers(context).forEach(provider -> provider.beginTest(context));
  }

  /** Reports the state after a failed test before {@code @AfterEach} methods clean up. */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    reportFailure(context);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    reportFailure(context);
    try {
      FaultChecks.of(context).verify(context);
    } finally {
      providers(context).forEach(provider -> provider.endTest(context));
    }
  }

  @Override
  public void interceptAfterAllMethod(
      Invocation<Void> invocation,
      ReflectiveInvocationContext<Method> method,
      ExtensionContext context)
      throws Throwable {
    try {
      providers(context).forEach(provider -> provider.endClass(context));
    } finally {
      invocation.proceed();
    }
  }

  private void reportFailure(ExtensionContext context) {
    if (context.getExecutionException().isEmpty()) {
      return;
    }
    for (Provider provider : providers(context)) {
      Deployment deployment;
      try {
        deployment = provider.running(context).deployment();
      } catch (RuntimeException e) {
        continue; // the failure is that the deployment or its Spring context has not started
      }
      FailureReport.attach(context, deployment);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    ExtensionContext own = contextOf(parameter, context);
    return providerOf(parameter, providers(own)).isPresent()
        && !(AnnotationDescriptor.hasSpringContext(own.getRequiredTestClass())
            && ContextServerLookup.isInjectedBySpring(parameter, own));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Provider provider =
        providerOf(parameter, providers(contextOf(parameter, context))).orElseThrow();
    Deployment deployment = provider.running(context).deployment();
    return parameter.getParameter().getType() == MiniRedisAddress.class
        ? MiniRedisAddress.of(deployment)
        : deployment;
  }

  static Optional<Provider> providerOf(ParameterContext parameter, List<Provider> providers) {
    Class<?> type = parameter.getParameter().getType();
    return providers.stream()
        .filter(provider -> type == provider.type() || type == MiniRedisAddress.class)
        .findFirst();
  }

  /** The constructor of an enclosing class is called in the context of a nested one. */
  static ExtensionContext contextOf(ParameterContext parameter, ExtensionContext context) {
    if (parameter.getDeclaringExecutable() instanceof Constructor<?> constructor) {
      for (ExtensionContext testClass : Baselines.classesOf(context)) {
        if (testClass.getRequiredTestClass() == constructor.getDeclaringClass()) {
          return testClass;
        }
      }
    }
    return context;
  }
}
