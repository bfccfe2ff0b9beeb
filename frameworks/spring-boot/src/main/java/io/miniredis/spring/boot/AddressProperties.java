package io.miniredis.spring.boot;

import io.miniredis.spring.RedisPropertySource;
import io.miniredis.spring.ServerAddress;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Keeps the server's address ahead of all other property sources. Others put theirs first too, and
 * later: a {@code DynamicPropertyRegistrar}, or the client of a configuration server. So the order
 * is checked before each bean.
 */
final class AddressProperties implements InstantiationAwareBeanPostProcessor {
  private static final String NAME = "mini-redis-of-context";

  /** Spring Boot's view of all other sources, in their order. */
  private static final String VIEW = "configurationProperties";

  private final ConfigurableEnvironment environment;
  private final MutablePropertySources sources;

  /** Null if an annotation has added the address. */
  private volatile @Nullable Supplier<@Nullable ServerAddress> server;

  AddressProperties(ConfigurableEnvironment environment) {
    this.environment = environment;
    this.sources = environment.getPropertySources();
  }

  /** Adds no property but a host's port, so that conditions on their presence do not change. */
  void redirectExisting(Supplier<@Nullable ServerAddress> server) {
    redirect(
        server,
        name ->
            environment.containsProperty(name)
                || environment.containsProperty(name.replace(".port", ".host")));
  }

  void redirectAll(Supplier<@Nullable ServerAddress> server) {
    this.server = server;
    redirect(server, name -> true);
  }

  private void redirect(Supplier<@Nullable ServerAddress> server, Predicate<String> included) {
    restore();
    RedisPropertySource address = RedisPropertySource.ofServer(environment, server);
    List<String> names = Arrays.stream(address.getPropertyNames()).filter(included).toList();
    sources.addFirst(
        new Selection(address, name -> names.contains(name) || isInAnotherSource(name)));
  }

  /** {@code @PropertySource} adds its files later, while registrars are already reading. */
  private boolean isInAnotherSource(String name) {
    return sources.stream()
        .filter(source -> !source.getName().equals(NAME) && !source.getName().equals(VIEW))
        .anyMatch(source ->
            source.containsProperty(name)
                || source.containsProperty(name.replace(".port", ".host")));
  }

  void restore() {
    sources.remove(NAME);
  }

  /** Moves the annotation's address to the front, and its {@code springProperties} before that. */
  void preferAnnotation() {
    restore();
    if (sources.remove(RedisPropertySource.NAME) instanceof RedisPropertySource address) {
      sources.addFirst(address.refresh(environment));
    }
    PropertySource<?> templates = sources.get(RedisPropertySource.TEMPLATES);
    if (templates != null) {
      sources.addFirst(templates);
    }
  }

  @Override
  public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
    String first =
        sources.stream()
            .map(PropertySource::getName)
            .filter(source -> !source.equals(VIEW) && !source.equals(RedisPropertySource.TEMPLATES))
            .findFirst()
            .orElse("");
    if (!first.equals(NAME) && !first.equals(RedisPropertySource.NAME)) {
      Supplier<@Nullable ServerAddress> current = server;
      if (current == null) {
        preferAnnotation();
      } else {
        redirectAll(current);
      }
    }
    return null;
  }

  private static final class Selection extends EnumerablePropertySource<RedisPropertySource> {
    private final List<String> names;
    private final Predicate<String> included;

    Selection(RedisPropertySource address, Predicate<String> included) {
      super(NAME, address);
      this.names = List.of(address.getPropertyNames());
      this.included = included;
    }

    @Override
    public String[] getPropertyNames() {
      return names.stream().filter(included).toArray(String[]::new);
    }

    @Override
    public boolean containsProperty(String name) {
      return getProperty(name) != null;
    }

    @Override
    public @Nullable Object getProperty(String name) {
      return names.contains(name) && included.test(name) ? source.getProperty(name) : null;
    }
  }
}
