package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.miniredis.server.MiniRedis;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;

@MicronautTest
class AbsentAnnotationTest {
  @Inject Carts carts;
  @Inject MiniRedis server;

  @Test
  void theDependencyAloneRedirects() {
    carts.add("anna", "apples");

    assertThat(server.execute("SCARD", "cart:anna").number()).isOne();
  }

  /** Must fail. */
  @Test
  void withAFaultThatNeverFires() {
    server.faults().on("SETEX").error("ERR never sent");
  }
}
