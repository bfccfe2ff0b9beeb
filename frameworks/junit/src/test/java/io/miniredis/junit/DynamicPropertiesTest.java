package io.miniredis.junit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.env.Environment;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/**
 * Passes the address of a field's server to a Spring context with {@code @DynamicPropertySource}.
 */
@SpringJUnitConfig(DynamicPropertiesTest.class)
class DynamicPropertiesTest {
  @RegisterExtension
  static final MiniRedisExtension redis = MiniRedisExtension.builder().shared().build();

  @DynamicPropertySource
  static void properties(DynamicPropertyRegistry registry) {
    registry.add("app.redis.url", redis::uri);
  }

  @Test
  void theContextHasTheAddressOfTheServer(@Autowired Environment environment) {
    assertThat(environment.getProperty("app.redis.url")).isEqualTo(redis.uri());
  }
}
