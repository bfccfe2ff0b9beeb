package io.miniredis.junit;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ModifierSupport;

/**
 * A {@link MiniRedisTest}, {@link MiniRedisCluster} or {@link MiniRedisReplicationGroup}. Java has
 * no supertype for their common attributes, so these are read by name.
 *
 * @param owner the test class or the enclosing class that has or inherits the annotation
 */
record AnnotationDescriptor(Class<?> owner, Annotation annotation) {
  private static final String SPRING = "org.springframework.test.context.junit.jupiter.";

  /** Returns the annotations of a class, its enclosing ones aside. */
  static List<AnnotationDescriptor> declaredBy(Class<?> testClass) {
    return ServerAnnotations.of(testClass).stream()
        .map(annotation -> new AnnotationDescriptor(testClass, annotation))
        .toList();
  }

  /** Returns the annotations of the nearest class that has any. */
  static List<AnnotationDescriptor> nearest(Class<?> testClass) {
    for (Class<?> c = testClass; c != null; c = enclosingClass(c)) {
      List<AnnotationDescriptor> found = declaredBy(c);
      if (!found.isEmpty()) {
        return found;
      }
    }
    return List.of();
  }

  /** Returns the valid annotation for the Spring context of a class; null if there is none. */
  static @Nullable AnnotationDescriptor ofSpringContext(Class<?> testClass) {
    List<AnnotationDescriptor> found = nearest(testClass);
    if (found.isEmpty()) {
      return null;
    }
    if (found.size() > 1) {
      throw found
          .get(0)
          .invalid("a Spring context takes this or " + found.get(1).name() + ", not both");
    }
    found.get(0).validate(true);
    return found.get(0);
  }

  /** Whether tests of the class have a Spring context. The server then belongs to the context. */
  static boolean hasSpringContext(Class<?> testClass) {
    return extensionsOf(testClass).contains(SPRING + "SpringExtension");
  }

  /** The names of the extensions that annotations register for a class, and of their supertypes. */
  static List<String> extensionsOf(Class<?> testClass) {
    List<String> names = new ArrayList<>();
    for (Class<?> c = testClass; c != null; c = enclosingClass(c)) {
      for (ExtendWith extensions :
          AnnotationSupport.findRepeatableAnnotations(c, ExtendWith.class)) {
        for (Class<?> extension : extensions.value()) {
          for (Class<?> type = extension; type != null; type = type.getSuperclass()) {
            names.add(type.getName());
          }
        }
      }
    }
    return names;
  }

  private static @Nullable Class<?> enclosingClass(Class<?> c) {
    return ModifierSupport.isStatic(c) ? null : c.getEnclosingClass();
  }

  /** The type of the parameter that gets the deployment. */
  Class<?> type() {
    if (annotation instanceof MiniRedisTest) {
      return MiniRedis.class;
    }
    return annotation instanceof MiniRedisCluster
        ? EmbeddedCluster.class
        : EmbeddedReplicationGroup.class;
  }

  /** Whether the owner has it from a superclass. */
  boolean isInherited() {
    return owner.getDeclaredAnnotation(annotation.annotationType()) == null
        && ServerAnnotations.of(owner.getSuperclass()).contains(annotation);
  }

  String name() {
    return "@" + annotation.annotationType().getSimpleName();
  }

  Scope scope() {
    return (Scope) value("scope");
  }

  boolean resets() {
    return (Boolean) value("reset");
  }

  List<PropertyTemplate> springProperties() {
    return PropertyTemplate.parse((String[]) value("springProperties"));
  }

  /** The ports that the attributes name. */
  IntStream fixedPorts() {
    return Stream.of("port", "tlsPort", "ports", "sentinelPorts", "leaderPorts")
        .filter(this::isSet)
        .map(this::value)
        .flatMapToInt(
            value -> value instanceof int[] ports ? IntStream.of(ports) : IntStream.of((int) value))
        .filter(port -> port != 0);
  }

