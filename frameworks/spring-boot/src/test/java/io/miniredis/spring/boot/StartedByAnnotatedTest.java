package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.junit.MiniRedisCluster;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Contexts that an annotated test starts by hand. On another server, "never" would always hold. */
@MiniRedisTest
class StartedByAnnotatedTest {
  private static ConfigurableApplicationContext run(String... properties) {
    return new SpringApplicationBuilder(Application.class)
        .web(WebApplicationType.NONE)
        .properties(properties)
        .run();
  }

  private static void set(ApplicationContext context, String key) {
    context.getBean(StringRedisTemplate.class).opsForValue().set(key, "1");
  }

  @BeforeAll
  static void startOnce() {
    try (var context = run()) {
      set(context, "of-the-class");
    }
  }

  @Test
  void anApplicationUsesTheTestsServerAndLeavesItRunning(MiniRedis server) {
    server.execute("SET", "earlier", "1");
    try (var context = run()) {
      set(context, "later");
      assertThat(context.getBean(MiniRedis.class)).isSameAs(server);
    }
    server.journal().assertCount(1, "SET later");
    assertThat(server.execute("EXISTS", "of-the-class", "earlier", "later").number()).isEqualTo(3);
  }

  @Test
  void soDoesAContextRunner(MiniRedis server) {
    new ApplicationContextRunner()
        .withInitializer(new MiniRedisInitializer())
        .withUserConfiguration(Application.class)
        .run(context -> set(context, "key"));
    server.journal().assertCount(1, "SET key");
  }

  @Test
  void theOptionsComeFromTheAnnotationAlone() {
    assertThatThrownBy(() -> run("mini-redis.password=secret").close())
        .hasStackTraceContaining("the server comes from the test's annotation");
  }

  @Test
  void aDisabledApplicationKeepsItsAddress() {
    try (var context = run("mini-redis.enabled=false")) {
      assertThat(context.getBean(LettuceConnectionFactory.class).getPort()).isEqualTo(6379);
    }
  }

  @Nested
  @MiniRedisCluster(masters = 1)
  class WithACluster {
    @Test
    void theApplicationIsRefused() {
      assertThatThrownBy(() -> run().close()).hasStackTraceContaining("@SpringBootTest");
    }
  }
}
