package io.miniredis.spring.queue;

import io.miniredis.client.QueueOptions;
import io.miniredis.client.WorkerBuilder;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The settings of one listener: its queue's properties, else its attributes, else the defaults. */
final class ListenerSettings {
  static final String PREFIX = "mini-redis.queue";

  /** Below the 30 seconds that Spring and Kubernetes wait. */
  private static final Duration DEFAULT_GRACE = Duration.ofSeconds(25);

  private static final Pattern KNOWN =
      Pattern.compile(
          "enabled|autostartup|(defaults|listeners\\..+)\\."
              + "(concurrency|prefetch|grace|maxdeliveries|backoff|timelimit|deadletter)");

  private final QueueListener attributes;
  private final Environment environment;
  private final Binder binder;
  private final String queue;

  ListenerSettings(QueueListener attributes, Environment environment) {
    this.attributes = attributes;
    this.environment = environment;
    this.binder = Binder.get(environment);
    this.queue = environment.resolveRequiredPlaceholders(attributes.value());
    if (queue.isBlank()) {
      throw new IllegalArgumentException("the name of the queue is empty");
    }
  }

  /** Fails for a misspelt property. Kubernetes may add environment variables with this prefix. */
  static void refuseUnknown(Environment environment) {
    ConfigurationPropertyName prefix = ConfigurationPropertyName.of(PREFIX);
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource names
          && !(source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource)) {
        for (ConfigurationPropertyName name : names.filter(prefix::isAncestorOf)) {
          String rest = name.subName(prefix.getNumberOfElements()).toString();
          if (!KNOWN.matcher(rest.replace("-", "").replace('[', '.').replace("]", "")).matches()) {
            throw new IllegalStateException(
                "the property "
                    + name
                    + " is unknown. There are enabled and auto-startup; and below defaults and"
                    + " listeners.QUEUE: concurrency, prefetch, grace, max-deliveries, backoff,"
                    + " time-limit and dead-letter");
          }
        }
      }
    }
  }

  String queue() {
    return queue;
  }

  QueueOptions queueOptions() {
    QueueOptions options = QueueOptions.defaults();
    options =
        number("max-deliveries", attributes.maxDeliveries())
            .map(options::maxDeliveries)
            .orElse(options);
    options = time("backoff", attributes.backoff()).map(options::backoff).orElse(options);
    options = time("time-limit", attributes.timeLimit()).map(options::timeLimit).orElse(options);
    return text("dead-letter", attributes.deadLetter()).map(options::deadLetter).orElse(options);
  }

  void configure(WorkerBuilder worker) {
    number("concurrency", attributes.concurrency()).ifPresent(worker::concurrency);
    number("prefetch", attributes.prefetch()).ifPresent(worker::prefetch);
    worker.grace(time("grace", "").orElse(DEFAULT_GRACE));
  }

  private Optional<Integer> number(String name, String attribute) {
    return text(name, attribute)
        .map(
            text -> {
              if (!text.matches("\\d{1,9}")) {
                throw new IllegalArgumentException(name + " must be a number, was " + text);
              }
              return Integer.valueOf(text);
            });
  }

  private Optional<Duration> time(String name, String attribute) {
    return text(name, attribute).map(DurationStyle::detectAndParse);
  }

  private Optional<String> text(String name, String attribute) {
    return property(
            ConfigurationPropertyName.adapt(PREFIX + ".listeners." + plain(queue), '.'), name)
        .or(
            () ->
                Optional.of(environment.resolveRequiredPlaceholders(attribute))
                    .filter(text -> !text.isEmpty()))
        .or(() -> property(ConfigurationPropertyName.of(PREFIX + ".defaults"), name))
        .map(String::strip);
  }

  /** The name of a property has only letters, digits, dashes and dots. */
  private static String plain(String queue) {
    return queue.replaceAll("[^A-Za-z0-9.-]", "");
  }

  private Optional<String> property(ConfigurationPropertyName parent, String name) {
    return Optional.ofNullable(
        binder.bind(parent.append(name), Bindable.of(String.class)).orElse(null));
  }
}
