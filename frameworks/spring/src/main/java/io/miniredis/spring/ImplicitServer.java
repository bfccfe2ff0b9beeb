package io.miniredis.spring;

/**
 * A bean that stands for the server that mini-redis-spring-boot gives a context by default. It lets
 * mini-redis-junit detect a test whose application uses another server than the test does.
 */
public interface ImplicitServer {
  /** Whether the server has started, which happens when the application first asks for it. */
  boolean hasStarted();
}
