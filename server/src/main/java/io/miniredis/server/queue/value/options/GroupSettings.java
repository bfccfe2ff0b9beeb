package io.miniredis.server.queue.value.options;

import io.miniredis.server.value.bytes.Slice;
import java.util.StringJoiner;

/** The values that one job group has for itself: one for each {@link GroupOption}, or none. */
public record GroupSettings(int leased, int active, int size, int rate, int weight) {
  private static final int UNSET = -1;

  public static final GroupSettings NONE = new GroupSettings(UNSET, UNSET, UNSET, UNSET, UNSET);
  public static final int BYTES = 32;

  /**
   * Parses the format of {@link #text}.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static GroupSettings parse(Slice text) {
    String[] words = text.isEmpty() ? new String[0] : text.toString().split(" ", -1);
    GroupSettings settings = NONE;
    for (int i = 0; i < words.length; i += 2) {
      GroupOption option = Slice.of(words[i]).oneOf(GroupOption.values());
      if (option == null || i + 1 == words.length) {
        throw new IllegalArgumentException("a group has invalid settings");
      }
      settings = settings.with(option, Slice.of(words[i + 1]));
    }
    return settings;
  }

  /** The settings as arguments of Q.ALTERGROUP; empty if there are none. */
  public Slice text() {
    StringJoiner words = new StringJoiner(" ");
    for (GroupOption option : GroupOption.values()) {
      if (has(option)) {
        words.add(option + " " + own(option));
      }
    }
    return Slice.of(words.toString());
  }

  /**
   * Returns these settings with another value for one of them.
   *
   * @throws IllegalArgumentException if the value is invalid; the message is one for users
   */
  public GroupSettings with(GroupOption option, Slice text) {
    int value = option.parse(text);
    return switch (option) {
      case GROUPLEASED -> new GroupSettings(value, active, size, rate, weight);
      case GROUPACTIVE -> new GroupSettings(leased, value, size, rate, weight);
      case GROUPSIZE -> new GroupSettings(leased, active, value, rate, weight);
      case GROUPRATE -> new GroupSettings(leased, active, size, value, weight);
      case WEIGHT -> new GroupSettings(leased, active, size, rate, value);
    };
  }

  public boolean isEmpty() {
    return (leased & active & size & rate & weight) == UNSET;
  }

  public boolean has(GroupOption option) {
    return own(option) != UNSET;
  }

  /** The group's own value, which it must {@linkplain #has have}. */
  public int own(GroupOption option) {
    return switch (option) {
      case GROUPLEASED -> leased;
      case GROUPACTIVE -> active;
      case GROUPSIZE -> size;
      case GROUPRATE -> rate;
      case WEIGHT -> weight;
    };
  }

  /**
   * The value that applies to the group in a queue with these options; 0 for no limit. An ordered
   * group runs one job at a time, whatever its GROUPLEASED and GROUPACTIVE are.
   */
  public long value(GroupOption option, QueueOptions options) {
    if (options.ordersGroups() && option == GroupOption.GROUPLEASED) {
      return 1;
    } else if (options.ordersGroups() && option == GroupOption.GROUPACTIVE) {
      return 0;
    }
    return has(option) ? own(option) : option.byDefault(options);
  }
}
