package io.miniredis.junit;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.spring.RedisPropertySource;
import io.miniredis.spring.ServerAddress;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Starts nodes before the first bean of a Spring context, and stops them after the last. */
record NodesContextCustomizer(NodesDescriptor descriptor) implements ContextCustomizer {
  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    String bean = "miniRedis" + descriptor.kind();
    RunningNodes running = descriptor.start();
    context.getBeanFactory().registerSingleton(bean, running.nodes());
    context.getBeanFactory().registerSingleton(bean + "OfTest", running);
    if (descriptor.resets()) {
      context.getBeanFactory().registerSingleton(bean + "Baselines", running.baselines());
    }
    if (context.getBeanFactory() instanceof DefaultSingletonBeanRegistry registry) {
      registry.registerDisposableBean(bean, running.stop()::run);
    }
    Map<String, Object> properties = new LinkedHashMap<>(running.properties());
    ConfigurableEnvironment environment = context.getEnvironment();
    MutablePropertySources sources = environment.getPropertySources();
    sources.addFirst(new MapPropertySource(RedisPropertySource.TEMPLATES, properties));
    sources.addAfter(RedisPropertySource.TEMPLATES, address(environment, running.nodes()));
  }

  private static RedisPropertySource address(ConfigurableEnvironment environment, Object nodes) {
    if (nodes instanceof EmbeddedReplicationGroup group) {
      return RedisPropertySource.ofReplicationGroup(
          environment,
          new ServerAddress(URI.create(group.uri()), group.sentinels()),
          group.masterName(),
          group.sentinelPassword());
    }
    EmbeddedCluster cluster = (EmbeddedCluster) nodes;
    return RedisPropertySource.ofCluster(
        environment, new ServerAddress(URI.create(cluster.node(0).uri()), cluster.addresses()));
  }
}
