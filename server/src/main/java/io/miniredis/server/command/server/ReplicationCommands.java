package io.miniredis.server.command.server;

import static io.miniredis.server.engine.CommandDefinition.command;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.blocking.BlockedClient;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.replication.Replication;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The commands that make a server a replica, and those that a replica sends its master. */
public final class ReplicationCommands {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationCommands.class);
  private static final String UNBLOCKED =
      "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)";
  private static final int MAX_PORT = 65_535;
  private static final CommandError BAD_PORT = CommandError.of("ERR Invalid master port");
  private static final CommandError NO_REPLICAS =
      CommandError.of("ERR FAILOVER requires connected replicas.");
  private static final CommandError NO_FAILOVER = CommandError.of("ERR No failover in progress.");
  private static final CommandError IN_GROUP =
      CommandError.of(
          "ERR FAILOVER is not allowed in a replication group. Send CLUSTER FAILOVER to a replica");
  private static final CommandError UNSUPPORTED =
      CommandError.of("ERR FAILOVER is not supported. Use CLIENT PAUSE WRITE, WAIT and REPLICAOF");

  private final CurrentMode cluster;

  private final Engine engine;
  private final Replication replication;

  private ReplicationCommands(ServerParts server) {
    cluster = server.cluster();
    engine = server.engine();
    replication = server.replication();
  }

  public static List<CommandDefinition> all(ServerParts server) {
    ReplicationCommands replicationCommands = new ReplicationCommands(server);
    return List.of(
        command(FAILOVER, replicationCommands::failover),
        command(PSYNC, replicationCommands::psync),
        command(ReplConf.REPLCONF, new ReplConf(server.replication().feeds())),
        command(REPLICAOF, replicationCommands::replicaOf),
        command(SLAVEOF, replicationCommands::replicaOf),
        command(SYNC, replicationCommands::sync));
  }

  private static CommandSpec.Builder follow(String name) {
    return CommandSpec.server(name, 3, "<host port | NO ONE>")
        .locksAll()
        .flags(
            CommandFlag.ADMIN,
            CommandFlag.NO_ASYNC_LOADING,
            CommandFlag.NOSCRIPT,
            CommandFlag.STALE);
  }

  private static final CommandSpec FAILOVER =
      CommandSpec.server("FAILOVER", -1, "[TO host port [FORCE]] [ABORT] [TIMEOUT milliseconds]")
          .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .docs("6.2.0", "O(1)", "Makes a replica the master.");

  private void failover(Call call) {
    cluster
        .get()
        .refuseWithSlots(
            "ERR FAILOVER not allowed in cluster mode. Use CLUSTER FAILOVER command instead.");
    if (cluster.get().hasLog()) {
      throw IN_GROUP;
    }
    if (call.argc() == 2 && call.argIs(1, "ABORT")) {
      throw NO_FAILOVER;
    }
    throw replication.replicas().isEmpty() ? NO_REPLICAS : UNSUPPORTED;
  }

  private static final CommandSpec REPLICAOF =
      follow("REPLICAOF").docs("5.0.0", "O(1)", "Makes the server a replica, or a master.");

  private static final CommandSpec SLAVEOF =
      follow("SLAVEOF")
          .deprecated("5.0.0", "`REPLICAOF`")
          .docs("1.0.0", "O(1)", "Makes the server a replica, or a master.");

  /**
   * Makes the server the replica of a master, or a master with {@code NO ONE}. It replies at once,
   * and synchronizes in the background. A master that becomes a replica fails its blocked clients.
   *
   * <p>Checked in this order: that the server is not a member of a group, the port.
   */
  private void replicaOf(Call call) {
    cluster.get().refuseWithSlots("ERR REPLICAOF not allowed in cluster mode.");
    cluster.get().refuseWithLog("REPLICAOF");
    List<String> before = engine.config().get(Settings.REPLICAOF);
    if (call.argIs(1, "NO") && call.argIs(2, "ONE")) {
      if (!before.isEmpty()) {
        engine.config().put(Settings.REPLICAOF, List.of());
        LOG.info("MASTER MODE enabled (user request from 'id={}')", call.session().id());
      }
      call.reply().simple(SharedReplies.OK);
      return;
    }
    String port = Long.toString(call.longArg(2, 0, MAX_PORT, BAD_PORT));
    String host = call.arg(1).toString();
    if (!host.matches("[!-~]{1,255}") || host.matches(".*[\"'\\\\].*")) {
      throw CommandError.of("ERR Invalid master host");
    }
    if (!before.isEmpty() && before.get(0).equalsIgnoreCase(host) && before.get(1).equals(port)) {
      call.reply().simple("OK Already connected to specified master");
      return;
    }
    if (before.isEmpty()) {
      failBlockedClients(call);
    }
    LOG.info(
        "REPLICAOF {}:{} enabled (user request from 'id={}')", host, port, call.session().id());
    engine.config().put(Settings.REPLICAOF, List.of(host, port));
    call.reply().simple(SharedReplies.OK);
  }

  private void failBlockedClients(Call call) {
    for (Session session : engine.sessionRegistry().all()) {
      if (session.waiter() instanceof BlockedClient blocked && !blocked.isCompleted()) {
        call.block().countFailure(blocked.command.id(), "UNBLOCKED");
        engine.blockedClients().fail(blocked, UNBLOCKED);
      }
    }
  }

  private static CommandSpec.Builder synchronization(String name, int arity, String usage) {
    return CommandSpec.server(name, arity, usage)
        .usesData()
        .locksAll()
        .flags(
            CommandFlag.ADMIN,
            CommandFlag.NO_ASYNC_LOADING,
            CommandFlag.NO_MULTI,
            CommandFlag.NOSCRIPT);
  }

  private static final CommandSpec PSYNC =
      synchronization("PSYNC", -3, "replicationid offset [FAILOVER]")
          .perConnection()
          .docs("2.8.0", "O(N) for N keys", "Begins the replication to a replica.");

  /**
   * Makes the client a replica. It gets the stream from its offset on if the backlog has that, and
   * a snapshot first otherwise. From then on the client gets no replies.
   */
  private void psync(Call call) {
    if (!call.arg(2).isLong()) {
      LOG.warn(
          "Replica {} asks for synchronization but with a wrong offset",
          call.session().clientConnection().remoteAddress());
    }
    long next = call.longArg(2);
    if (call.argc() > 3 && call.argIs(3, "FAILOVER")) {
      throw UNSUPPORTED;
    }
    attach(call, call.arg(1).toString(), next - 1);
  }

  private static final CommandSpec SYNC =
      synchronization("SYNC", 1, "")
          .perConnection()
          .docs("1.0.0", "O(N) for N keys", "Begins the replication to an old replica.");

  /** Makes the client a replica, which gets a snapshot and then the stream. */
  private void sync(Call call) {
    attach(call, null, 0);
  }

  private void attach(Call call, @Nullable String id, long offset) {
    Session session = call.session();
    if (session.isSubscribed() || session.isMonitor() || session.tracking() != null) {
      throw CommandError.of("ERR SYNC and PSYNC are invalid with pending output");
    }
    if (session.feed() == null) {
      replication.attach(session, id, offset);
    }
  }
}
