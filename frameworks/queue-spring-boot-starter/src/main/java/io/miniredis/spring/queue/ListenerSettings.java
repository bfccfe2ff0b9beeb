package io.miniredis.spring.queue;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.Environment;
import org.springframework.util.unit.DataSize;

/** The settings of one listener: its queue's properties, else its attributes, else the defaults. */
final class ListenerSettings {
  private static final List<RecordComponent> SETTINGS =
      List.of(ListenerProperties.class.getRecordComponents());

  /** The names of the settings, as in properties. */
  static final List<String> NAMES = SETTINGS.stream().map(ListenerSettings::name).toList();

  /** Those that may be set for all listeners. Batches change what a parameter means. */
  static final List<String> DEFAULTS =
      NAMES.stream().filter(name -> !name.startsWith("batch-")).toList();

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

  private static String name(RecordComponent setting) {
    return setting.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
  }

  String queue() {
    return queue;
  }

  ListenerProperties properties() {
    return BeanUtils.instantiateClass(
        BeanUtils.getResolvableConstructor(ListenerProperties.class),
        SETTINGS.stream().map(this::value).toArray());
  }

  private @Nullable Object value(RecordComponent setting) {
    String attribute = String.valueOf(AnnotationUtils.getValue(attributes, setting.getName()));
    String text = text(name(setting), attribute).orElse(null);
    try {
      return text == null
          ? null
          : ApplicationConversionService.getSharedInstance().convert(text, setting.getType());
    } catch (ConversionException e) {
      throw new IllegalArgumentException(
          name(setting) + " must be " + describe(setting.getType()) + ", was " + text, e);
    }
  }

  private static String describe(Class<?> type) {
    if (type.isEnum()) {
      return "one of "
          + Arrays.toString(type.getEnumConstants())
              .replace(", UNKNOWN", "")
              .toLowerCase(Locale.ROOT);
    }
    if (type == Duration.class) {
      return "a time such as 500ms or 10s";
    }
    return type == DataSize.class ? "a size such as 64MB" : "a number";
  }

  private Optional<String> text(String name, String attribute) {
    Optional<String> fallback =
        property(ConfigurationPropertyName.of(QueueSettings.PREFIX + ".defaults"), name);
    if (fallback.isPresent() && !DEFAULTS.contains(name)) {
      throw new IllegalArgumentException(
          name
              + " cannot be set below "
              + QueueSettings.PREFIX
              + ".defaults: set it for each listener that takes batches");
    }
    return property(QueueSettings.ofListener(queue), name)
        .or(() ->
            Optional.of(environment.resolveRequiredPlaceholders(attribute))
                .filter(text -> !text.isEmpty()))
        .or(() -> fallback)
        .map(String::strip);
  }

  private Optional<String> property(ConfigurationPropertyName parent, String name) {
    return Optional.ofNullable(
        binder.bind(parent.append(name), Bindable.of(String.class)).orElse(null));
  }
}
