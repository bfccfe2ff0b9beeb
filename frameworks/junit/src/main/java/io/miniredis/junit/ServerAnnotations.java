package io.miniredis.junit;

import java.lang.annotation.Annotation;
import java.util.List;
import org.junit.platform.commons.support.AnnotationSupport;

/** Finds the annotations that start a deployment. It loads no class of JUnit Jupiter. */
final class ServerAnnotations {
  private static final List<Class<? extends Annotation>> KINDS =
      List.of(MiniRedisTest.class, MiniRedisCluster.class, MiniRedisReplicationGroup.class);

  private ServerAnnotations() {}

  /** Those that a class has or inherits, also as meta-annotations. */
  static List<Annotation> of(Class<?> testClass) {
    return KINDS.stream()
        .<Annotation>flatMap(kind -> AnnotationSupport.findAnnotation(testClass, kind).stream())
        .toList();
  }

  /** Fails if a class has one, in a run that may lack the JUnit Platform too. */
  static void refuse(Class<?> testClass, String advice) {
    for (Annotation annotation : testClass.getAnnotations()) {
      if (KINDS.contains(annotation.annotationType())) {
        throw new IllegalStateException(
            "@"
                + annotation.annotationType().getSimpleName()
                + " of "
                + testClass.getName()
                + " needs JUnit Jupiter. "
                + advice);
      }
    }
  }
}
