package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.spring.RedisPropertySource;
import io.miniredis.spring.ServerAddress;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Starts a deployment before the first bean of a Spring context, and sets the properties that
 * contain its address. It stops after the last bean. Contexts are cached by their customizers, so
 * equality depends on the annotation alone, not on the class that has it.
 */
final class MiniRedisContextCustomizer implements ContextCustomizer {
  private static final String BEAN = "miniRedis";

  private final AnnotationDescriptor descriptor;

  MiniRedisContextCustomizer(AnnotationDescriptor descriptor) {
    this.descriptor = descriptor;
  }

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    RunningDeployment running = descriptor.factory().start();
    try {
      add(running, context);
    } catch (RuntimeException e) {
      running.close(); // Spring destroys no beans of a context that it has not refreshed
      throw e;
    }
  }

  private void add(RunningDeployment running, ConfigurableApplicationContext context) {
    Deployment deployment = running.deployment();
    RunUsage.addInjected(deployment);
    var beans = context.getBeanFactory();
    String kind = descriptor.name().replaceAll("^@MiniRedis(Test)?", "");
    beans.registerSingleton(BEAN + kind, deployment);
    beans.registerSingleton(BEAN + "Address", MiniRedisAddress.of(deployment));
    beans.registerSingleton(BEAN + "OfTest", running);
    if (beans instanceof DefaultSingletonBeanRegistry registry) {
      registry.registerDisposableBean(BEAN + "OfTest", running::close);
    }

    Map<String, Object> properties = new LinkedHashMap<>();
    for (PropertyTemplate property : descriptor.springProperties()) {
      properties.put(property.name(), property.fill(deployment));
    }
    ConfigurableEnvironment environment = context.getEnvironment();
    MutablePropertySources sources = environment.getPropertySources();
    sources.addFirst(new MapPropertySource(RedisPropertySource.TEMPLATES, properties));
    sources.addAfter(RedisPropertySource.TEMPLATES, address(environment, deployment));
  }

  private static RedisPropertySource address(
      ConfigurableEnvironment environment, Deployment deployment) {
    String uri = deployment.uri();
    if (deployment instanceof EmbeddedReplicationGroup group) {
      return RedisPropertySource.ofReplicationGroup(
          environment,
          new ServerAddress(URI.create(uri), group.sentinels()),
          group.masterName(),
          group.sentinelPassword());
    }
    if (deployment instanceof EmbeddedCluster cluster) {
      return RedisPropertySource.ofCluster(
          environment, new ServerAddress(URI.create(uri), cluster.addresses()));
    }
    return RedisPropertySource.ofServer(environment, () -> ServerAddress.of(deployment.uri()));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof MiniRedisContextCustomizer that
        && descriptor.annotation().equals(that.descriptor.annotation());
  }

  @Override
  public int hashCode() {
    return descriptor.annotation().hashCode();
  }
}
