package shop;

import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.miniredis.junit.MiniRedisAddress;
import io.miniredis.junit.MiniRedisTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Must fail: the application has started without the server of the nested class. */
@MicronautTest
class NestedAnnotationTest {
  @Nested
  @MiniRedisTest
  class Inner {
    @Test
    void wouldPass(MiniRedisAddress address) {}
  }
}
