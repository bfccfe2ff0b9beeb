package io.miniredis.junit;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.util.ClassUtils;

/**
 * Adds the deployment of a test's annotation to its Spring context. Registered in {@code
 * META-INF/spring.factories}.
 */
final class MiniRedisContextCustomizerFactory implements ContextCustomizerFactory {
  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    if (!ClassUtils.isPresent(
        "org.junit.jupiter.api.extension.Extension", getClass().getClassLoader())) {
      ServerAnnotations.refuse(testClass, "With JUnit 4 or TestNG, use mini-redis-spring-boot");
      return null; // JUnit 4 or TestNG, with this artifact for the servers of a whole run
    }
    AnnotationDescriptor descriptor = AnnotationDescriptor.ofSpringContext(testClass);
    return descriptor == null ? null : new MiniRedisContextCustomizer(descriptor);
  }
}
