package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.junit.MiniRedisCluster;
import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Tests connection details that the application or the test provides. */
class CustomConnectionDetailsBoot4Test {
  private final ApplicationContextRunner contexts =
      new ApplicationContextRunner()
          .withInitializer(new MiniRedisInitializer())
          .withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class));

  @Configuration(proxyBeanMethods = false)
  static class OfTheApplication {
    @Bean
    @Primary
    DataRedisConnectionDetails details() {
      return new DataRedisConnectionDetails() {
        @Override
        public Standalone getStandalone() {
          return Standalone.of("redis.example.com", 1);
        }
      };
    }
  }

  @TestConfiguration(proxyBeanMethods = false)
  static class OfTheTest extends OfTheApplication {}

  @Test
  void thoseOfTheApplicationGiveWay() {
    contexts
        .withUserConfiguration(OfTheApplication.class)
        .run(context ->
            assertThat(context.getBean(LettuceConnectionFactory.class).getPort())
                .isEqualTo(context.getBean(MiniRedis.class).port()));
  }

  @Test
  void thoseOfTheTestComeFirst() {
    contexts
        .withUserConfiguration(OfTheTest.class)
        .run(context -> {
          assertThat(context.getBean(LettuceConnectionFactory.class).getHostName())
              .isEqualTo("redis.example.com");
          assertThat(context.getEnvironment().getProperty("spring.data.redis.port", int.class))
              .isEqualTo(context.getBean(MiniRedis.class).port());
        });
  }

  @SpringJUnitConfig(OfTheApplication.class)
  @MiniRedisCluster(masters = 1)
  static class BesideACluster {}

  @Test
  void thoseOfTheApplicationAreRefusedBesideACluster() {
    TestContext test = new TestContextManager(BesideACluster.class).getTestContext();

    assertThatThrownBy(test::getApplicationContext)
        .hasStackTraceContaining("the bean 'details' would connect the Spring context to another");
  }

  @Test
  void elseThereAreTheServers() {
    contexts.run(context -> {
      assertThat(context).hasSingleBean(DataRedisConnectionDetails.class);
      assertThat(context.getBean(LettuceConnectionFactory.class).getPort())
          .isEqualTo(context.getBean(MiniRedis.class).port());
    });
  }
}
