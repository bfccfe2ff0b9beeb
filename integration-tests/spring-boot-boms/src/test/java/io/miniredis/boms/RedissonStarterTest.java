package io.miniredis.boms;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RedissonClient;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

/**
 * Redisson's starter connects to the context's server, not to a decoy on the configured address.
 */
class RedissonStarterTest {
  @EnableAutoConfiguration
  static class Application {}

  @ParameterizedTest
  @ValueSource(strings = {"port=", "cluster.nodes=127.0.0.1:"})
  void nobodyConnectsToTheDecoy(String property) {
    try (MiniRedis decoy = MiniRedis.start();
        var context =
            new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .lazyInitialization(true)
                .run(
                    "--spring.autoconfigure.exclude=",
                    "--mini-redis.queue.enabled=false",
                    "--spring.data.redis." + property + decoy.port())) {
      context.getBean(RedissonClient.class).getAtomicLong("visits").set(1);

      assertThat(decoy.execute("INFO", "stats").text()).contains("total_connections_received:0");
      assertThat(context.getBean(MiniRedis.class).execute("GET", "visits").text()).isEqualTo("1");
    }
  }
}
