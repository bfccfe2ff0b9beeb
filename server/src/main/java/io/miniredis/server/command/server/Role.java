package io.miniredis.server.command.server;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.keyspace.ReplicationRole;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/**
 * Replies with the role in replication: a master with its replicas, or a replica with its master.
 */
final class Role implements Command {
  private final CurrentMode cluster;

  Role(CurrentMode cluster) {
    this.cluster = cluster;
  }

  static final CommandSpec ROLE =
      CommandSpec.server("ROLE", 1, "")
          .flags(CommandFlag.NOSCRIPT, CommandFlag.LOADING, CommandFlag.STALE, CommandFlag.FAST)
          .acl(AclCategory.ADMIN, AclCategory.DANGEROUS)
          .docs("2.8.12", "O(1)", "Returns the replication role of the server.");

  @Override
  public void execute(Call call) {
    ReplicationRole role = cluster.get().role();
    ReplicationRole.Master master = role.master();
    if (master == null) {
      masterRole(call.reply(), role);
    } else {
      replicaRole(call.reply(), master, role.offset());
    }
  }

  private static void masterRole(ReplyWriter reply, ReplicationRole role) {
    reply.array(3);
    reply.bulk("master");
    reply.integer(role.offset());
    List<ReplicationRole.Replica> replicas =
        role.replicas().stream().filter(ReplicationRole.Replica::isOnline).toList();
    reply.array(replicas.size());
    for (ReplicationRole.Replica replica : replicas) {
      reply.array(3);
      reply.bulk(replica.host());
      reply.bulkLong(replica.port());
      reply.bulkLong(replica.offset());
    }
  }

  private static void replicaRole(ReplyWriter reply, ReplicationRole.Master master, long offset) {
    reply.array(5);
    reply.bulk("slave");
    reply.bulk(master.host());
    reply.integer(master.port());
    reply.bulk(master.state());
    reply.integer(offset);
  }
}
