package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.api.StatefulRedisConnection;
import io.micronaut.context.annotation.Property;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.micronaut.test.support.TestPropertyProvider;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import jakarta.inject.Inject;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@MicronautTest(resolveParameters = false)
@MiniRedisTest(
    password = "secret",
    load = "classpath:stock.redis",
    systemProperties = "shop.redis={uri}")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OptionsTest implements TestPropertyProvider {
  private final MiniRedis server;

  @Inject Carts carts;
  @Inject StatefulRedisConnection<String, String> connection;

  @Property(name = "shop.redis")
  String ownProperty;

  OptionsTest(MiniRedis server) {
    this.server = server;
  }

  @Override
  public Map<String, String> getProperties() {
    return Map.of("redis.uri", "redis://127.0.0.1:${decoy.port}/1?timeout=7s");
  }

  @Test
  void applyToTheServerOfTheApplication(MiniRedis parameter) {
    carts.add("anna", "apples");

    assertThat(parameter).isSameAs(server);
    assertThat(ownProperty).isEqualTo(server.uri()).contains("secret");
    assertThat(server.execute("EXISTS", "stock:apples").number()).isOne();
    assertThat(server.execute(1, "EXISTS", "cart:anna").number()).isOne();
    assertThat(connection.getTimeout()).hasSeconds(7);
  }
}
