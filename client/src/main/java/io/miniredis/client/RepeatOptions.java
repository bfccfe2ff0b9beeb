package io.miniredis.client;

import io.miniredis.client.internal.Components;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/** Options of a periodic job. It is immutable: each {@code with} method returns a changed copy. */
public final class RepeatOptions {
  private static final RepeatOptions DEFAULT = new RepeatOptions(ZoneOffset.UTC, true, null, 0);

  private final ZoneId zone;
  private final boolean runMissed;
  private final @Nullable String group;
  private final long priority;

  private RepeatOptions(ZoneId zone, boolean runMissed, @Nullable String group, long priority) {
    this.zone = zone;
    this.runMissed = runMissed;
    this.group = group;
    this.priority = priority;
  }

  /** UTC, and one job is put for the times that were missed. */
  public static RepeatOptions defaults() {
    return DEFAULT;
  }

  /** Sets the time zone of a cron expression. */
  public RepeatOptions withZone(ZoneId zone) {
    return new RepeatOptions(zone, runMissed, group, priority);
  }

  /**
   * Sets whether one job is put for the times that were missed while the server was down, which is
   * the default. If not, that job is put only if the latest time is at most ten minutes ago.
   */
  public RepeatOptions withRunMissed(boolean runMissed) {
    return new RepeatOptions(zone, runMissed, group, priority);
  }

  /** Sets the {@linkplain PutOptions#withGroup(String) job group} of the jobs. */
  public RepeatOptions withGroup(String group) {
    return new RepeatOptions(zone, runMissed, group, priority);
  }

  /**
   * Sets the priority of the jobs. Any other than 0 needs a queue with {@link QueueOrder#PRIORITY}.
   */
  public RepeatOptions withPriority(long priority) {
    return new RepeatOptions(zone, runMissed, group, priority);
  }

  /** The job group of the jobs; null for none. */
  public @Nullable String group() {
    return group;
  }

  /** The priority of the jobs. */
  public long priority() {
    return priority;
  }

  /** The time zone of a cron expression. */
  public ZoneId zone() {
    return zone;
  }

  /** Whether one job is put for the times that were missed while the server was down. */
  public boolean runMissed() {
    return runMissed;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RepeatOptions that && components().equals(that.components());
  }

  @Override
  public int hashCode() {
    return components().hashCode();
  }

  @Override
  public String toString() {
    return components().toString();
  }

  private Components components() {
    return new Components(
        "RepeatOptions",
        "zone",
        zone,
        "runMissed",
        runMissed,
        "group",
        group,
        "priority",
        priority);
  }
}
