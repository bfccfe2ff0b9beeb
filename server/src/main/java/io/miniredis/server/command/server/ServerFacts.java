package io.miniredis.server.command.server;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.cluster.ClusterNode;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.persistence.Persistence;
import java.util.List;

/** Commands that reply with one fact of the server. */
final class ServerFacts {
  static final CommandSpec DBSIZE =
      CommandSpec.server("DBSIZE", 1, "")
          .flags(CommandFlag.FAST, CommandFlag.READONLY)
          .acl(AclCategory.KEYSPACE)
          .locksAll()
          .tips("request_policy:all_shards", "response_policy:agg_sum")
          .docs("1.0.0", "O(1)", "Counts the keys of the database.");
  static final CommandSpec LASTSAVE =
      CommandSpec.server("LASTSAVE", 1, "")
          .flags(CommandFlag.FAST, CommandFlag.LOADING, CommandFlag.STALE)
          .acl(AclCategory.ADMIN, AclCategory.DANGEROUS)
          .tips("nondeterministic_output")
          .docs("1.0.0", "O(1)", "Returns the time of the last snapshot.");
  static final CommandSpec ROLE =
      CommandSpec.server("ROLE", 1, "")
          .flags(CommandFlag.NOSCRIPT, CommandFlag.LOADING, CommandFlag.STALE, CommandFlag.FAST)
          .acl(AclCategory.ADMIN, AclCategory.DANGEROUS)
          .docs("2.8.12", "O(1)", "Returns the replication role of the server.");
  static final CommandSpec TIME =
      CommandSpec.server("TIME", 1, "")
          .flags(CommandFlag.LOADING, CommandFlag.STALE, CommandFlag.FAST)
          .tips("nondeterministic_output")
          .docs("2.6.0", "O(1)", "Returns the time of the server.");

  private ServerFacts() {}

  /** Replies with the number of keys in the database. */
  static void databaseSize(Call call) {
    call.reply().integer(call.databases().size(call.database()));
  }

  /**
   * Replies when the last snapshot was written, or the server began: in seconds since the epoch.
   */
  static void lastSave(Call call) {
    call.reply().integer(Persistence.of(call.engine()).lastSaveSeconds());
  }

  /** Replies with the role in replication; outside a cluster, a master without replicas. */
  static void role(Call call) {
    ClusterNode node = ClusterNode.of(call.engine());
    ReplyWriter reply = call.reply();
    if (node != null && !node.isMaster()) {
      replicaRole(reply, node);
      return;
    }
    reply.array(3);
    reply.bulk("master");
    reply.integer(node == null ? 0 : node.offset());
    if (node == null) {
      reply.array(0);
      return;
    }
    List<NodeAddress> replicas = node.connectedReplicas();
    reply.array(replicas.size());
    for (NodeAddress replica : replicas) {
      reply.array(3);
      reply.bulk(replica.host());
      reply.bulkLong(replica.port());
      reply.bulkLong(node.heartbeats().link(replica).offset());
    }
  }

  private static void replicaRole(ReplyWriter reply, ClusterNode node) {
    NodeAddress master = node.topology().own().leader();
    reply.array(5);
    reply.bulk("slave");
    reply.bulk(master.host());
    reply.integer(master.port());
    reply.bulk(node.hasLeader() ? "connected" : "connect");
    reply.integer(node.offset());
  }

  /**
   * Replies with the server's time: seconds since the epoch, and the microseconds of that second.
   */
  static void time(Call call) {
    long micros = call.micros();
    call.reply().array(2);
    call.reply().bulkLong(micros / 1_000_000);
    call.reply().bulkLong(micros % 1_000_000);
  }
}
