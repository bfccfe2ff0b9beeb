package io.miniredis.spring.queue;

import io.miniredis.client.QueueDefinition;
import io.miniredis.client.RepeatOptions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;

/** A {@link RepeatingJob} with its placeholders resolved. */
record Schedule(
    String name,
    Optional<Duration> every,
    Optional<String> cron,
    RepeatOptions options,
    String payload) {

  /**
   * The start of the names of an application's schedules, by which it finds those that it has
   * dropped.
   */
  static String prefix(Environment environment) {
    return "@" + environment.getProperty("spring.application.name", "application") + "/";
  }

  static Schedule of(RepeatingJob job, String method, Environment environment) {
    String name = environment.resolveRequiredPlaceholders(job.name());
    Optional<String> cron = text(job.cron(), environment);
    Optional<Duration> every = text(job.every(), environment).map(DurationStyle::detectAndParse);
    if (cron.isPresent() == every.isPresent()) {
      throw new IllegalArgumentException("@RepeatingJob needs either cron or every");
    }
    RepeatOptions options =
        RepeatOptions.defaults()
            .withRunMissed(job.runMissed())
            .withPriority(priority(job, environment));
    options = text(job.group(), environment).map(options::withGroup).orElse(options);
    String zone = environment.resolveRequiredPlaceholders(job.zone());
    if (cron.isEmpty() && !zone.equals("UTC")) {
      throw new IllegalArgumentException("the zone of @RepeatingJob needs cron, not every");
    }
    return new Schedule(
        prefix(environment) + (name.isEmpty() ? method : name),
        every,
        cron,
        zone.equals("UTC") ? options : options.withZone(ZoneId.of(zone)),
        environment.resolveRequiredPlaceholders(job.payload()));
  }

  private static long priority(RepeatingJob job, Environment environment) {
    String text = text(job.priority(), environment).orElse("0");
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "the priority of @RepeatingJob must be a number, was " + text, e);
    }
  }

  private static Optional<String> text(String attribute, Environment environment) {
    return Optional.of(environment.resolveRequiredPlaceholders(attribute).strip())
        .filter(text -> !text.isEmpty());
  }

  boolean isOff() {
    return cron.equals(Optional.of("-"));
  }

  byte[] bytes() {
    return payload.getBytes(StandardCharsets.UTF_8);
  }

  void addTo(QueueDefinition<byte[]> queue) {
    if (every.isPresent()) {
      queue.repeat(name, every.get(), bytes(), options);
    } else {
      queue.repeatByCron(name, cron.orElseThrow(), bytes(), options);
    }
  }
}
