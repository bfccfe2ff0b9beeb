package io.miniredis.quarkus;

import io.quarkus.runtime.LaunchMode;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Overrides {@code quarkus.redis.*} in tests. The properties of a test resource would not do: they
 * come too late to prevent a container, and lose against system properties and test profiles. It is
 * public for the {@code ServiceLoader} only.
 */
public final class RedisConfigInterceptor implements ConfigSourceInterceptor {
  private static final long serialVersionUID = 1;

  private static volatile @Nullable ClientProperties redirection;

  /** Called by Quarkus. */
  public RedisConfigInterceptor() {}

  static void redirect(@Nullable ClientProperties properties) {
    redirection = properties;
  }

  @Override
  public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
    String value = name.startsWith(ClientProperties.PREFIX) ? override(context, name) : null;
    if (value == null) {
      return context.proceed(name);
    }
    return ConfigValue.builder()
        .withName(name)
        .withValue(value)
        .withRawValue(value)
        .withConfigSourceName("Mini-Redis")
        .withConfigSourceOrdinal(Integer.MAX_VALUE)
        .build();
  }

  private static @Nullable String override(ConfigSourceInterceptorContext context, String name) {
    Function<String, @Nullable String> configured = other -> configured(context, other);
    ClientProperties properties = redirection;
    if (properties != null) {
      return properties.atRunTime(name, configured);
    }
    return LaunchMode.current() == LaunchMode.TEST && ClientProperties.isEnabled(configured)
        ? ClientProperties.atBuildTime(name, configured)
        : null;
  }

  private static @Nullable String configured(ConfigSourceInterceptorContext context, String name) {
    try {
      ConfigValue value = context.proceed(name);
      return value == null ? null : value.getValue();
    } catch (NoSuchElementException e) {
      return null; // it names a variable that only production has
    }
  }
}
