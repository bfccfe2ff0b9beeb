package io.miniredis.server.cluster.group;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.metrics.DurationHistogram;

/** Makes a {@link Leadership} for the tests of other packages. */
public final class Leaderships {
  private Leaderships() {}

  /** One that nobody proposes anything to. */
  public static Leadership idle(GroupLog log, ControlLoop loop) {
    return new Leadership(log, loop, 1, 0, new DurationHistogram(), () -> {});
  }
}
