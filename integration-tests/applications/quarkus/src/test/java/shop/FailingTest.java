package shop;

import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Each test must fail. */
@QuarkusTest
@MiniRedisTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FailingTest {
  @Inject Carts carts;

  @Test
  void withAReport(MiniRedis server) {
    carts.add("anna", "apples");

    server.journal().assertNever("SADD");
  }

  @Test
  void withAFaultThatNeverFires(MiniRedis server) {
    server.faults().on("SETEX").error("ERR never sent");
  }
}
