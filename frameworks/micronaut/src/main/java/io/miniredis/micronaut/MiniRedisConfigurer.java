package io.miniredis.micronaut;

import io.micronaut.context.ApplicationContext;
import io.micronaut.context.ApplicationContextConfigurer;
import io.micronaut.context.RuntimeBeanDefinition;
import io.micronaut.context.env.Environment;
import io.micronaut.core.reflect.ClassUtils;
import io.miniredis.junit.ApplicationServer;
import io.miniredis.junit.MiniRedisAddress;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connects the application context of a test to a server, which is also a bean. It is public for
 * the {@code ServiceLoader} only.
 */
public final class MiniRedisConfigurer implements ApplicationContextConfigurer {
  /** Micronaut Test sets it for JUnit, Spock and Kotest. */
  private static final String TEST_CLASS = "micronaut.test.active.spec.clazz";

  /** The servers of tests without an annotation of ours. */
  private static final Map<ApplicationContext, MiniRedis> OWN_SERVERS = new ConcurrentHashMap<>();

  /** Called by Micronaut. */
  public MiniRedisConfigurer() {}

  /** Called when the environment has been read, before the first bean is created. */
  @Override
  public void configure(ApplicationContext context) {
    if (!isEnabled(context.getEnvironment())) {
      return;
    }
    Class<?> testClass = context.getProperty(TEST_CLASS, Class.class).orElse(null);
    boolean hasJupiter =
        ClassUtils.isPresent("org.junit.jupiter.api.Test", getClass().getClassLoader());
    Optional<ApplicationServer> annotated =
        hasJupiter ? ApplicationServer.ofCurrentTest(testClass) : Optional.empty();
    if (annotated.isPresent()) {
      connect(context, annotated.get()::instance, annotated.get().address());
    } else if (testClass != null) {
      stopUnusedServers();
      MiniRedis server = MiniRedis.builder().journal().start();
      OWN_SERVERS.put(context, server);
      if (hasJupiter) {
        ApplicationServer.addToRun(server);
      }
      connect(context, () -> server, MiniRedisAddress.of(server));
      FaultCheckListener.register(context, server);
    }
  }

  private static boolean isEnabled(Environment environment) {
    String value =
        environment.getProperty("mini-redis.enabled", String.class).orElse("true").strip();
    if (!value.matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          "mini-redis.enabled must be true or false, was '" + value + "'");
    }
    return Boolean.parseBoolean(value);
  }

  private static void connect(
      ApplicationContext context, Supplier<Object> instance, MiniRedisAddress address) {
    Environment environment = context.getEnvironment();
    environment.addPropertySource(
        new ClientProperties(environment, instance.get(), address).source());
    Stream.of(MiniRedis.class, EmbeddedCluster.class, EmbeddedReplicationGroup.class)
        .filter(type -> type.isInstance(instance.get()))
        .forEach(type -> register(context, type, instance));
  }

  /** Not a singleton: a server that a test has stopped is replaced. */
  private static <T> void register(
      ApplicationContext context, Class<T> type, Supplier<Object> instance) {
    context.registerBeanDefinition(
        RuntimeBeanDefinition.builder(type, () -> type.cast(instance.get())).build());
  }

  /**
   * Beans may use Redis while they are destroyed, and no event follows that. So a server stops when
   * the next one starts, and the last one with the JVM.
   */
  private static void stopUnusedServers() {
    OWN_SERVERS.forEach((context, server) -> {
      if (!context.isRunning()
          && !context.getEnvironment().isRunning()
          && OWN_SERVERS.remove(context, server)) {
        server.close();
      }
    });
  }
}
