package io.miniredis.client.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options and schedules that a program wants a queue to have, for {@link Queue#declare}. Each
 * method returns a changed copy.
 *
 * @param <T> the type of the payloads
 */
public final class QueueDefinition<T> {
  private final QueueOptions options;
  private final List<Schedule<T>> schedules;
  private final @Nullable String ownPrefix;

  private QueueDefinition(
      QueueOptions options, List<Schedule<T>> schedules, @Nullable String ownPrefix) {
    this.options = options;
    this.schedules = schedules;
    this.ownPrefix = ownPrefix;
  }

  /** Returns a definition without schedules. Options that are not set stay as they are. */
  public static <T> QueueDefinition<T> of(QueueOptions options) {
    return new QueueDefinition<>(options, List.of(), null);
  }

  /** Adds a schedule as {@link QueueAdmin#repeat(String, Duration, Object, RepeatOptions)} does. */
  public QueueDefinition<T> repeat(String name, Duration every, T payload, RepeatOptions options) {
    return with(Schedule.every(name, every, payload, options));
  }

  /**
   * Adds a schedule as {@link QueueAdmin#repeatByCron(String, String, Object, RepeatOptions)} does.
   */
  public QueueDefinition<T> repeatByCron(
      String name, String cron, T payload, RepeatOptions options) {
    return with(Schedule.byCron(name, cron, payload, options));
  }

  /**
   * Claims the schedules whose names start with a prefix: those that this definition lacks are
   * removed when it is first applied.
   */
  public QueueDefinition<T> ownSchedules(String prefix) {
    return new QueueDefinition<>(options, schedules, prefix);
  }

  private QueueDefinition<T> with(Schedule<T> schedule) {
    if (hasSchedule(schedule.name())) {
      throw new IllegalArgumentException("two schedules have the name " + schedule.name());
    }
    List<Schedule<T>> more = new ArrayList<>(schedules);
    more.add(schedule);
    return new QueueDefinition<>(options, more, ownPrefix);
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

  /** Whether a schedule on the server comes from an earlier version of this definition. */
  boolean hasDropped(String name) {
    return ownPrefix != null && name.startsWith(ownPrefix) && !hasSchedule(name);
  }
}
