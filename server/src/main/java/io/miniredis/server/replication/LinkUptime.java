package io.miniredis.server.replication;

import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import java.util.concurrent.TimeUnit;

/** How long a replica has been with and without a master, across changes of it. Thread-safe. */
public final class LinkUptime {
  private final Ticker ticker;
  private boolean isUp;
  private boolean wasLost; // and has not been up since
  private boolean wasPromoted; // since it was last up
  private long connections;
  private long changedNanos;
  private long earlierDownNanos;

  public LinkUptime(Ticker ticker) {
    this.ticker = ticker;
  }

  public synchronized void up() {
    if (isUp) {
      return;
    }
    connections++;
    earlierDownNanos = totalDownNanos();
    changedNanos = ticker.nanos();
    isUp = true;
    wasLost = false;
    wasPromoted = false;
  }

  public synchronized void down() {
    if (isUp) {
      changedNanos = ticker.nanos();
      isUp = false;
      wasLost = true;
    }
  }

  public synchronized void promoted() {
    wasPromoted = true;
  }

  /** How often the link has come up. */
  public synchronized long connections() {
    return connections;
  }

  /** The link with these times. */
  public ReplicationRole.Link describe(
      long silentSeconds, boolean isSynchronizing, long currentAttempts, long totalAttempts) {
    return new ReplicationRole.Link(
        silentSeconds,
        isSynchronizing,
        currentAttempts,
        totalAttempts,
        upSeconds(),
        downSeconds(),
        totalDownSeconds());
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
