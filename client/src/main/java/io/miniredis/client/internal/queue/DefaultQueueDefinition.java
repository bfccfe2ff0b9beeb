package io.miniredis.client.internal.queue;

import io.miniredis.client.QueueDefinition;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.RepeatOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the options and schedules of a queue, which a declaration then applies to the server.
 */
final class DefaultQueueDefinition<T> implements QueueDefinition<T> {
  private QueueOptions options = QueueOptions.defaults();
  private final List<Schedule<T>> schedules = new ArrayList<>();
  private @Nullable String ownPrefix;

  @Override
  public QueueDefinition<T> options(QueueOptions options) {
    this.options = options;
    return this;
  }

  @Override
  public QueueDefinition<T> repeat(String name, Duration every, T payload, RepeatOptions options) {
    return add(Schedule.every(name, every, payload, options));
  }

  @Override
  public QueueDefinition<T> repeatByCron(
      String name, String cron, T payload, RepeatOptions options) {
    return add(Schedule.byCron(name, cron, payload, options));
  }

  @Override
  public QueueDefinition<T> ownSchedules(String prefix) {
    ownPrefix = prefix;
    return this;
  }

  private QueueDefinition<T> add(Schedule<T> schedule) {
    if (hasSchedule(schedule.name())) {
      throw new IllegalArgumentException("two schedules have the name " + schedule.name());
    }
    schedules.add(schedule);
    return this;
  }

  private boolean hasSchedule(String name) {
    return schedules.stream().anyMatch(schedule -> schedule.name().equals(name));
  }

  QueueOptions options() {
    return options;
  }

  List<Schedule<T>> schedules() {
    return schedules;
  }

  boolean ownsSchedules() {
    return ownPrefix != null;
  }

  /**
   * Whether a schedule on the server is left over from an earlier version of this definition: its
   * name has this definition's prefix, but is no longer declared.
   */
  boolean hasDropped(String name) {
    return ownPrefix != null && name.startsWith(ownPrefix) && !hasSchedule(name);
  }
}
