package io.miniredis.server.cluster.group;

import java.util.List;

/**
 * The bounds that a majority of clocks sets on the time. Every majority includes a right clock, so
 * the true time is within them. Times are offsets from the own monotonic clock, in microseconds.
 *
 * @param low the latest time that a majority has reached
 * @param high the earliest time that a majority has not passed
 */
record ClockBounds(Reading low, Reading high) {

  /** A clock that was read at some moment of a round trip (Cristian's algorithm). */
  record Reading(long earliest, long latest) {}

  /** There must be at least {@code majority} readings. */
  static ClockBounds of(List<Reading> readings, int majority) {
    long[] earliest = readings.stream().mapToLong(Reading::earliest).sorted().toArray();
    long[] latest = readings.stream().mapToLong(Reading::latest).sorted().toArray();
    int low = readings.size() - majority;
    int high = majority - 1;
    return new ClockBounds(
        new Reading(earliest[low], latest[low]), new Reading(earliest[high], latest[high]));
  }

  /** The bounds on which two rounds agree. */
  ClockBounds union(ClockBounds other) {
    return new ClockBounds(
        low.earliest < other.low.earliest ? low : other.low,
        high.latest > other.high.latest ? high : other.high);
  }

  long clamp(long time) {
    return Math.max(low.earliest, Math.min(time, high.latest));
  }

  long width() {
    return high.latest - low.earliest;
  }
}
