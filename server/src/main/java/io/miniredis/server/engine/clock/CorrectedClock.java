package io.miniredis.server.engine.clock;

import static java.util.Objects.requireNonNull;

import java.util.concurrent.atomic.AtomicReference;

/**
 * The clock of a member of a group: the time of its source plus a correction. When the source
 * jumps, the correction cancels the jump before anybody sees it. The group then decides which time
 * is right, and {@linkplain #correct sets} the correction. Thread-safe.
 *
 * <p>A jump is a change of the source's time of day against its monotonic clock. Both are compared
 * only when the time of day is not shortly after the last comparison, so most readings cost no more
 * than the source's.
 */
public final class CorrectedClock implements Clock {
  private static final long UNCHECKED_MILLIS = 250;
  private static final long JUMP_MILLIS = 250;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long MICROS_PER_MILLI = 1000;

  /**
   * A reading of the source's two clocks, and the correction from then on.
   *
   * @param millis was read while the monotonic clock was from {@code earliest} to {@code latest}
   */
  private record Anchor(long millis, long earliest, long latest, long correction, long jumps) {
    boolean covers(long reading) {
      return reading >= millis && reading - millis <= UNCHECKED_MILLIS;
    }
  }

  private final Clock source;
  private final AtomicReference<Anchor> anchor;

  public CorrectedClock(Clock source) {
    this.source = source;
    anchor = new AtomicReference<>(read());
  }

  @Override
  public long millis() {
    Anchor last = anchor();
    long millis = source.millis();
    if (last.covers(millis)) {
      return millis + last.correction;
    }
    Anchor next = compare();
    return next.millis + next.correction;
  }

  @Override
  public long micros() {
    while (true) {
      Anchor last = anchor();
      long micros = source.micros();
      if (last.covers(Math.floorDiv(micros, MICROS_PER_MILLI)) || jumps() == last.jumps) {
        return micros + last.correction * MICROS_PER_MILLI;
      }
    }
  }

  @Override
  public long nanos() {
    return source.nanos();
  }

  /** The time of the source, in milliseconds since the epoch. */
  public long uncorrectedMillis() {
    return source.millis();
  }

  /** The number of times that the source has jumped until now. */
  public long jumps() {
    return compare().jumps;
  }

  /** The milliseconds that are added to the time of the source. */
  public long correction() {
    return anchor().correction;
  }

  /**
   * Sets the {@link #correction}, unless the source has made more than the given number of {@link
   * #jumps}.
   */
  public void correct(long millis, long jumps) {
    anchor.updateAndGet(
        last ->
            last.jumps == jumps
                ? new Anchor(last.millis, last.earliest, last.latest, millis, jumps)
                : last);
  }

  private Anchor anchor() {
    return requireNonNull(anchor.get());
  }

  private Anchor compare() {
    return anchor.updateAndGet(
        last -> {
          Anchor now = read();
          long passed = now.millis - last.millis;
          // a pause of this thread within a reading only widens the range
          long least = now.earliest - last.latest;
          long most = now.latest - last.earliest;
          boolean jumped = passed < least - JUMP_MILLIS || passed > most + JUMP_MILLIS;
          return new Anchor(
              now.millis,
              now.earliest,
              now.latest,
              last.correction - (jumped ? passed - (least + most) / 2 : 0),
              last.jumps + (jumped ? 1 : 0));
        });
  }

  private Anchor read() {
    long earliest = Math.floorDiv(source.nanos(), NANOS_PER_MILLI);
    long millis = source.millis();
    return new Anchor(millis, earliest, Math.floorDiv(source.nanos(), NANOS_PER_MILLI), 0, 0);
  }
}
