package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.micronaut.context.ApplicationContext;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.Test;

@MiniRedisTest
class OwnContextTest {
  @Test
  void usesTheServerOfTheTest(MiniRedis server) {
    try (ApplicationContext context = ApplicationContext.run()) {
      context.getEnvironment().refresh();

      assertThat(context.getProperty("redis.port", Integer.class)).contains(server.port());
      assertThat(context.getProperty("redis.uri", String.class).get()).startsWith(server.uri());
      assertThat(server.execute("GET", "starts").text()).isEqualTo("1");
    }
  }
}
