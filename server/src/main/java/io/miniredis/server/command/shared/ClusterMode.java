package io.miniredis.server.command.shared;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.ReplicaAcknowledgements;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import java.util.function.BiConsumer;

/** The differences of ordinary commands in a cluster. */
public final class ClusterMode {
  private ClusterMode() {}

  public static boolean isOn(Call call) {
    return call.engine().cluster() != null;
  }

  /** Throws this error in a cluster. */
  public static void refuse(Call call, String line) {
    if (isOn(call)) {
      throw CommandError.of(line);
    }
  }

  public static boolean isReplica(Call call) {
    ClusterNode node = ClusterNode.of(call.engine());
    return node != null && !node.isMaster();
  }

  /**
   * Blocks until replicas have all writes so far. Returns false without cluster mode.
   *
   * @param reply writes the reply for the number of replicas that have them
   */
  public static boolean waitForReplicas(
      Call call, long wanted, long timeoutMillis, BiConsumer<ReplyWriter, Integer> reply) {
    ClusterNode node = ClusterNode.of(call.engine());
    if (node == null) {
      return false;
    }
    if (!node.isMaster()) {
      throw CommandError.of(
          "ERR " + call.spec().name() + " cannot be used with replica instances.");
    }
    ReplicaAcknowledgements replicas = new ReplicaAcknowledgements(node, wanted);
    if (replicas.count() >= wanted) {
      reply.accept(call.reply(), replicas.count());
    } else {
      call.waitForEvent(timeoutMillis, replicas, out -> reply.accept(out, replicas.count()));
    }
    return true;
  }
}
