package io.miniredis.server.command.shared;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.LongDouble;

/** The timeouts of blocking commands and of CLIENT PAUSE. */
public final class TimeoutArgument {
  private static final CommandError NOT_A_NUMBER =
      CommandError.of("ERR timeout is not a float or out of range");
  private static final CommandError NOT_AN_INTEGER =
      CommandError.of("ERR timeout is not an integer or out of range");
  private static final CommandError NEGATIVE = CommandError.of("ERR timeout is negative");
  private static final CommandError OUT_OF_RANGE = CommandError.of("ERR timeout is out of range");
  private static final int MILLIS_PER_SECOND = 1000;

  private TimeoutArgument() {}

  /**
   * Parses a timeout in seconds, which may have a fraction.
   *
   * @return milliseconds, rounded up; 0 means no timeout
   * @throws CommandError if it is not a number, negative, or out of range
   */
  public static long secondsArg(Call call, int arg) {
    LongDouble seconds = LongDouble.parse(call.arg(arg));
    if (seconds == null) {
      throw NOT_A_NUMBER;
    }
    double millis = Math.ceil(seconds.doubleValue() * MILLIS_PER_SECOND);
    if (millis > Long.MAX_VALUE) {
      throw OUT_OF_RANGE;
    }
    if (millis < 0) {
      throw NEGATIVE;
    }
    if ((long) millis > Long.MAX_VALUE - call.now()) {
      throw OUT_OF_RANGE;
    }
    return Math.max((long) millis, seconds.signum()); // 1e-400 is 0 as a double
  }

  /**
   * Parses a timeout in whole milliseconds.
   *
   * @return milliseconds; 0 means no timeout
   * @throws CommandError if it is not an integer, negative, or out of range
   */
  public static long millisArg(Call call, int arg) {
    long millis = call.longArg(arg, NOT_AN_INTEGER);
    if (millis < 0) {
      throw NEGATIVE;
    }
    if (millis > Long.MAX_VALUE - call.now()) {
      throw OUT_OF_RANGE;
    }
    return millis;
  }
}
