package shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.micronaut.context.ApplicationContext;
import io.micronaut.context.annotation.Property;
import io.micronaut.context.env.PropertyExpressionResolver;
import io.micronaut.core.convert.ConversionService;
import io.micronaut.core.value.PropertyResolver;
import io.micronaut.test.extensions.junit5.annotation.MicronautTest;
import io.miniredis.junit.MiniRedisTest;
import jakarta.inject.Inject;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Stands in for Micronaut Test Resources, which starts a container for such a placeholder. */
@MicronautTest
@MiniRedisTest
@Property(name = "redis.uri", value = "${auto.test.resources.redis.uri}")
class TestResourcesTest {
  private static volatile boolean hasStartedAContainer;

  @Inject ApplicationContext context;

  public static class Resolver implements PropertyExpressionResolver {
    @Override
    public <T> Optional<T> resolve(
        PropertyResolver properties, ConversionService types, String expression, Class<T> type) {
      hasStartedAContainer |= expression.startsWith("auto.test.resources.");
      return Optional.empty();
    }
  }

  @Test
  void startsNoContainer() {
    assertThat(hasStartedAContainer).isFalse();

    context.resolvePlaceholders("${auto.test.resources.other}");
    assertThat(hasStartedAContainer).as("the resolver works").isTrue();
  }
}
