package io.miniredis.client;

import io.miniredis.client.internal.Fields;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits and the weight of one job group, for {@link QueueAdmin#alterGroup}. It is immutable:
 * each {@code with} method returns a changed copy; only the options that were set are sent.
 *
 * <p>A limit replaces that of the {@linkplain QueueOptions queue}, and 0 stands for no limit.
 */
public final class GroupOptions {
  private static final List<String> NAMES =
      List.of("GROUPLEASED", "GROUPACTIVE", "GROUPSIZE", "GROUPRATE", "WEIGHT");

  private static final GroupOptions DEFAULTS = new GroupOptions(Map.of());

  /** Values by their names in Q.ALTERGROUP. */
  private final Map<String, Integer> values;

  private GroupOptions(Map<String, Integer> values) {
    this.values = values;
  }

  /** No option is set. */
  public static GroupOptions defaults() {
    return DEFAULTS;
  }

  static GroupOptions read(Fields fields) {
    Map<String, Integer> values = new TreeMap<>();
    for (String name : NAMES) {
      fields
          .optional(name.toLowerCase(Locale.ROOT))
          .ifPresent(value -> values.put(name, Integer.valueOf(value)));
    }
    return new GroupOptions(values);
  }

  /** The options that were set, by their names in Q.ALTERGROUP. */
  Map<String, Integer> values() {
    return Collections.unmodifiableMap(values);
  }

  private GroupOptions with(String name, int value) {
    Map<String, Integer> changed = new TreeMap<>(values);
    changed.put(name, value);
    return new GroupOptions(changed);
  }

  /** The group's {@link QueueOptions#groupLeased()}; null for that of the queue. */
  public @Nullable Integer groupLeased() {
    return values.get("GROUPLEASED");
  }

  /**
   * Sets the maximum number of the group's jobs that all consumers together hold. Whether groups
   * keep their order depends on the queue alone: 1 adds no order, and in an ordered queue this
   * limit has no effect.
   */
  public GroupOptions withGroupLeased(int jobs) {
    return with("GROUPLEASED", jobs);
  }

  /** The group's {@link QueueOptions#groupActive()}; null for that of the queue. */
  public @Nullable Integer groupActive() {
    return values.get("GROUPACTIVE");
  }

  /** Sets the maximum number of the group's jobs that have begun and not ended. */
  public GroupOptions withGroupActive(int jobs) {
    return with("GROUPACTIVE", jobs);
  }

  /** The group's {@link QueueOptions#groupSize()}; null for that of the queue. */
  public @Nullable Integer groupSize() {
    return values.get("GROUPSIZE");
  }

  /** Sets the number of the group's jobs above which its puts wait. */
  public GroupOptions withGroupSize(int jobs) {
    return with("GROUPSIZE", jobs);
  }

  /** The group's {@link QueueOptions#groupRate()}; null for that of the queue. */
  public @Nullable Integer groupRate() {
    return values.get("GROUPRATE");
  }

  /**
   * Sets the maximum number of the group's deliveries in each {@link QueueOptions#groupWindow()}.
   *
   * @param jobs at most 100,000
   */
  public GroupOptions withGroupRate(int jobs) {
    return with("GROUPRATE", jobs);
  }

  /** The weight; null for the default of 1. */
  public @Nullable Integer weight() {
    return values.get("WEIGHT");
  }

  /**
   * Sets the weight. Within one priority, the groups that have work share the deliveries in the
   * ratio of their weights; in a queue with a {@link QueueOptions#costRate()}, they share the cost.
   *
   * @param weight from 1 to 1,000,000
   */
  public GroupOptions withWeight(int weight) {
    return with("WEIGHT", weight);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof GroupOptions options && values.equals(options.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  /** The options that were set, as in Q.ALTERGROUP. */
  @Override
  public String toString() {
    return values.toString();
  }
}
