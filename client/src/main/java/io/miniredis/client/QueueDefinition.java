package io.miniredis.client;

import java.time.Duration;

/**
 * The options and schedules that a program wants a queue to have, for {@link Queue#declare}. Each
 * method returns this object.
 *
 * @param <T> the type of the payloads
 */
public interface QueueDefinition<T> {

  /** Sets the options. Those that are not set stay as they are. */
  QueueDefinition<T> options(QueueOptions options);

  /** Adds a schedule as {@link QueueAdmin#repeat(String, Duration, Object, RepeatOptions)} does. */
  QueueDefinition<T> repeat(String name, Duration every, T payload, RepeatOptions options);

  /**
   * Adds a schedule as {@link QueueAdmin#repeatByCron(String, String, Object, RepeatOptions)} does.
   */
  QueueDefinition<T> repeatByCron(String name, String cron, T payload, RepeatOptions options);

  /**
   * Claims the schedules whose names start with a prefix: those that this definition lacks are
   * removed when it is first applied.
   */
  QueueDefinition<T> ownSchedules(String prefix);
}
