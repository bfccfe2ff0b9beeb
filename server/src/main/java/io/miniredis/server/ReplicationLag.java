package io.miniredis.server;

import io.miniredis.server.replication.MasterLink;
import io.miniredis.server.replication.Replication;
import io.miniredis.server.replication.StreamDelay;
import io.miniredis.server.wiring.Server;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Controls the lag of a {@linkplain MiniRedis.Builder#replicaOf replica}, to test stale reads.
 *
 * <pre>{@code
 * replica.lag().pause();
 * master.execute("SET", "k", "new");
 * replica.execute("GET", "k"); // the old value
 * replica.lag().catchUp();
 * replica.execute("GET", "k"); // "new"
 * }</pre>
 */
public final class ReplicationLag {
  private static final long TIMEOUT_SECONDS = 60;
  private static final long POLL_NANOS = 200_000;

  private final Replication replica;
  private final Replication master;

  ReplicationLag(Server replica, Server master) {
    this.replica = replica.parts().replication();
    this.master = master.parts().replication();
  }

  /** Applies none of the master's later writes until {@link #resume}. The link stays up. */
  public void pause() {
    replica.delay().pause(true);
  }

  /** Ends a {@link #pause}. It does not wait for the writes; {@link #catchUp} does. */
  public void resume() {
    replica.delay().pause(false);
  }

  /**
   * Applies each write no sooner than this real time after its arrival. Zero ends the delay.
   *
   * @throws IllegalArgumentException if the delay is negative
   */
  public void delay(Duration delay) {
    if (delay.isNegative()) {
      throw new IllegalArgumentException("the delay must not be negative, was " + delay);
    }
    replica.delay().delay(delay);
  }

  /**
   * Applies all writes that the master has answered so far, and waits for that. A pause or a delay
   * holds again afterwards.
   *
   * @throws IllegalStateException if the server is no longer a replica, or has not received the
   *     writes within a minute; the message has the reason why the link is down
   */
  public void catchUp() {
    StreamDelay delay = replica.delay();
    boolean wasPaused = delay.isPaused();
    Duration before = delay.delay();
    delay.delay(Duration.ZERO);
    delay.pause(false);
    try {
      await(master.offset());
    } finally {
      delay.pause(wasPaused);
      delay.delay(before);
    }
  }

  private void await(long offset) {
    long begin = System.nanoTime();
    while (true) {
      MasterLink link = replica.link();
      if (link == null) {
        throw new IllegalStateException("the server is no longer a replica");
      }
      if (link.isUp() && replica.id().equals(master.id()) && replica.offset() >= offset) {
        return;
      }
      if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)
          || (!link.hasBeenUp() && link.failure().contains("AUTH"))) {
        throw new IllegalStateException("the replica cannot catch up: " + link.failure());
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public String toString() {
    StreamDelay delay = replica.delay();
    return "replication lag: delay " + delay.delay() + (delay.isPaused() ? " (paused)" : "");
  }
}
