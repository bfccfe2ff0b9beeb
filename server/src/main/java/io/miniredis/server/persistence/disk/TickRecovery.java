package io.miniredis.server.persistence.disk;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.ClockOffset;
import io.miniredis.server.engine.clock.MonotonicMillis;

/**
 * Makes the ticks of a single server continue those of the data that it loads, so that delays and
 * leases have aged only by the downtime.
 *
 * <p>During the load, the ticks follow the files and never run ahead of them, since a timer wheel
 * cannot turn back. At the end they leap over the downtime: to the wall clock minus the last {@link
 * ClockOffset} of the files, if that is later.
 *
 * <p>It does nothing within another load, on a server that has keys already, and on a member of a
 * group, whose ticks are the group's.
 */
public final class TickRecovery implements AutoCloseable {
  private final Engine engine;
  private final MonotonicMillis ticks;
  private final boolean isActive;
  private final long formerOrigin;
  private final long formerRecord;
  private boolean isComplete;

  /** Begins a load. */
  public TickRecovery(Engine engine) {
    this.engine = engine;
    ticks = engine.monotonicMillis();
    formerOrigin = ticks.origin();
    formerRecord = ticks.offset().recorded();
    isActive = engine.cluster() == null && !ticks.offset().isHeld() && engine.keyCounts().isEmpty();
    if (isActive) {
      ticks.offset().hold();
      ticks.offset().recorded(0); // that of files which have none
    }
  }

  /** Whether this load, or one that it is a part of, sets the ticks. */
  public boolean setsTicks() {
    return engine.cluster() == null && ticks.offset().isHeld();
  }

  /** Sets the ticks to a time that the files have reached; only forward, if they are in use. */
  public void reached(long tick) {
    if (setsTicks()) {
      ticks.restartAt(Math.max(1, tick)); // 0 stands for no time
    } else {
      ticks.continueFrom(tick);
    }
  }

  /** Ends a load of files whose age only the wall clock can tell. */
  public void complete() {
    completeAt(engine.clock().millis() - ticks.offset().recorded());
  }

  /** Ends the load at the tick that the data's clock would show now. */
  public void completeAt(long tick) {
    isComplete = true;
    if (isActive) {
      if (ClockOffset.isNear(tick, ticks.now() - ticks.origin() + formerOrigin)) {
        ticks.continueFromOrigin(formerOrigin);
      } else {
        ticks.continueFrom(tick);
      }
    }
  }

  /** After a failed load, the ticks return to where they were. */
  @Override
  public void close() {
    if (!isActive) {
      return;
    }
    if (!isComplete) {
      ticks.continueFromOrigin(formerOrigin);
      ticks.offset().recorded(formerRecord);
    }
    if (!ClockOffset.isNear(ticks.origin(), formerOrigin)) {
      ticks.forgetPast();
      engine.downtime().forget();
    }
    ticks.offset().release();
    if (engine.changeLog().hasSeenPinnedValue()) {
      engine.shards().restartTimers(engine.clock().nanos());
    }
  }
}
