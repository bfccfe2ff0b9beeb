package shop;

import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.miniredis.junit.MiniRedisExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Must fail: the application would not use this server. */
@MicronautTest
class FieldTest {
  @RegisterExtension static final MiniRedisExtension redis = new MiniRedisExtension();

  @Test
  void wouldPass() {
    redis.server().journal().assertNever("SADD");
  }
}
