package shop;

import io.miniredis.junit.MiniRedisTest;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;

/** Must fail: its application is running on a server without this option. */
@QuarkusTest
@MiniRedisTest(version = "6.2")
class OtherOptionsTest {
  @Test
  void wouldPass() {}
}
