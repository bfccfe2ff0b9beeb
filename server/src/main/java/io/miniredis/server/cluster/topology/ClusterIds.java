package io.miniredis.server.cluster.topology;

import io.miniredis.server.engine.clock.Clock;
import java.util.HexFormat;
import java.util.function.LongSupplier;

/** Makes the ids of groups and migrations. */
public final class ClusterIds {
  private ClusterIds() {}

  /** 40 hexadecimal digits: the time, then random ones. */
  public static String next(Clock clock, LongSupplier random) {
    HexFormat hex = HexFormat.of();
    return hex.toHexDigits(clock.millis(), 12)
        + hex.toHexDigits(random.getAsLong(), 12)
        + hex.toHexDigits(random.getAsLong());
  }
}
