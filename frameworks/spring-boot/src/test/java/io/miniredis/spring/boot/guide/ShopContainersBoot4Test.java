package io.miniredis.spring.boot.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.ServerImage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** Runs the server in a container instead of in the tests' JVM. */
@SpringBootTest
@Tag("external")
class ShopContainersBoot4Test {
  /** The image of {@code docker build -t mini-redis .}. */
  static final String IMAGE = ServerImage.NAME;

  @TestConfiguration(proxyBeanMethods = false)
  static class Containers {
    @Bean
    @ServiceConnection(name = "redis")
    GenericContainer<?> redis() {
      return new GenericContainer<>(IMAGE).withExposedPorts(6379).waitingFor(Wait.forHealthcheck());
    }
  }

  @BeforeAll
  static void buildImage() {
    ServerImage.build();
  }

  @Autowired Shop.Cart cart;

  @Test
  void theShopTalksToTheContainer(
      @Autowired LettuceConnectionFactory connections, @Autowired GenericContainer<?> container) {
    cart.put("apples");
    assertThat(cart.size()).isEqualTo(1);
    assertThat(connections.getPort()).isEqualTo(container.getMappedPort(6379));
  }

  /** A bean that reads the properties itself must not reach the server that they named before. */
  @Test
  void thePropertiesStillNameTheServerInTheJvm(@Autowired ConfigurableApplicationContext context) {
    assertThat(context.getEnvironment().getProperty("spring.data.redis.port", Integer.class))
        .isEqualTo(context.getBean(MiniRedis.class).port());
  }
}
