package io.miniredis.server.engine.keyspace;

import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.engine.clock.Downtime;

/** Switches a server between master and replica. The caller holds the locks of all shards. */
public final class ServerRole {
  private final ServerConditions conditions;
  private final Shards shards;
  private final Downtime downtime;
  private final Clock clock;
  private final WriteRefusal writeRefusal;
  private Runnable onChange = () -> {};

  public ServerRole(
      ServerConditions conditions,
      Shards shards,
      Downtime downtime,
      Clock clock,
      WriteRefusal writeRefusal) {
    this.writeRefusal = writeRefusal;
    this.conditions = conditions;
    this.shards = shards;
    this.downtime = downtime;
    this.clock = clock;
  }

  /**
   * Switches to the master role, in which the server expires and evicts keys and runs the timers of
   * values.
   */
  public void becomeMaster() {
    writeRefusal.holdsHalfTransaction(false);
    change(false);
    downtime.ended(); // consumers get time to extend their leases
    shards.restartTimers(clock.nanos());
  }

  /**
   * Switches to the replica role, in which the server leaves expiry, eviction and the timers of
   * values to its master.
   */
  public void becomeReplica() {
    change(true);
  }

  private void change(boolean isReplica) {
    conditions.update(ServerConditions.REPLICA, () -> isReplica);
    writeRefusal.update();
    onChange.run();
  }

  /** Sets the action that runs after each change of the role. */
  public void onChange(Runnable action) {
    onChange = action;
  }

  /** Reports whether the link of a replica to its master is up. */
  public void linkIsUp(boolean isUp) {
    writeRefusal.linkIsUp(isUp);
    if (isUp) {
      writeRefusal.holdsHalfTransaction(false);
    }
  }

  /**
   * Records that this replica has applied only part of a transaction from its master. The state
   * lasts until the link is up again or the replica is promoted.
   */
  public void holdsHalfTransaction() {
    writeRefusal.holdsHalfTransaction(true);
  }
}
