package io.miniredis.client;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Options of a periodic job. Each method returns a changed copy. */
public final class RepeatOptions {
  private static final RepeatOptions DEFAULT = new RepeatOptions(ZoneOffset.UTC, false);

  private final ZoneId zone;
  private final boolean runMissed;

  private RepeatOptions(ZoneId zone, boolean runMissed) {
    this.zone = zone;
    this.runMissed = runMissed;
  }

  /** UTC, and missed times are skipped. */
  public static RepeatOptions defaults() {
    return DEFAULT;
  }

  /** Sets the time zone of a cron expression. */
  public RepeatOptions zone(ZoneId zone) {
    return new RepeatOptions(zone, runMissed);
  }

  /** Sets whether one job is put for the times that were missed while the server was down. */
  public RepeatOptions runMissed(boolean runMissed) {
    return new RepeatOptions(zone, runMissed);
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
    return other instanceof RepeatOptions options
        && Objects.equals(zone, options.zone)
        && runMissed == options.runMissed;
  }

  @Override
  public int hashCode() {
    return Objects.hash(zone, runMissed);
  }

  @Override
  public String toString() {
    return "RepeatOptions[zone=" + zone + ", runMissed=" + runMissed + "]";
  }
}
