package io.miniredis.junit;

import io.miniredis.protocol.Docs;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * A framework whose tests start an application, which only another artifact can connect to an
 * {@link ApplicationServer}. Without that artifact, it would use the Redis of its configuration.
 */
enum ApplicationFramework {
  QUARKUS("Quarkus", "quarkus", "MiniRedisTestResource", "io.quarkus.test.junit.Quarkus"),
  MICRONAUT(
      "Micronaut",
      "micronaut",
      "MiniRedisConfigurer",
      "io.micronaut.test.extensions.junit5.Micronaut");

  private final String title;
  private final String id;
  private final String marker; // a class of the artifact
  private final String extensionPrefix;

  ApplicationFramework(String title, String id, String marker, String extensionPrefix) {
    this.title = title;
    this.id = id;
    this.marker = marker;
    this.extensionPrefix = extensionPrefix;
  }

  /** The framework that runs the tests of a class; null for a plain test. */
  static @Nullable ApplicationFramework of(Class<?> testClass) {
    List<String> extensions = AnnotationDescriptor.extensionsOf(testClass);
    for (ApplicationFramework framework : values()) {
      if (extensions.stream().anyMatch(name -> name.startsWith(framework.extensionPrefix))) {
        return framework;
      }
    }
    return null;
  }

  /** Refuses annotations that the application would not follow. */
  void validate(List<AnnotationDescriptor> annotations, Class<?> testClass) {
    AnnotationDescriptor first = annotations.get(0);
    if (AnnotationDescriptor.extensionsOf(testClass).stream()
        .anyMatch(name -> name.startsWith(QUARKUS.extensionPrefix + "Main"))) {
      throw first.invalid(
          "a test of a main method starts the application, and its server, with each launch."
              + " Remove the annotation: "
              + artifact()
              + " in test scope is enough");
    }
    String resource = "io/miniredis/" + id + "/" + marker + ".class";
    if (testClass.getClassLoader().getResource(resource) == null) {
      throw first.invalid(
          "the "
              + title
              + " application would use the Redis of its configuration. Add "
              + artifact()
              + " in test scope: see "
              + guide());
    }
    if (annotations.size() > 1) {
      throw first.invalid(
          "a " + title + " application takes this or " + annotations.get(1).name() + ", not both");
    }
    if (first.scope() == Scope.METHOD) {
      throw first.invalid(
          "the " + title + " application lives longer than one test. Remove scope = METHOD");
    }
    first.validate(false);
  }

  /** The failure of a test whose application has started without the server of its annotation. */
  ExtensionConfigurationException notConnected(AnnotationDescriptor annotation) {
    return annotation.invalid(
        "no "
            + title
            + " application has started on this server. The annotation belongs on the class that"
            + " starts the application, and mini-redis.enabled must not be false. See "
            + guide()
            + " for the supported versions");
  }

  /** Refuses an extension in a field, whose server the application would never meet. */
  static void refuseFieldExtension(Class<?> testClass) {
    ApplicationFramework framework = of(testClass);
    if (framework != null && AnnotationDescriptor.nearest(testClass).isEmpty()) {
      throw new ExtensionConfigurationException(
          testClass.getName()
              + ": the "
              + framework.title
              + " application would not use the server of a Mini-Redis extension. Use"
              + " @MiniRedisTest instead, with "
              + framework.artifact()
              + " in test scope: see "
              + framework.guide());
    }
  }

  /** Whether a running Micronaut test injects beans into this parameter. */
  static boolean isInjectedByMicronaut(ParameterContext parameter, Class<?> testClass) {
    if (parameter.getDeclaringExecutable() instanceof Constructor) {
      return true;
    }
    try {
      Class<? extends Annotation> type =
          Class.forName(
                  "io.micronaut.test.extensions.junit5.annotation.MicronautTest",
                  false,
                  testClass.getClassLoader())
              .asSubclass(Annotation.class);
      Annotation test =
          Stream.<Class<?>>iterate(testClass, c -> c != null, Class::getEnclosingClass)
              .<Annotation>flatMap(c -> AnnotationSupport.findAnnotation(c, type).stream())
              .findFirst()
              .orElse(null);
      return test == null || Boolean.TRUE.equals(type.getMethod("resolveParameters").invoke(test));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read @MicronautTest of " + testClass.getName(), e);
    }
  }

  String guide() {
    return this == QUARKUS
        ? Docs.URL + "docs/guides/quarkus.md"
        : Docs.URL + "docs/guides/micronaut.md";
  }

  private String artifact() {
    return "io.miniredis:mini-redis-" + id;
  }
}
