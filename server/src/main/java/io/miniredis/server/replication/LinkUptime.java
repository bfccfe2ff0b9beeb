package io.miniredis.server.replication;

import io.miniredis.server.engine.clock.Ticker;
import java.util.concurrent.TimeUnit;

/** How long a replica has been with and without a master, across changes of it. Thread-safe. */
public final class LinkUptime {
  private final Ticker ticker;
  private boolean isUp;
  private boolean wasLost; // and has not been up since
  private boolean wasPromoted; // since it was last up
  private long changedNanos;
  private long earlierDownNanos;

  LinkUptime(Ticker ticker) {
    this.ticker = ticker;
  }

  synchronized void up() {
    earlierDownNanos = totalDownNanos();
    changedNanos = ticker.nanos();
    isUp = true;
    wasLost = false;
    wasPromoted = false;
  }

  synchronized void down() {
    if (isUp) {
      changedNanos = ticker.nanos();
      isUp = false;
      wasLost = true;
    }
  }

  synchronized void promoted() {
    wasPromoted = true;
  }

  /** The seconds since the link came up; 0 if it is down. */
  public synchronized long upSeconds() {
    return isUp ? secondsSinceChange() : 0;
  }

  /** The seconds since the link went down; -1 if it has not been up since this was a master. */
  public synchronized long downSeconds() {
    if (isUp) {
      return 0;
    }
    return wasLost && !wasPromoted ? secondsSinceChange() : -1;
  }

  /** The seconds of all outages since the link first came up. */
  public synchronized long totalDownSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(totalDownNanos());
  }

  private long totalDownNanos() {
    return earlierDownNanos + (wasLost ? ticker.nanos() - changedNanos : 0);
  }

  private long secondsSinceChange() {
    return TimeUnit.NANOSECONDS.toSeconds(ticker.nanos() - changedNanos);
  }
}
