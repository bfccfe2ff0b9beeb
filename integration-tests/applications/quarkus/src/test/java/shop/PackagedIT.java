package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import io.quarkus.test.junit.QuarkusIntegrationTest;
import org.junit.jupiter.api.RepeatedTest;

@MiniRedisTest
@QuarkusIntegrationTest
class PackagedIT {
  @RepeatedTest(2)
  void theJarHasStartedOnTheServer(MiniRedis server) {
    assertThat(server.execute("DEL", "starts", "starts:prices", "starts:locks").number())
        .isEqualTo(3);
    assertThat(server.execute(2, "DEL", "starts:sessions").number()).isOne();
  }
}
