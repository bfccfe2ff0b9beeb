package io.miniredis.server.command.shared;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.config.ConfigCommands;
import io.miniredis.server.cluster.group.ReplicaAcknowledgements;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.value.bytes.HashSlot;
import io.miniredis.server.value.bytes.Slice;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The differences of ordinary commands in a replication group or a cluster. A command asks one of
 * three questions: whether keys have slots, whether a Raft log has the data, or which role the
 * server has.
 */
public final class ClusterMode {
  private final ReplicationRole single;
  private volatile @Nullable ClusterNode node;
  private volatile Consumer<ClusterNode> onJoin = joined -> {};

  /**
   * @param single the role of the server while it is not a member of a group
   */
  public ClusterMode(ReplicationRole single) {
    this.single = single;
  }

  /** Sets an action that gets the node before it takes requests on the bus. */
  public void onJoin(Consumer<ClusterNode> action) {
    onJoin = action;
  }

  void begin(ClusterNode node) {
    this.node = node;
    onJoin.accept(node);
  }

  /** The server as a member of a group; null on a single server. */
  public @Nullable ClusterNode node() {
    return node;
  }

  /** The commands for users and shared settings of a group; null on a single server. */
  public @Nullable ConfigCommands configCommands() {
    ClusterNode joined = node;
    return joined == null ? null : joined.configCommands();
  }

  /** Whether keys have hash slots, and there is only one database: in a cluster. */
  public boolean hasSlots() {
    return node != null && node.hasSlots();
  }

  /** Whether every change must pass through a Raft log: in a replication group or a cluster. */
  public boolean hasLog() {
    return node != null;
  }

  /** Whether this server is the leader of a group. */
  public boolean leadsGroup() {
    return node != null && node.leads();
  }

  /**
   * Refuses an option or a value that not all members of the group can replay yet. A whole command
   * declares its version in its specification instead.
   *
   * @param feature its name in the error
   */
  public void requireFeatureVersion(Call call, int needed, String feature) {
    if (node != null && !call.isReplayed() && needed > node.featureVersion()) {
      throw CommandError.of(FeatureVersion.refusal(feature, needed, node.featureVersion()));
    }
  }

  /** Throws this error if keys have slots. */
  public void refuseWithSlots(String line) {
    if (hasSlots()) {
      throw CommandError.of(line);
    }
  }

  /** Refuses a command that would bypass the Raft log, if there is one. */
  public void refuseWithLog(String command) {
    if (hasLog()) {
      throw CommandError.of(
          "ERR "
              + command
              + " is not allowed in "
              + (hasSlots() ? "cluster mode" : "a replication group"));
    }
  }

  /** The keys that may be listed: a key whose slot is moving appears only at its owner. */
  public Predicate<Slice> visibleKeys() {
    if (node == null || node.hiddenSlots().isEmpty()) {
      return key -> true;
    }
    SlotSet hidden = node.hiddenSlots();
    return key -> !hidden.contains(HashSlot.of(key));
  }

  /** The role in replication. */
  public ReplicationRole role() {
    ClusterNode joined = node;
    return joined == null ? single : joined.role();
  }

  /**
   * Blocks until the group's replicas have all writes so far. Returns false on a single master.
   *
   * @param reply writes the reply for the number of replicas that have them
   */
  public boolean waitForReplicas(
      Call call, long wanted, long timeoutMillis, BiConsumer<ReplyWriter, Integer> reply) {
    if (node == null ? single.master() != null : !node.isMaster()) {
      throw CommandError.of(
          "ERR " + call.spec().name() + " cannot be used with replica instances.");
    }
    if (node == null) {
      return false;
    }
    ReplicaAcknowledgements replicas = node.acknowledgements(wanted);
    if (replicas.count() >= wanted) {
      reply.accept(call.reply(), replicas.count());
    } else {
      call.block()
          .onEvent(replicas)
          .until(timeoutMillis, out -> reply.accept(out, replicas.count()));
    }
    return true;
  }
}
