package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.ClockOffset;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The clocks at the moment of a snapshot, which it has as an auxiliary field.
 *
 * @param offset the {@link ClockOffset}
 */
record SnapshotClock(long tick, long offset) {
  static final String FIELD = "mini-redis-clock";

  private static final Pattern TEXT = Pattern.compile("(\\d{1,13}) (-?\\d{1,13})");

  /** A member of a group saves the offset of the log, since a follower's time may be stale. */
  static SnapshotClock of(Engine engine, boolean isBase) {
    ClockOffset offset = engine.monotonicMillis().offset();
    return new SnapshotClock(
        engine.monotonicMillis().now(),
        engine.cluster() != null && isBase ? offset.recorded() : offset.measure());
  }

  /** Parses the field; null if it is invalid. */
  static @Nullable SnapshotClock parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return null;
    }
    long tick = Long.parseLong(parts.group(1));
    long offset = Long.parseLong(parts.group(2));
    return Math.max(tick, Math.abs(offset)) <= ClockOffset.MAX_MILLIS
        ? new SnapshotClock(tick, offset)
        : null;
  }

  String text() {
    return tick + " " + offset;
  }
}
