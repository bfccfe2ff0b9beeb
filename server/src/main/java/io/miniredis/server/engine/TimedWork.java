package io.miniredis.server.engine;

import io.miniredis.server.value.ValueType;

/**
 * The task that runs when a timer of a value is due ({@code Value.nextDue}), such as making a
 * queue's delayed jobs ready. An implementation handles one value type.
 */
public interface TimedWork {
  ValueType<?> type();

  /**
   * Does the due work of one value, whose key is argument 1. No client is involved, so there is no
   * reply.
   *
   * @param max the maximum number of items to process; the rest stays due
   * @return the number of items processed
   */
  int run(Call call, int max);

  /**
   * Writes the {@code ClockOffset} to the change log, on behalf of all values that count in ticks.
   * Argument 1 is the key of a pinned value of this type.
   */
  default void recordClockOffset(Call call) {}
}
