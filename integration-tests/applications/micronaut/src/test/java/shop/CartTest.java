package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import jakarta.inject.Inject;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@MicronautTest
@MiniRedisTest
class CartTest {
  @Inject Carts carts;

  @Test
  void isForgottenAfterHalfAnHour(MiniRedis server) {
    carts.add("anna", "apples");
    server.journal().assertCount(1, "SADD cart:anna apples");

    server.clock().advance(Duration.ofMinutes(30));

    assertThat(carts.size("anna")).isZero();
  }

  @Test
  void reportsAnError(MiniRedis server) {
    server.faults().on("SADD").error("OOM no memory left");

    assertThatThrownBy(() -> carts.add("anna", "apples")).hasMessageContaining("OOM");
  }
}
