package io.miniredis.junit.guide;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** The example of a baseline that is taken again. */
@SpringJUnitConfig(LazyBeanTest.Shipping.class)
@MiniRedisTest
class LazyBeanTest {
  @Lazy
  static class Shipping {
    Shipping(MiniRedis server) {
      server.execute("XGROUP", "CREATE", "orders", "shipping", "$", "MKSTREAM");
    }
  }

  @BeforeAll
  static void startLazyBeans(ApplicationContext context, MiniRedis server) {
    context.getBean(Shipping.class); // creates its consumer group
    server.setBaseline(server.snapshot());
  }

  @RepeatedTest(2)
  void theGroupExists(MiniRedis server) {
    assertThat(server.execute("XGROUP", "DESTROY", "orders", "shipping").number()).isOne();
  }
}
