package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.junit.MiniRedisAddress;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;

@MiniRedisTest
@QuarkusTest
class ResetTest {
  @Inject Carts carts;

  @BeforeAll
  static void makeAnOffer(MiniRedis server) {
    server.execute("SET", "offer", "apples");
  }

  @RepeatedTest(2)
  void keepsOnlyTheDataOfTheStartAndOfBeforeAll(MiniRedis server, MiniRedisAddress address) {
    assertThat(address.port()).isEqualTo(server.port());
    assertThat(server.execute("KEYS", "*").texts())
        .containsExactlyInAnyOrder(
            "starts", "starts:prices", "starts:locks", "products", "price:apples", "offer");
    assertThat(server.execute(2, "GET", "starts:sessions").text()).isEqualTo("1");
    assertThat(server.execute("LLEN", "products").number()).isOne();

    carts.add("anna", "apples");
    server.execute("DEL", "starts", "offer");
  }

  @Nested
  class InANestedClass {
    @RepeatedTest(2)
    void too(MiniRedis server) {
      assertThat(server.execute("EXISTS", "starts", "offer", "cart:anna").number()).isEqualTo(2);

      carts.add("anna", "apples");
    }
  }
}
