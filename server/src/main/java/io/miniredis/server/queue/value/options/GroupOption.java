package io.miniredis.server.queue.value.options;

import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/** What one job group can have for itself, named as in Q.ALTERGROUP. */
public enum GroupOption {
  GROUPLEASED(QueueOption.GROUPLEASED),
  GROUPACTIVE(QueueOption.GROUPACTIVE),
  GROUPSIZE(QueueOption.GROUPSIZE),
  GROUPRATE(QueueOption.GROUPRATE),
  /** The group's share of the deliveries, in proportion to the weights of the others. */
  WEIGHT(null);

  private static final int MAX_WEIGHT = 1_000_000;

  private final @Nullable QueueOption overridden;

  GroupOption(@Nullable QueueOption overridden) {
    this.overridden = overridden;
  }

  /** The value for a group that has none of its own. */
  long byDefault(QueueOptions options) {
    return overridden == null ? 1 : options.value(overridden);
  }

  /**
   * Parses a value.
   *
   * @throws IllegalArgumentException if it is invalid; the message is one for users
   */
  int parse(Slice text) {
    if (overridden != null) {
      return (int) overridden.parse(text);
    }
    if (!text.isLong() || text.asLong() < 1 || text.asLong() > MAX_WEIGHT) {
      throw new IllegalArgumentException("WEIGHT must be a number from 1 to " + MAX_WEIGHT);
    }
    return (int) text.asLong();
  }
}
