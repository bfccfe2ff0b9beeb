package io.miniredis.server.command.shared;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.BackupSource;
import io.miniredis.server.pubsub.MessageGate;
import io.miniredis.server.value.bytes.Slice;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The differences of ordinary commands in a replication group or a cluster. A command mostly asks
 * one of three questions: whether keys have slots, whether a Raft log has the data, or which role
 * the server has.
 */
public interface ClusterMode {
  /** Whether keys have hash slots, and there is only one database: in a cluster. */
  boolean hasSlots();

  /** Whether every change must pass through a Raft log: in a replication group or a cluster. */
  boolean hasLog();

  /** Whether there is such a log, and it survives the end of all nodes. */
  boolean hasLogOnDisk();

  /** Whether this server is the leader of a group. */
  boolean leadsGroup();

  /** The role in replication. */
  ReplicationRole role();

  /** The latest feature version that all who replay the writes of this server understand. */
  int featureVersion();

  /** The keys that may be listed: a key whose slot is moving appears only at its owner. */
  Predicate<Slice> visibleKeys();

  /** The users and shared settings of a group; null on a single server. */
  @Nullable ReplicatedConfig replicatedConfig();

  /**
   * Sends the message of PUBLISH or SPUBLISH to the other nodes, and returns the gate that it has
   * to pass here.
   */
  MessageGate forward(Call call, boolean sharded);

  /**
   * Blocks until the group's replicas have all writes so far. Returns false on a single master.
   *
   * @param reply writes the reply for the number of replicas that have them
   */
  boolean waitForReplicas(
      Call call, long wanted, long timeoutMillis, BiConsumer<ReplyWriter, Integer> reply);

  /**
   * Replaces the data of the other members by an RDB file, which this leader has loaded instead of
   * its own data. The caller holds the locks of all shards.
   */
  void replicateDataset(byte[] rdb);

  /** What backups need to know of this server. */
  BackupSource backupSource();

  /** The further fields of INFO cluster. */
  Map<String, Object> info();

  /** The fields for monitoring. They need no lock of the keyspace. */
  Map<String, Object> metrics();

  /** Resets the counters for CONFIG RESETSTAT. */
  void resetStats();

  /** Hands the leadership over before a shutdown, if this server has it. Blocks. */
  void resign();

  /** Throws this error if keys have slots. */
  default void refuseWithSlots(String line) {
    if (hasSlots()) {
      throw CommandError.of(line);
    }
  }

  /** Refuses a command that would bypass the Raft log, if there is one. */
  default void refuseWithLog(String command) {
    if (hasLog()) {
      throw CommandError.of(
          "ERR "
              + command
              + " is not allowed in "
              + (hasSlots() ? "cluster mode" : "a replication group"));
    }
  }

  /** Refuses a command that waits for replicas, unless this server is a master. */
  static void requireMaster(Call call, boolean isMaster) {
    if (!isMaster) {
      throw CommandError.of(
          "ERR " + call.spec().name() + " cannot be used with replica instances.");
    }
  }
}
