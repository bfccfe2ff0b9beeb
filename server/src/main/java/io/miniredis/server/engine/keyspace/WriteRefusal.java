package io.miniredis.server.engine.keyspace;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import org.jspecify.annotations.Nullable;

/**
 * The reason why writes are refused, if any: a failing or full disk, too few replicas, or the role
 * of a replica.
 */
public final class WriteRefusal {
  public static final String NO_REPLICAS = "NOREPLICAS Not enough good replicas to write.";

  public static final String READ_ONLY = "READONLY You can't write against a read only replica.";
  private static final String NO_TIMERS =
      "READONLY You can't write to a queue on a replica: only a master runs its timers.";

  private static final String LOG_FULL =
      "MISCONF The disks of the group have no space left for the Raft log; free or add disk space";

  private static final String AOF_FULL =
      "MISCONF The disk has no space left for the append-only file; free or add disk space";
  private static final String MASTER_DOWN =
      "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
  private static final String HALF_TRANSACTION =
      "MASTERDOWN Link with MASTER is down, and only a part of its last transaction was applied.";
  private static final String NO_DATA_YET =
      "MASTERDOWN This replica has no data yet: its first copy from the master has not arrived."
          + " Wait for master_link_status:up, or read from the master.";

  private final Config config;
  private final ServerConditions conditions;
  private volatile @Nullable String diskFailure;
  private volatile boolean logIsFull;
  private volatile int goodReplicas;
  private volatile int goodMembers = Integer.MAX_VALUE;
  private volatile boolean linkIsUp;
  private volatile boolean hasSynchronized;
  private volatile @Nullable Databases databases;
  private volatile boolean holdsHalfTransaction;

  public WriteRefusal(Config config, ServerConditions conditions) {
    this.config = config;
    this.conditions = conditions;
    Config.Listener<Object> updater = value -> update();
    config.follow(Settings.MIN_REPLICAS_TO_WRITE, updater);
    config.follow(Settings.MIN_REPLICAS_MAX_LAG, updater);
    config.follow(Settings.REPLICA_READ_ONLY, updater);
  }

  /** Sets the error line of a failing disk; null if the disk works. */
  public void diskFailure(@Nullable String line) {
    diskFailure = line;
    update();
  }

  /** Sets whether the log has no room even for deletions. */
  public void logIsFull(boolean isFull) {
    if (isFull != logIsFull) {
      logIsFull = isFull;
      update();
    }
  }

  /** Whether writes have stopped waiting for room in the log, and are refused. */
  public boolean isLogFull() {
    return logIsFull;
  }

  /** Sets the number of replicas that count for {@code min-replicas-to-write}. */
  public void goodReplicas(int count) {
    if (count != goodReplicas) {
      goodReplicas = count;
      update();
    }
  }

  /** Sets the number of group members that count for {@code min-replicas-to-write}. */
  public void goodMembers(int count) {
    if (count != goodMembers) {
      goodMembers = count;
      update();
    }
  }

  /** Sets the databases whose keys decide {@link #lineForKeys}. */
  public void follow(Databases databases) {
    this.databases = databases;
  }

  private boolean hasKeys() {
    Databases followed = databases;
    return followed == null || !followed.counts().isEmpty();
  }

  void linkIsUp(boolean isUp) {
    linkIsUp = isUp;
    if (isUp) {
      hasSynchronized = true;
    }
    conditions.revokeAdmissions();
  }

  void holdsHalfTransaction(boolean holds) {
    holdsHalfTransaction = holds;
    conditions.revokeAdmissions();
  }

  /** The error line for writes, or null if they are allowed. */
  public @Nullable String line() {
    String line = diskFailure;
    if (line != null) {
      return line;
    }
    if (followsMaster()) {
      return lineOfRole(false);
    }
    if (logIsFull) {
      return conditions.has(ServerConditions.RAFT_LOG) ? LOG_FULL : AOF_FULL;
    }
    return lacksReplicas() ? NO_REPLICAS : null;
  }

  /**
   * The error line for a write that this server refuses as the replica of a master, or null.
   *
   * @param onlyOnMaster whether a writable replica refuses the command too
   */
  public @Nullable String lineOfRole(boolean onlyOnMaster) {
    if (!followsMaster()) {
      return null;
    }
    if (config.isOn(Settings.REPLICA_READ_ONLY)) {
      return READ_ONLY;
    }
    return onlyOnMaster ? NO_TIMERS : null;
  }

  /** Whether writes are refused because of a disk failure, which health checks must report too. */
  public boolean isDiskFailing() {
    return diskFailure != null;
  }

  /** Whether the server is the replica of a master. A member of a group has its own checks. */
  public boolean followsMaster() {
    return conditions.has(ServerConditions.REPLICA) && !conditions.has(ServerConditions.RAFT_LOG);
  }

  /** The error line for reads of a replica that has lost its master; null if they are allowed. */
  public @Nullable String lineForReads() {
    if (holdsHalfTransaction) {
      return HALF_TRANSACTION;
    }
    return followsMaster() && !linkIsUp && !config.isOn(Settings.REPLICA_SERVE_STALE_DATA)
        ? MASTER_DOWN
        : null;
  }

  /**
   * The error line for reads of keys on a replica that would answer nil for each, since it has
   * never had its master's data; null if they are allowed.
   */
  public @Nullable String lineForKeys() {
    return !hasSynchronized && followsMaster() && !hasKeys() ? NO_DATA_YET : null;
  }

  private boolean lacksReplicas() {
    int good = conditions.has(ServerConditions.RAFT_LOG) ? goodMembers : goodReplicas;
    return config.integer(Settings.MIN_REPLICAS_TO_WRITE) > good
        && config.integer(Settings.MIN_REPLICAS_MAX_LAG) > 0;
  }

  /**
   * Recomputes the server's condition flags for whether writes are refused, and whether it is a
   * writable replica.
   */
  public void update() {
    conditions.update(ServerConditions.WRITES_REFUSED, () -> line() != null);
    conditions.update(
        ServerConditions.WRITABLE_REPLICA, () -> followsMaster() && lineOfRole(false) == null);
  }
}