  /** Refuses attributes that would be ignored. */
  void validate(boolean springContext) {
    if (springContext && scope() == Scope.METHOD) {
      throw invalid("its server belongs to a Spring context, which lives longer than one test");
    }
    if (springContext && isSet("systemProperties")) {
      throw invalid("in a test with a Spring context, use springProperties");
    }
    if (!springContext && isSet("springProperties")) {
      throw invalid("springProperties need a test with a Spring context; use systemProperties");
    }
    if (scope() == Scope.METHOD && !resets()) {
      throw invalid("reset = false keeps no data with scope METHOD: each test has a new server");
    }
    long[] seed = (long[]) value("seed");
    if (seed.length > 1) {
      throw invalid("a server has one seed, was " + Arrays.toString(seed));
    }
    for (String line : (String[]) value("config")) {
      String attribute =
          ExtensionOptions.OPTION_OF_SETTING.get(
              line.strip().split("\\s", 2)[0].toLowerCase(Locale.ROOT));
      if (attribute != null && isSet(attribute)) {
        throw invalid(attribute + " and a line of config set the same option. Remove one of them");
      }
    }
  }

  ExtensionConfigurationException invalid(String problem) {
    return new ExtensionConfigurationException(name() + " of " + owner.getName() + ": " + problem);
  }

  /** Passes the attributes to the builder of the corresponding extension. */
  DeploymentFactory factory() {
    ExtensionOptions<?> options = ownOptions();
    ifSet("password", String.class, options::password);
    ifSet("bind", String[].class, options::bind);
    ifSet("version", String.class, options::version);
    ifSet("stack", Boolean.class, on -> options.stack());
    ifSet("seed", long[].class, seed -> options.seed(seed[0]));
    ifSet("journal", Integer.class, options::journal);
    ifSet("heapLimit", String.class, options::heapLimit);
    ifSet("console", Boolean.class, on -> options.console());
    ifSet("reset", Boolean.class, options::reset);
    ifSet("systemProperties", String[].class, options::systemProperties);
    for (String line : (String[]) value("config")) {
      options.config(line);
    }
    return options.factory();
  }

  private ExtensionOptions<?> ownOptions() {
    if (annotation instanceof MiniRedisCluster cluster) {
      return MiniRedisClusterExtension.builder()
          .masters(cluster.masters())
          .replicas(cluster.replicas())
          .ports(cluster.ports());
    }
    if (annotation instanceof MiniRedisReplicationGroup group) {
      var options =
          MiniRedisReplicationGroupExtension.builder()
              .nodes(group.nodes())
              .ports(group.ports())
              .sentinelPorts(group.sentinelPorts())
              .leaderPorts(group.leaderPorts());
      ifSet("masterName", String.class, options::masterName);
      ifSet("sentinelPassword", String.class, options::sentinelPassword);
      return options;
    }
    var options = MiniRedisExtension.builder();
    ifSet("port", Integer.class, options::port);
    ifSet("tlsPort", Integer.class, options::tlsPort);
    ifSet("tls", Boolean.class, on -> options.tls());
    ifSet("load", String[].class, names -> Stream.of(names).forEach(options::load));
    return options;
  }

  private <T> void ifSet(String attribute, Class<T> type, Consumer<T> option) {
    if (isSet(attribute)) {
      option.accept(type.cast(value(attribute)));
    }
  }

  /** Whether the annotation has this attribute, with another value than its default. */
  boolean isSet(String attribute) {
    return Stream.of(annotation.annotationType().getDeclaredMethods())
        .filter(method -> method.getName().equals(attribute))
        .anyMatch(method -> !Objects.deepEquals(method.getDefaultValue(), value(attribute)));
  }

  private Object value(String attribute) {
    try {
      return Objects.requireNonNull(
          annotation.annotationType().getMethod(attribute).invoke(annotation));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + attribute + " of " + name(), e);
    }
  }
}
