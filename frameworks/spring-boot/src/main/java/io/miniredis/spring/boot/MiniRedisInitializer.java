package io.miniredis.spring.boot;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Gives a context a server, which starts at its first use and stops with the context. The
 * properties {@code spring.data.redis.*} and Spring Boot's connection details then name that
 * server; {@code mini-redis.enabled=false} turns this off.
 *
 * <p>It does so only while a test framework is running in this JVM, or with {@code
 * mini-redis.enabled=true}. Otherwise it logs a warning, and leaves the context as it is.
 *
 * <p>The contexts of Spring's test annotations and of {@code SpringApplication} get it by
 * themselves. Pass it to a context that is built by hand, for which Spring has no hook:
 *
 * <pre>{@code
 * new ApplicationContextRunner().withInitializer(new MiniRedisInitializer())
 * }</pre>
 */
public final class MiniRedisInitializer
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {

  /** Creates an initializer, which may serve any number of contexts. */
  public MiniRedisInitializer() {}

  /** Must be called before the context is refreshed. A second call has no effect. */
  @Override
  public void initialize(ConfigurableApplicationContext context) {
    if (context.isActive()) {
      throw new IllegalStateException(
          "the Spring context has started already: apply MiniRedisInitializer before refresh()");
    }
    context.addBeanFactoryPostProcessor(new Redirection(context.getEnvironment()));
  }
}
