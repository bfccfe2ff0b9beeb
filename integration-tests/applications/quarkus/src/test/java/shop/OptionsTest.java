package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@MiniRedisTest(password = "secret", load = "classpath:stock.redis")
@QuarkusTest
@TestProfile(OptionsTest.Profile.class)
class OptionsTest {
  @Inject Carts carts;

  /** Quarkus makes these system properties, which a test resource cannot override. */
  public static class Profile implements QuarkusTestProfile {
    @Override
    public Map<String, String> getConfigOverrides() {
      return Map.of("quarkus.redis.hosts", "redis://127.0.0.1:" + System.getenv("DECOY_PORT"));
    }
  }

  @BeforeAll
  static void makeAnOffer(MiniRedis server) {
    server.execute("SET", "offer", "apples");
  }

  @Test
  void applyToTheServerOfTheApplication(MiniRedis server) {
    carts.add("anna", "apples");

    assertThat(server.uri()).contains("secret");
    assertThat(server.execute("EXISTS", "stock:apples", "products", "offer", "cart:anna").number())
        .isEqualTo(4);
  }
}
