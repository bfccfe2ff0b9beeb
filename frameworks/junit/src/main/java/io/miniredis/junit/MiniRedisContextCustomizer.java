package io.miniredis.junit;

import io.miniredis.server.MiniRedis;
import io.miniredis.spring.RedisPropertySource;
import io.miniredis.spring.ServerAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Starts a server before the first bean of a Spring context, and sets the properties that contain
 * its address. The server stops after the last bean. Contexts are cached by their customizers, so
 * equality depends on the settings.
 */
record MiniRedisContextCustomizer(ServerSettings settings) implements ContextCustomizer {
  private static final String BEAN = "miniRedis";

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    RunningServer running = settings.start();
    var beans = context.getBeanFactory();
    beans.registerSingleton(BEAN, running.server());
    beans.registerSingleton(BEAN + "Address", MiniRedisAddress.of(running.server()));
    beans.registerSingleton(BEAN + "OfTest", running);
    if (beans instanceof DefaultSingletonBeanRegistry registry) {
      registry.registerDisposableBean(BEAN + "OfTest", running::close);
    }
    context.addBeanFactoryPostProcessor(MiniRedisContextCustomizer::refuseSecondServer);
    Map<String, Object> properties = new LinkedHashMap<>();
    for (PropertyTemplate property : settings.springProperties()) {
      properties.put(property.name(), property.fill(running.server()));
    }
    ConfigurableEnvironment environment = context.getEnvironment();
    MutablePropertySources sources = environment.getPropertySources();
    sources.addFirst(new MapPropertySource(RedisPropertySource.TEMPLATES, properties));
    sources.addAfter(
        RedisPropertySource.TEMPLATES,
        RedisPropertySource.ofServer(environment, () -> ServerAddress.of(running.server().uri())));
  }

  /** The application would use its own server, while the test resets and inspects another. */
  private static void refuseSecondServer(ConfigurableListableBeanFactory beans) {
    for (String name : beans.getBeanNamesForType(MiniRedis.class, true, false)) {
      if (beans.containsBeanDefinition(name)) {
        throw new IllegalStateException(
            "@MiniRedisTest adds a server to the Spring context, but the bean '"
                + name
                + "' is a server too. Leave that bean out of the test (@Profile,"
                + " @ConditionalOnMissingBean), or remove @MiniRedisTest and call reset() on it");
      }
    }
  }
}
