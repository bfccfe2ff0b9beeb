package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import jakarta.inject.Inject;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;

@MicronautTest(rebuildContext = true)
@MiniRedisTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RebuiltContextTest {
  @Inject Carts carts;

  @RepeatedTest(2)
  void startsOnTheServerAfterItsReset(MiniRedis server) {
    assertThat(server.execute("GET", "starts").text()).isEqualTo("2");
    assertThat(carts.size("anna")).isZero();

    carts.add("anna", "apples");
  }
}
