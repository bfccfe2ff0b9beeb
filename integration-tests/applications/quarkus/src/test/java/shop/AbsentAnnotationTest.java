package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;

/** Runs first, so it starts the application that the annotated classes share. */
@QuarkusTest
class AbsentAnnotationTest {
  @Inject Carts carts;
  MiniRedis server;

  @Test
  void theDependencyAloneRedirects() {
    carts.add("left", "behind");

    assertThat(server.execute("SCARD", "cart:left").number()).isOne();
  }
}
