package io.miniredis.junit;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLocksProvider;
import org.junit.jupiter.api.parallel.Resources;

/**
 * Declares locks for JUnit, so that certain tests do not run concurrently: those that share a
 * server with reset, those of classes that set system properties, and those on one fixed port.
 */
final class ServerLocksProvider implements ResourceLocksProvider {
  /** A lock without writers. JUnit before 5.12 ignores providers but requires a name. */
  static final String UNUSED = "io.miniredis.junit";

  /** The lock of a server is held for a whole class, since {@code @BeforeAll} uses it too. */
  @Override
  public Set<Lock> provideForClass(Class<?> testClass) {
    Set<Lock> locks = new HashSet<>();
    for (AnnotationDescriptor descriptor : AnnotationDescriptor.nearest(testClass)) {
      if (descriptor.isSet("systemProperties")) {
        locks.add(exclusive(Resources.SYSTEM_PROPERTIES));
      }
      descriptor.fixedPorts().forEach(port -> locks.add(exclusive("io.miniredis.port " + port)));
      if (descriptor.scope() == Scope.CLASS && descriptor.resets()) {
        String server =
            AnnotationDescriptor.hasSpringContext(testClass)
                ? descriptor.annotation() + ContextServerLookup.cacheKey(testClass)
                : descriptor.owner().getName();
        locks.add(exclusive("io.miniredis.server of " + server));
      }
    }
    return locks;
  }

  @Override
  public Set<Lock> provideForNestedClass(List<Class<?>> around, Class<?> testClass) {
    return provideForClass(testClass);
  }

  private static Lock exclusive(String name) {
    return new Lock(name, ResourceAccessMode.READ_WRITE);
  }
}
