package shop;

import io.miniredis.junit.MiniRedisExtension;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Must fail: the application would not use this server. */
@QuarkusTest
class FieldTest {
  @RegisterExtension static final MiniRedisExtension redis = new MiniRedisExtension();

  @Test
  void wouldPass() {
    redis.server().journal().assertNever("SADD");
  }
}
